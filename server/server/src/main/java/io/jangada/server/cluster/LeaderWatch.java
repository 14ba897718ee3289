package io.jangada.server.cluster;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs actions when the node's status changes, for example when a leader is elected. Thread-safe.
 *
 * <p>To miss no change, read {@link #generation} before an attempt and pass it to {@link #onChangeSince} after a
 * failure.
 */
public final class LeaderWatch {
    private final RaftNode<?> node;
    private final AtomicLong generation = new AtomicLong();
    private final Set<Runnable> waiting = Collections.synchronizedSet(new LinkedHashSet<>());

    public LeaderWatch(RaftNode<?> node) {
        this.node = node;
        node.onStatusChange(status -> changed());
    }

    /** Returns a number that increases with each change. */
    public long generation() {
        return generation.get();
    }

    /** Returns whether this node currently knows a leader. */
    public boolean leaderKnown() {
        NodeStatus status = node.status();
        return status.health() == NodeStatus.Health.RUNNING
                && !status.raft().leader().isNone();
    }

    /**
     * Runs the action once: at the next change, or immediately if there was one after {@code seen}. The action must not
     * block.
     */
    public void onChangeSince(long seen, Runnable action) {
        waiting.add(action);
        if (generation.get() != seen && waiting.remove(action)) {
            action.run();
        }
    }

    /** Removes an action that is no longer needed. */
    public void forget(Runnable action) {
        waiting.remove(action);
    }

    void changed() {
        generation.incrementAndGet();
        for (Runnable action : List.copyOf(waiting)) {
            if (waiting.remove(action)) {
                action.run();
            }
        }
    }
}
