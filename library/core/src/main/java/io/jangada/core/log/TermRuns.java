package io.jangada.core.log;

import io.jangada.core.internal.Invariants;
import io.jangada.core.model.TermStart;
import java.util.Arrays;
import java.util.List;

/**
 * The terms of all entries of a log and of its base, stored as runs of equal terms.
 *
 * <p>Terms never fall along a log, so there are few runs, and every term is known without reading the disk.
 */
final class TermRuns {
    private long[] starts = new long[8];
    private long[] terms = new long[8];
    private int count;

    /** Creates the runs of a log with this base; 0 and 0 for a log that was never compacted. */
    TermRuns(long baseIndex, long baseTerm, List<TermStart> runs) {
        if (baseIndex > 0) {
            add(baseIndex, baseTerm);
        }
        for (TermStart run : runs) {
            append(run.index(), run.term());
        }
    }

    private void add(long start, long term) {
        if (count == starts.length) {
            starts = Arrays.copyOf(starts, count * 2);
            terms = Arrays.copyOf(terms, count * 2);
        }
        starts[count] = start;
        terms[count] = term;
        count++;
    }

    /** Adds an entry at the end of the log. */
    void append(long index, long term) {
        if (count > 0 && terms[count - 1] == term) {
            return;
        }
        if (count > 0 && terms[count - 1] >= term) {
            throw Invariants.violated(
                    "entry " + index + " has term " + term + ", which is lower than the term before it");
        }
        add(index, term);
    }

    /** Makes the entry at this index the base and removes the runs before it. */
    void compactTo(long index) {
        int drop = Math.max(0, runAt(index));
        System.arraycopy(starts, drop, starts, 0, count - drop);
        System.arraycopy(terms, drop, terms, 0, count - drop);
        count -= drop;
    }

    /** Removes all runs and sets the base. */
    void resetTo(long index, long term) {
        count = 0;
        add(index, term);
    }

    /** Removes all terms after this index. */
    void truncateAfter(long index) {
        while (count > 0 && starts[count - 1] > index) {
            count--;
        }
    }

    /** Returns the term of this entry or base; 0 if there is no run at or before it. */
    long termAt(long index) {
        int run = runAt(index);
        return run < 0 ? 0 : terms[run];
    }

    /** Returns the last index, at most {@code limit}, whose term is at most {@code term}; 0 if there is none. */
    long lastIndexWithTermAtMost(long term, long limit) {
        int run = runAt(limit);
        if (run < 0) {
            return 0;
        }
        if (terms[run] <= term) {
            return limit;
        }
        while (run >= 0 && terms[run] > term) {
            run--;
        }
        return run < 0 ? 0 : starts[run + 1] - 1;
    }

    private int runAt(long index) {
        int at = count > 0 && starts[count - 1] <= index ? count - 1 : Arrays.binarySearch(starts, 0, count, index);
        return at >= 0 ? at : -at - 2;
    }
}
