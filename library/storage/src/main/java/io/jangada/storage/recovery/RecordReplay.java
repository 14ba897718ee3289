package io.jangada.storage.recovery;

import io.jangada.storage.format.RecordHeader;
import io.jangada.storage.format.SegmentHeader;
import io.jangada.storage.segment.ScannedRecord;
import org.jspecify.annotations.Nullable;

/** Receives the headers that a {@link RecoveryScan} finds. Methods return a contradiction, or an empty string. */
interface RecordReplay {
    /** The value of {@code lostFrom} if no record is lost. */
    long NO_LOSS = -1;

    /** Returns the sequence number of the next record. */
    long nextSequence();

    /** Continues with the next segment. The header is null if it is damaged. */
    String startSegment(@Nullable SegmentHeader header);

    /** Declares that the next record does not directly follow the previous one. */
    void interrupt();

    /**
     * Adds a header with a new sequence number.
     *
     * @param record null if the body is damaged
     * @param lostFrom the offset at which records are lost before or with this header, or {@link #NO_LOSS}
     * @throws IllegalArgumentException if the record has impossible values
     */
    String add(long segment, RecordHeader header, @Nullable ScannedRecord record, long lostFrom);

    /** Returns whether nothing is missing that an earlier segment could contain. */
    boolean isComplete();
}
