package io.jangada.core.scenario;

import io.jangada.core.RaftStatus;
import io.jangada.core.event.Event;
import io.jangada.core.harness.CoreNode;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;

/** The steps of a restore and their entries. A payload is only the first byte of a real one, which is its kind. */
public final class RestoreEntries {
    private static final byte PIECE = 1;
    private static final byte DECISION = 2;

    private RestoreEntries() {}

    public static boolean isPiece(Entry entry) {
        return entry.type() == EntryType.RESTORE && entry.payload()[0] == PIECE;
    }

    public static boolean isDecision(Entry entry) {
        return entry.type() == EntryType.RESTORE && entry.payload()[0] == DECISION;
    }

    /** Returns the event with which a real node takes this step. */
    static Event event(CoreNode node, String step) {
        return switch (step) {
            case "reserve" -> new Event.Reserve(true);
            case "piece" -> new Event.AppendRestore(new byte[] {PIECE});
            case "decide" -> decide(node);
            case "release" -> new Event.Reserve(false);
            default -> throw new IllegalArgumentException("write: restore 1 reserve, piece, decide or release");
        };
    }

    private static Event decide(CoreNode node) {
        RaftStatus status = node.status();
        boolean ready = false;
        for (Entry entry : node.log().entries()) {
            if (entry.type() == EntryType.RESTORE) {
                ready = isPiece(entry) && entry.term() == status.term() && entry.index() <= status.commitIndex();
            }
        }
        if (!ready) {
            throw new ImpossibleCommand("the last piece of node " + node.id() + " is not committed in its term");
        }
        return new Event.AppendRestore(new byte[] {DECISION});
    }
}
