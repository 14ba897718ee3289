package io.jangada.storage.index;

/**
 * The location of a record.
 *
 * @param position the offset in the segment
 * @param bytes the length, which may be a little too large
 */
public record RecordPlace(long segment, long position, int bytes) {
    /** The location of entries whose record was damaged when it had to be moved. They cannot be read. */
    public static final RecordPlace LOST = new RecordPlace(Long.MAX_VALUE, 0, 0);
}
