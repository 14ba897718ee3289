package io.jangada.storage.index;

import java.util.Arrays;

/**
 * Consecutive entries whose records follow each other in one segment.
 *
 * <p>Keeps one offset for each {@link #SPACING_BYTES} of log instead of one for each entry: 8 bytes of memory for 4 KiB
 * on disk. In a shared log, the records of other groups lie between those of an extent, so it keeps each offset.
 */
final class Extent {
    private static final int SPACING_BYTES = 4 << 10;

    private final long segment;
    /** The first entry when the extent was created. The offsets are relative to it. */
    private final long origin;
    /** The first entry that has not been compacted. */
    private long firstIndex;

    private long lastIndex;
    /** The length and the number of entries of all records that were appended. */
    private long recordBytes;

    private long recordEntries;
    private int points;
    private int[] deltas = new int[4];
    private int[] positions = new int[4];

    Extent(long segment, long firstIndex) {
        this.segment = segment;
        this.origin = firstIndex;
        this.firstIndex = firstIndex;
        this.lastIndex = firstIndex - 1;
    }

    Extent copy() {
        Extent copy = new Extent(segment, origin);
        copy.firstIndex = firstIndex;
        copy.lastIndex = lastIndex;
        copy.recordBytes = recordBytes;
        copy.recordEntries = recordEntries;
        copy.points = points;
        copy.deltas = deltas.clone();
        copy.positions = positions.clone();
        return copy;
    }

    long segment() {
        return segment;
    }

    long firstIndex() {
        return firstIndex;
    }

    long lastIndex() {
        return lastIndex;
    }

    /** Returns an estimate of the disk space that the remaining entries need. */
    long liveBytes() {
        return recordBytes * (lastIndex - firstIndex + 1) / Math.max(1, recordEntries);
    }

    /** Appends the entries of a record. */
    void append(RecordPlace place, int count, boolean shared) {
        long position = place.position();
        recordBytes += place.bytes();
        recordEntries += count;
        if (shared || points == 0 || position - positions[points - 1] >= SPACING_BYTES) {
            if (points == deltas.length) {
                deltas = Arrays.copyOf(deltas, points * 2);
                positions = Arrays.copyOf(positions, points * 2);
            }
            deltas[points] = Math.toIntExact(lastIndex + 1 - origin);
            positions[points] = Math.toIntExact(position);
            points++;
        }
        lastIndex += count;
    }

    /** Removes the entries after this index, which must be in the extent. */
    void truncate(long after) {
        lastIndex = after;
        while (points > 1 && origin + deltas[points - 1] > after) {
            points--;
        }
    }

    /** Removes the entries before this index, which must be in the extent. */
    void removeBefore(long index) {
        firstIndex = Math.max(firstIndex, index);
    }

    /**
     * Returns the offset of a record at or before the one with this entry. Only records of this extent lie between
     * them.
     */
    long positionBefore(long index) {
        return positions[pointBefore(index)];
    }

    /** Returns the last entry before the next offset that is kept. In a shared log, that is the end of the record. */
    long lastIndexAtPositionOf(long index) {
        int next = pointBefore(index) + 1;
        return next < points ? origin + deltas[next] - 1 : lastIndex;
    }

    private int pointBefore(long index) {
        int found = Arrays.binarySearch(deltas, 0, points, Math.toIntExact(index - origin));
        return found >= 0 ? found : -found - 2;
    }
}
