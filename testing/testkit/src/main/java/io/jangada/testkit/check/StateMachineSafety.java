package io.jangada.testkit.check;

import io.jangada.core.model.Entry;
import io.jangada.core.model.NodeId;
import java.util.Map;
import java.util.TreeMap;

/** Checks that all nodes apply the same committed commands and reach the same states (§5.4.3). */
public final class StateMachineSafety {
    private static final String PROMISE = "StateMachineSafety";

    private final TreeMap<Long, Long> states = new TreeMap<>();

    /** Checks a command that a node applies. */
    public void applied(NodeId node, Entry entry, CommittedLedger ledger) {
        requireCommitted(node, "applies entry", entry.index(), ledger);
        Slot committed = ledger.line(entry.index()).slot();
        if (!committed.equals(Slot.of(entry))) {
            throw new SafetyViolation(
                    PROMISE,
                    "node " + node + " applies " + Slot.of(entry) + " at index " + entry.index()
                            + ", but the committed entry is " + committed);
        }
    }

    private static void requireCommitted(NodeId node, String what, long index, CommittedLedger ledger) {
        if (index > ledger.last()) {
            throw new SafetyViolation(
                    PROMISE,
                    "node " + node + " " + what + " " + index + ", but only " + ledger.last() + " are committed");
        }
    }

    /** Checks the digest of a node's state after the command at this index: it must be the same on all nodes. */
    public void state(NodeId node, long index, long digest) {
        Long earlier = states.putIfAbsent(index, digest);
        if (earlier != null && earlier != digest) {
            throw new SafetyViolation(
                    PROMISE,
                    "node " + node + " has a different state after entry " + index
                            + " than the first node that applied it");
        }
    }

    /** Checks the state of a node that has replaced it by a snapshot of this index. */
    public void restored(NodeId node, long index, long digest, CommittedLedger ledger) {
        requireCommitted(node, "restores a snapshot of entry", index, ledger);
        seen(node, index, digest, "after it was restored to entry ");
    }

    /**
     * Checks the state of a node that has applied the commands up to this index.
     *
     * @param when describes the moment in the message, ending before the index
     */
    public void seen(NodeId node, long index, long digest, String when) {
        Map.Entry<Long, Long> last = states.floorEntry(index);
        long expected = last == null ? 0 : last.getValue();
        if (expected != digest) {
            throw new SafetyViolation(
                    PROMISE,
                    "node " + node + " has a state that does not result from the committed commands, " + when + index
                            + "; the last known state is that of entry " + (last == null ? 0 : last.getKey()));
        }
    }
}
