package io.jangada.storage.recovery;

import io.jangada.core.model.LogState;
import io.jangada.storage.format.Checkpoint;
import io.jangada.storage.format.LogSummary;
import io.jangada.storage.index.LogIndex;
import io.jangada.storage.segment.OpenSegment;
import java.util.List;

/**
 * The log after recovery. All of it is durable.
 *
 * @param index the location of each entry
 * @param summary the log before the first gap
 * @param state the log as the protocol sees it
 * @param nextSequence the sequence number of the next record
 * @param otherSegments the numbers of all segments except {@code segment}
 * @param segment the segment in which the log continues
 * @param end the offset at which it continues
 */
public record RecoveredLog(
        LogIndex index,
        LogSummary summary,
        LogState state,
        long nextSequence,
        List<Long> otherSegments,
        OpenSegment segment,
        long end,
        Checkpoint checkpoint) {}
