package io.jangada.testkit.sim.world;

import io.jangada.core.model.NodeId;
import io.jangada.testkit.check.SafetyViolation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks that the commands of one process take effect in the order of their calls, also if their outcome is unknown. A
 * caller can pause inside its call, so the order is that of {@link #called}, and not that of the serial numbers.
 */
public final class CallOrder {
    private static final class Caller {
        final NodeId node;
        /** The index of each call that has taken effect, by its number. */
        final TreeMap<Long, Long> indexes = new TreeMap<>();

        Caller(NodeId node) {
            this.node = node;
        }
    }

    private record Call(Caller caller, long number) {}

    private final Map<NodeId, Caller> running = new HashMap<>();
    private final Map<Long, Call> calls = new HashMap<>();
    private long lastNumber;
    /** The serial number of the previous command, for each further command in the batch of a leader. */
    private final Map<Long, Long> previousInBatch = new HashMap<>();

    public void started(NodeId node) {
        running.remove(node);
    }

    private Caller callerAt(NodeId node) {
        return running.computeIfAbsent(node, Caller::new);
    }

    public void called(NodeId node, long serial) {
        calls.put(serial, new Call(callerAt(node), ++lastNumber));
    }

    /** Records the commands of a {@code proposeAll} that a leader has accepted. */
    public void batched(List<Long> serials) {
        for (int i = 1; i < serials.size(); i++) {
            previousInBatch.put(serials.get(i), serials.get(i - 1));
        }
    }

    /** Removes a command from its batch. A nearly full node rejects it there, and accepts those that free space. */
    public void rejected(long serial) {
        Long previous = previousInBatch.remove(serial);
        if (previous == null) {
            previousInBatch.values().remove(serial);
        } else {
            previousInBatch.replaceAll((later, earlier) -> earlier == serial ? previous : earlier);
        }
    }

    /** Checks the commands of one message to a leader, which can append other commands between two messages. */
    public void forwarded(NodeId node, List<Long> serials) {
        long previous = 0;
        for (long serial : serials) {
            long expected = previousInBatch.getOrDefault(serial, previous);
            if (expected != previous) {
                throw new SafetyViolation(
                        "BatchOrder",
                        "node " + node + " forwards command " + serial + " of a batch without command " + expected);
            }
            previous = serial;
        }
    }

    /** Checks a command that a state machine applies, or whose call has returned this index. */
    public void applied(long serial, long index) {
        Call call = calls.remove(serial);
        if (call == null) {
            return;
        }
        Caller caller = call.caller();
        Map.Entry<Long, Long> earlier = caller.indexes.lowerEntry(call.number());
        Map.Entry<Long, Long> later = caller.indexes.higherEntry(call.number());
        if ((earlier != null && earlier.getValue() > index) || (later != null && later.getValue() < index)) {
            throw new SafetyViolation(
                    "CallOrder",
                    "the calls of node " + caller.node + " take effect in another order (call=index): " + earlier + ", "
                            + call.number() + "=" + index + ", " + later);
        }
        caller.indexes.put(call.number(), index);
    }
}
