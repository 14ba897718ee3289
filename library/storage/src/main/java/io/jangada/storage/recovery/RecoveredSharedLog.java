package io.jangada.storage.recovery;

import io.jangada.storage.segment.OpenSegment;
import java.util.List;
import java.util.Map;

/**
 * A shared log after recovery. All of it is durable.
 *
 * @param lastReplica the highest number that any replica has had
 * @param nextSequence the sequence number of the next record
 * @param otherSegments the length of each segment except {@code segment}, by number
 * @param segment the segment in which the log continues
 * @param end the offset at which it continues
 */
public record RecoveredSharedLog(
        List<RecoveredGroup> groups,
        long lastReplica,
        long nextSequence,
        Map<Long, Long> otherSegments,
        OpenSegment segment,
        long end) {}
