package io.jangada.storage.recovery;

import io.jangada.core.model.LogPosition;
import io.jangada.storage.format.RecordHeader;

/**
 * Determines up to which position the log was certainly durable. Each header contains the offset up to which its
 * segment was synced before the header was written. A segment with a successor was synced completely.
 *
 * <p>If the log was truncated later, the proven position moves back with it.
 *
 * <p>For a group in a shared log, the sequence numbers of its records take the place of offsets.
 */
final class DurabilityProof {
    private LogPosition proven = new LogPosition(0, 0);
    /** The end of the log after the previous header. */
    private LogPosition previous = new LogPosition(0, 0);
    /** The highest durable offset in the headers of the current segment. */
    private long durable;

    LogPosition proven() {
        return proven;
    }

    /** Starts a new segment. The log had this end before it, and all of it was durable. */
    void startSegment(LogPosition last) {
        proven = last;
        previous = last;
        durable = 0;
    }

    /** Declares that all headers so far are durable. */
    void proveAll() {
        proven = previous;
    }

    /** Adds the next header of the segment, after which the log has this end. */
    void add(RecordHeader header, LogPosition last) {
        if (header.durable() > durable) {
            durable = header.durable();
            proven = previous;
        }
        previous = last;
    }

    /**
     * Moves the proven position back to the end of the log after a truncation. The node has not acknowledged anything
     * after it since, even if the truncation was not durable.
     */
    void truncate(LogPosition last) {
        proven = proven.isAfter(last) ? last : proven;
    }

    /** Adds the first header after lost records, which started at the offset {@code lostFrom}. */
    void addAfterLoss(RecordHeader header, LogPosition last, long lostFrom) {
        if (header.durable() <= lostFrom) {
            add(header, last); // the lost records belong to the same interrupted write
            return;
        }
        durable = header.durable();
        // Copies can be from any part of the log, so they do not show its previous end.
        boolean appends = header.count() > 0 && !header.has(RecordHeader.MOVED);
        boolean showsPrevious = appends && header.after().runStart() < header.firstIndex();
        proven = showsPrevious ? new LogPosition(header.firstIndex() - 1, header.term()) : last;
        previous = last;
    }
}
