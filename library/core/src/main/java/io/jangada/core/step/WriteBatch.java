package io.jangada.core.step;

import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.Promised;
import io.jangada.core.model.Salvage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A write to the term, the vote and the log of a node. They share one ordered stream, so that they cannot overtake each
 * other on the disk.
 *
 * <p>The parts are carried out in the order of the parameters.
 *
 * @param sequence the number of the batch; counts up from 1 after each start of the core
 * @param hardState the new term and vote, or null
 * @param base if not null, remove all entries up to this one, and with {@link LogBase#reset} all others too. The next
 *     entry follows the base
 * @param truncateAfter remove all entries after this index; {@link #KEEP_ALL} removes none
 * @param entries the entries to append. They are contiguous and follow the truncated log
 * @param promised the end of the entries that a damaged disk has lost and the node may have acknowledged. Store it
 *     until the log has reached it again; null leaves the stored one as it is
 * @param salvage the use of the intact entries after a gap
 */
public record WriteBatch(
        long sequence,
        @Nullable HardState hardState,
        @Nullable LogBase base,
        long truncateAfter,
        List<Entry> entries,
        @Nullable Promised promised,
        SalvageFate salvage) {
    /** The use of {@link Salvage}, the intact entries after a gap. */
    public enum SalvageFate {
        /** They stay after the gap. Also used if there are none. */
        KEEP,
        /**
         * The first gap is filled, by the entries of this batch or by its base. The intact entries up to the next gap
         * become part of the log. If the base fills the gap, the entries of this batch follow them.
         */
        ADOPT,
        /** They are removed: the log ends with the last appended entry. */
        DROP
    }

    /** The value of {@code truncateAfter} that removes no entries. */
    public static final long KEEP_ALL = -1;

    public WriteBatch {
        entries = List.copyOf(entries);
    }

    /** Creates a batch for a log without damage. */
    public WriteBatch(
            long sequence,
            @Nullable HardState hardState,
            @Nullable LogBase base,
            long truncateAfter,
            List<Entry> entries) {
        this(sequence, hardState, base, truncateAfter, entries, null, SalvageFate.KEEP);
    }

    /** Creates a batch that does not compact the log. */
    public WriteBatch(long sequence, @Nullable HardState hardState, long truncateAfter, List<Entry> entries) {
        this(sequence, hardState, null, truncateAfter, entries);
    }

    public boolean truncates() {
        return truncateAfter != KEEP_ALL;
    }
}
