package io.jangada.kv.model;

/**
 * Removes versions that no read at or after {@code revision} can see.
 *
 * @param physical whether the response waits until the data is removed from the disk
 */
public record CompactRequest(long revision, boolean physical) implements KvRequest {}
