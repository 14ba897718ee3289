package io.jangada.node.observe;

import io.jangada.api.DiskStatus;
import io.jangada.api.NodeStatus;
import io.jangada.api.NodeStatus.Health;
import io.jangada.api.StateComparison;
import io.jangada.core.RaftStatus;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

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
    private volatile @Nullable StateComparison divergence;
    private volatile @Nullable Throwable crash;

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

    public RaftStatus raft() {
        return raft;
    }

    public NodeStatus current() {
        return withDisk(latest, disk.get());
    }

    private NodeStatus withDisk(NodeStatus status, DiskStatus measured) {
        Throwable cause = status.health() == Health.RUNNING ? crash : null;
        return new NodeStatus(
                cause == null ? status.health() : Health.FAILED,
                raft,
                appliedIndex.getAsLong(),
                cause == null ? status.failure() : cause,
                measured,
                status.removed(),
                status.rejectedBy(),
                status.waitingFor(),
                divergence);
    }

    /** Makes the status show a failure before the loop has published it. Needs no memory. */
    public void crashed(@Nullable Throwable cause) {
        crash = cause;
    }

    /** Sets the divergence, and calls the listeners. */
    public void setDivergence(@Nullable StateComparison value) {
        divergence = value;
        update(current());
    }

    /** Records a step that concerns no listener. Only for the thread of the loop. */
    public void advance(RaftStatus next) {
        raft = next;
    }

    /** Replaces the status and calls the listeners, unless the node is closed. */
    public synchronized void update(NodeStatus next) {
        raft = next.raft();
        if (latest.health() == Health.CLOSED) {
            return;
        }
        latest = next;
        if (!listeners.isEmpty()) {
            NodeStatus changed = withDisk(next, next.disk());
            listeners.forEach(listener -> listener.offer(changed));
        }
    }

    /** Adds a listener and calls it with the current status. */
    public synchronized void addListener(Consumer<NodeStatus> listener) {
        ListenerQueue<NodeStatus> queue = new ListenerQueue<>("a status listener", listener, callbacks);
        listeners.add(queue);
        // With the disk of the latest update, because a later measurement has a call of its own.
        queue.offer(withDisk(latest, latest.disk()));
    }

    public void removeListener(Consumer<NodeStatus> listener) {
        listeners.removeIf(queue -> queue.calls(listener));
    }
}
