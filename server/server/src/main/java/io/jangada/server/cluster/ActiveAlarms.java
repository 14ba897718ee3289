package io.jangada.server.cluster;

import io.jangada.api.RaftNode;
import io.jangada.api.StorageSpace;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SpaceLevel;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.model.Alarm;
import io.jangada.kv.mvcc.IndexMemory;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The alarms in force, as this member knows them. Thread-safe.
 *
 * <p>The alarms of clients, of corrupt data and of the quota are replicated. A member derives the others from the
 * limits that reject its writes: the index and the disks.
 */
public final class ActiveAlarms {
    private final RaftNode<?> node;
    private final KeyValueStore store;
    private final ClusterView clusterView;
    private final IndexQuota index;

    ActiveAlarms(RaftNode<?> node, KeyValueStore store, ClusterView clusterView, IndexQuota index) {
        this.index = index;
        this.node = node;
        this.store = store;
        this.clusterView = clusterView;
    }

    /** Returns all alarms, including NOSPACE of this member if a limit rejects its puts. */
    public List<Alarm> all() {
        List<Alarm> alarms = new ArrayList<>(store.alarms());
        long self = clusterView.self().value();
        String shortage = shortage();
        if (shortage != null && !isRaised(self, Alarm.Type.NOSPACE)) {
            alarms.add(new Alarm(self, Alarm.Type.NOSPACE, shortage));
        }
        return alarms;
    }

    private @Nullable String shortage() {
        StorageSpace disk = node.status().disk().space();
        if (disk.level() != SpaceLevel.AMPLE) {
            return disk.explained();
        }
        if (index.isFull()) {
            return indexDetail();
        }
        return index.lacksDiskSpace()
                ? "the leader rejects puts, because no quorum has disk space. Free space on the full disks"
                : null;
    }

    String indexDetail() {
        long bytes = store.liveIndexBytes();
        return "the index of keys has " + (bytes >> 20) + " MiB of memory, which is its limit. Delete keys"
                + " (jangada del), or remove leases, users or roles. Or restart the members one at a time with "
                + IndexMemory.settingFor(bytes);
    }

    /** Returns whether the replicated state contains an alarm. */
    public boolean isAnyRaised() {
        return !store.alarms().isEmpty();
    }

    /** Returns whether the data of this member is corrupt, so that it must not serve any key. */
    public boolean isCorrupt() {
        return isCorrupt(clusterView.self());
    }

    /** Returns whether the data of a member is corrupt. */
    public boolean isCorrupt(NodeId member) {
        return isRaised(member.value(), Alarm.Type.CORRUPT) || isRaised(0, Alarm.Type.CORRUPT);
    }

    /** Returns whether NOSPACE is in the replicated state, so that no member may accept puts. */
    public boolean isQuotaExceeded() {
        return store.alarms().stream().anyMatch(alarm -> alarm.type() == Alarm.Type.NOSPACE);
    }

    private boolean isRaised(long member, Alarm.Type type) {
        return store.alarms().stream().anyMatch(alarm -> alarm.member() == member && alarm.type() == type);
    }
}
