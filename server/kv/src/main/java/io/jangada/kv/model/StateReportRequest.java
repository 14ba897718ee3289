package io.jangada.kv.model;

/**
 * Reports the hash of a member to the others. The store does not change.
 *
 * @param mark the index of the log entry with the {@link StateMarkRequest}
 * @param member the ID of the member
 * @param hash its hash of the keys in that part
 */
public record StateReportRequest(long mark, long member, long hash) implements KvRequest {}
