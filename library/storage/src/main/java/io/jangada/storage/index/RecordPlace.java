package io.jangada.storage.index;

/**
 * The location of a record.
 *
 * @param position the offset in the segment
 * @param bytes the length, which may be a little too large
 */
public record RecordPlace(long segment, long position, int bytes) {}
