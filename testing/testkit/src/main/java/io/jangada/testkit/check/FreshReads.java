package io.jangada.testkit.check;

import io.jangada.core.model.NodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks reads that need not be linearizable: none is older than its level allows, and reads at one node never go back.
 */
public final class FreshReads {
    private static final String PROMISE = "FreshReads";

    /** For each time, the highest index that had been reported to a client by then. */
    private final TreeMap<Long, Long> told = new TreeMap<>();

    private final Map<NodeId, Long> lastSeen = new HashMap<>();

    /** Records that a client received a result of this index. Times never decrease. */
    public void told(long timeNanos, long index) {
        if (told.isEmpty() || index > told.lastEntry().getValue()) {
            told.put(timeNanos, index);
        }
    }

    /**
     * Checks a read of a state that has applied everything up to {@code index}. The state must include every result
     * that clients had received before {@code sinceNanos}.
     */
    public void notOlderThan(NodeId node, long sinceNanos, long index) {
        Map.Entry<Long, Long> known = told.lowerEntry(sinceNanos);
        if (known != null && known.getValue() > index) {
            throw new SafetyViolation(
                    PROMISE,
                    "node " + node + " answers from a state of index " + index + ", but a client had received index "
                            + known.getValue() + " at " + known.getKey() + " ns, earlier than the allowed staleness");
        }
    }

    /** Checks that this read is not older than the previous one at the same node. */
    public void seen(NodeId node, long index) {
        Long before = lastSeen.put(node, index);
        if (before != null && before > index) {
            throw new SafetyViolation(
                    PROMISE, "node " + node + " answers from index " + index + " after it has answered from " + before);
        }
    }

    /** Records a restart of a node, which may begin with an older state. */
    public void started(NodeId node) {
        lastSeen.remove(node);
    }
}
