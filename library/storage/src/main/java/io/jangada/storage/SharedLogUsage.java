package io.jangada.storage;

/**
 * The size of a {@link SharedLog}, and its work since it was opened.
 *
 * @param syncs the writes that were synced; each has the records of all groups that waited
 * @param writtenBytes the growth of the log, including tables and copies
 * @param diskBytes the current length of all segments, including spare ones
 * @param movedRecords the records with copies of entries from old segments
 * @param removedSegments the old segments that were released
 */
public record SharedLogUsage(long syncs, long writtenBytes, long diskBytes, long movedRecords, long removedSegments) {}
