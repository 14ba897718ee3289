package io.jangada.testkit.check;

import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.LogPosition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks the restores of backups:
 *
 * <ul>
 *   <li>Only an intact backup replaces the state, and only if its call has not reported that it had no effect.
 *   <li>A successful call has replaced the state by its backup, at the index that it returns.
 *   <li>No command takes effect between the first read of the backup and the replacement, which would discard it.
 * </ul>
 */
public final class RestorePromises {
    private static final String PROMISE = "RestorePromises";
    /** The first byte of the payload of a piece ({@code docs/internals/formats/log.md}). */
    private static final byte PIECE = 1;

    /** The origin of a state that a state machine restores. */
    public enum Source {
        /** A snapshot of the group. */
        SNAPSHOT,
        /** A backup on trial, which no client may see. */
        TRIAL,
        /** A decided backup, or a snapshot that was taken directly after it. */
        DECISION
    }

    private final Map<LogPosition, Source> sources = new HashMap<>();
    private final List<Call> begun = new ArrayList<>();
    private final TreeSet<Long> commands = new TreeSet<>();
    private final Runnable onReplaced;

    /** @param onReplaced called once for each restore that takes effect */
    RestorePromises(Runnable onReplaced) {
        this.onReplaced = onReplaced;
    }

    void written(Entry entry) {
        if (entry.type() == EntryType.RESTORE) {
            Source source = entry.payload()[0] == PIECE ? Source.TRIAL : Source.DECISION;
            sources.put(new LogPosition(entry.index(), entry.term()), source);
        }
    }

    void applied(long commandIndex) {
        commands.add(commandIndex);
    }

    /** Returns the source of a state at this position. */
    public Source sourceAt(long index, long term) {
        return sources.getOrDefault(new LogPosition(index, term), Source.SNAPSHOT);
    }

    /**
     * Records a call.
     *
     * @param digest the digest of the state in the backup; null if the backup is damaged or of another program
     */
    public Call called(@Nullable Long digest) {
        return new Call(digest);
    }

    /** Checks that a node may replace its state by the backup with this digest. */
    public void replaced(long index, long term, long digest) {
        Call call = null;
        for (Call each : begun) {
            call = each.term == term && each.fromIndex < index ? each : call;
        }
        if (call == null || call.digest == null || call.digest != digest) {
            throw new SafetyViolation(PROMISE, "entry " + index + " restores a state that no call has passed intact");
        }
        Long discarded = commands.higher(call.fromIndex);
        if (discarded != null && discarded < index) {
            throw new SafetyViolation(
                    PROMISE,
                    "the command at index " + discarded + " was accepted during the restore at index " + index
                            + ", which discards it");
        }
        if (call.replacedAt == 0) {
            call.replacedAt = index;
            onReplaced.run();
        }
        call.requireConsistent();
    }

    /** One call of a restore. */
    public final class Call {
        private final @Nullable Long digest;
        private long term;
        private long fromIndex;
        private long replacedAt;
        private boolean withoutEffect;

        private Call(@Nullable Long digest) {
            this.digest = digest;
        }

        /** Records that the node reads the backup. It has this term, and its log ends at this index. */
        public void reads(long inTerm, long lastIndex) {
            if (term == 0) {
                term = inTerm;
                fromIndex = lastIndex;
                begun.add(this);
            }
        }

        /** Records that the call has returned this index. */
        public void succeeded(long index) {
            if (replacedAt != index) {
                throw new SafetyViolation(PROMISE, "a restore returns index " + index + ", but had no effect there");
            }
        }

        /** Records that the call has reported that it had no effect. */
        public void failed() {
            withoutEffect = true;
            requireConsistent();
        }

        private void requireConsistent() {
            if (withoutEffect && replacedAt != 0) {
                throw new SafetyViolation(PROMISE, "a restore has failed, but takes effect at index " + replacedAt);
            }
        }
    }
}
