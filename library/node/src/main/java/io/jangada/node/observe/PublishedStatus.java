package io.jangada.node.observe;

import io.jangada.api.DiskStatus;
import io.jangada.api.NodeStatus;
import io.jangada.api.NodeStatus.Health;
import io.jangada.core.RaftStatus;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The status of a node and its listeners. Thread-safe.
 *
 * <p>One lock covers both a change and the addition of a listener. So a new listener gets a change either in its first
 * status or in a later call.
 */
public final class PublishedStatus {
    private final List<ListenerQueue<NodeStatus>> listeners = new CopyOnWriteArrayList<>();
    private final LongSupplier appliedIndex;
    private final Supplier<DiskStatus> disk;
    private final Executor callbacks;
    private volatile NodeStatus latest;

    /** The part of the status that each step changes. */
    private volatile RaftStatus raft;

    /** Creates the status. The applied index and the measurements of the disk also change between steps. */
    public PublishedStatus(
            NodeStatus initial, LongSupplier appliedIndex, Supplier<DiskStatus> disk, Executor callbacks) {
        this.latest = initial;
        this.raft = initial.raft();
        this.appliedIndex = appliedIndex;
        this.disk = disk;
        this.callbacks = callbacks;
    }

    public NodeStatus current() {
        return withDisk(latest, disk.get());
    }

    private NodeStatus withDisk(NodeStatus status, DiskStatus measured) {
        return new NodeStatus(
                status.health(),
                raft,
                appliedIndex.getAsLong(),
                status.failure(),
                measured,
                status.removed(),
                status.rejectedBy());
    }

    /** Records a step that concerns no listener. Only for the thread of the loop. */
    public void advance(RaftStatus next) {
        raft = next;
    }

    /** Replaces the status, unless the node is closed. Calls the listeners if the change concerns them. */
    public synchronized void update(NodeStatus next) {
        NodeStatus previous = latest;
        if (previous.health() == Health.CLOSED) {
            return;
        }
        raft = next.raft();
        latest = next;
        if (!listeners.isEmpty() && differs(previous, next)) {
            NodeStatus changed = withDisk(next, next.disk());
            listeners.forEach(listener -> listener.offer(changed));
        }
    }

    private static boolean differs(NodeStatus previous, NodeStatus next) {
        return previous.health() != next.health()
                || previous.removed() != next.removed()
                || !previous.rejectedBy().equals(next.rejectedBy())
                || differs(previous.raft(), next.raft())
                || differs(previous.disk(), next.disk());
    }

    private static boolean differs(RaftStatus previous, RaftStatus next) {
        return previous.term() != next.term()
                || previous.role() != next.role()
                || !previous.leader().equals(next.leader())
                || !previous.membership().equals(next.membership());
    }

    private static boolean differs(DiskStatus previous, DiskStatus next) {
        return previous.space().level() != next.space().level()
                || previous.space().isFull() != next.space().isFull()
                || previous.stall().isThere() != next.stall().isThere();
    }

    /** Adds a listener and calls it with the current status. */
    public synchronized void addListener(Consumer<NodeStatus> listener) {
        ListenerQueue<NodeStatus> queue = new ListenerQueue<>("a status listener", listener, callbacks);
        listeners.add(queue);
        // With the disk of the latest update, because the next update is compared with that one.
        queue.offer(withDisk(latest, latest.disk()));
    }

    public void removeListener(Consumer<NodeStatus> listener) {
        listeners.removeIf(queue -> queue.calls(listener));
    }
}
