package io.jangada.kv;

import io.jangada.kv.model.Bytes;
import java.util.List;

/**
 * The result of a {@link UsageQuery}.
 *
 * @param revision the revision that was measured
 * @param groups the largest groups, the largest first
 * @param groupCount the number of all groups
 * @param total the sum of all groups, with the prefix as its name
 * @param stoppedAt empty if the result is complete; otherwise the start of the first key that was not counted
 */
public record StoreUsage(long revision, List<Group> groups, long groupCount, Group total, Bytes stoppedAt) {

    /**
     * The keys whose names begin alike.
     *
     * @param keys the number of keys that exist
     * @param bytes the size of these keys and their values
     * @param historyVersions the number of replaced or deleted versions that no compaction has released
     * @param historyBytes the size of their keys and values
     * @param writes the number of recent puts and deletions
     */
    public record Group(Bytes name, long keys, long bytes, long historyVersions, long historyBytes, long writes) {}
}
