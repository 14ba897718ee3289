package io.jangada.testkit.check;

/**
 * Checks that a new leader has every entry that was committed in an earlier term, in its log or its snapshot (§5.4).
 */
public final class LeaderCompleteness {

    /**
     * Checks the log of a node that has just become leader of this term. {@link CommittedLedger} has checked that
     * entries before the start of the log are committed.
     */
    public void elected(LogMirror leader, long term, CommittedLedger ledger) {
        for (long index = leader.base() + 1; index <= ledger.last(); index++) {
            CommittedLedger.Line line = ledger.line(index);
            if (line.committedInTerm() >= term) {
                return;
            }
            boolean has = leader.lastWritten() >= index && leader.written(index).equals(line.slot());
            if (!has) {
                String instead = leader.lastWritten() >= index
                        ? "has " + leader.written(index) + " in its place"
                        : "ends at " + leader.lastWritten();
                throw new SafetyViolation(
                        "LeaderCompleteness",
                        "node " + leader.node() + " leads term " + term + ", but its log lacks entry " + index + " ("
                                + line.slot() + "), committed in term " + line.committedInTerm() + ": it " + instead);
            }
        }
    }
}
