package io.jangada.testkit.check;

import io.jangada.core.RaftStatus;
import io.jangada.core.model.NodeId;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that term, commit index and applied index never decrease while a node runs, and that applied entries are
 * committed.
 */
public final class MonotonicProgress {
    private static final String PROMISE = "MonotonicProgress";

    private record Point(long term, long commit, long applied) {}

    private final Map<NodeId, Point> points = new HashMap<>();
    private final Map<NodeId, Long> recovered = new HashMap<>();
    private final Map<NodeId, Long> stored = new HashMap<>();

    /** Records a start of a node, with the term on its disk. */
    public void started(NodeId node, long term) {
        points.put(node, new Point(term, 0, 0));
        recovered.remove(node);
        stored.remove(node);
    }

    /** Records that a node starts with a durable state of this index. Its log may have lost these entries. */
    public void recovered(NodeId node, long index) {
        recovered.put(node, index);
    }

    /** Records a committed snapshot. If it deletes the one that the applier needs, the applier loads it at once. */
    void stored(NodeId node, long index) {
        stored.merge(node, index, Math::max);
    }

    /** Checks a status report. */
    public void observed(RaftStatus status, long applied) {
        NodeId node = status.self();
        Point now = new Point(status.term(), status.commitIndex(), applied);
        Point before = points.put(node, now);
        if (before != null && (now.term < before.term || now.commit < before.commit || now.applied < before.applied)) {
            throw new SafetyViolation(PROMISE, "node " + node + " went back from " + before + " to " + now);
        }
        boolean committed = now.applied <= Math.max(now.commit, recovered.getOrDefault(node, 0L))
                || now.applied == stored.getOrDefault(node, 0L);
        if (!committed || now.commit > status.lastIndex()) {
            throw new SafetyViolation(
                    PROMISE,
                    "node " + node + " reports inconsistent indexes: applied " + now.applied + ", committed "
                            + now.commit + ", last entry " + status.lastIndex());
        }
    }
}
