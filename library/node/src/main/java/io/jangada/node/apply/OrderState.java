package io.jangada.node.apply;

import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import java.util.OptionalLong;

/**
 * Tracks whether the sessions of the state machine keep the order of their commands (decisions.md). That is a part of
 * the session table, but starts at an entry that the state machine does not get. So the table asks for it before it is
 * used or stored. Only for the thread of the {@link Applier}, except where noted.
 */
final class OrderState {
    /** The longest wait of the first session for the upgrade. */
    private static final long HOLD_NANOS = 500_000_000;

    private volatile boolean upgraded;
    private volatile boolean inTable;
    private volatile boolean hasTable;
    private OptionalLong heldSinceNanos = OptionalLong.empty();

    /** Thread-safe. */
    boolean isKept() {
        return upgraded || inTable;
    }

    /** Returns whether a table has reported that it does not keep the order. Thread-safe. */
    boolean isMissing() {
        return hasTable && !isKept();
    }

    /** Records the state of the table, which adopts {@link #isKept} afterwards. */
    void reported(boolean keepsOrder) {
        boolean next = keepsOrder || upgraded;
        if (!hasTable || inTable != next) {
            inTable = next;
            hasTable = true;
        }
    }

    void applied(Entry entry) {
        if (entry.type() == EntryType.UPGRADE) {
            upgraded = true;
        } else if (entry.type() == EntryType.RESTORE && !LoggedBackup.isPiece(entry)) {
            stateReplaced();
        }
    }

    /** Lets the new table decide alone, as it does on a member that has never applied the upgrade itself. */
    void stateReplaced() {
        upgraded = false;
    }

    /** Returns whether the first command of a group must wait, so that it follows the upgrade. Only for the loop. */
    boolean holdsFirstSession(long nowNanos) {
        if (isKept()) {
            return false;
        }
        heldSinceNanos = OptionalLong.of(heldSinceNanos.orElse(nowNanos));
        return nowNanos - heldSinceNanos.getAsLong() < HOLD_NANOS;
    }
}
