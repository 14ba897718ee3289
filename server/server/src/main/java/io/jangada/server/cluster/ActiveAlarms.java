package io.jangada.server.cluster;

import io.jangada.api.RaftNode;
import io.jangada.api.StorageSpace;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SpaceLevel;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.model.Alarm;
import java.util.ArrayList;
import java.util.List;

/**
 * The alarms in force, as this member knows them. Thread-safe.
 *
 * <p>Most alarms are part of the replicated state. Only the alarm of a nearly full disk is not, because the node itself
 * then rejects commands: those of all clients if it leads, or else only its own.
 */
public final class ActiveAlarms {
    private final RaftNode<?> node;
    private final KeyValueStore store;
    private final ClusterView clusterView;

    public ActiveAlarms(RaftNode<?> node, KeyValueStore store, ClusterView clusterView) {
        this.node = node;
        this.store = store;
        this.clusterView = clusterView;
    }

    /** Returns all alarms, including NOSPACE of this member if its disk is nearly full. */
    public List<Alarm> all() {
        List<Alarm> alarms = new ArrayList<>(store.alarms());
        StorageSpace disk = node.status().disk().space();
        long self = clusterView.self().value();
        if (disk.level() != SpaceLevel.AMPLE && !isRaised(self, Alarm.Type.NOSPACE)) {
            alarms.add(new Alarm(self, Alarm.Type.NOSPACE, disk.explained()));
        }
        return alarms;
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

    /** Returns whether the store of any member exceeds its quota, so that no member may accept puts. */
    public boolean isQuotaExceeded() {
        return store.alarms().stream().anyMatch(alarm -> alarm.type() == Alarm.Type.NOSPACE);
    }

    /** Returns whether a member has raised NOSPACE because its index fills its memory. */
    public boolean isIndexFull() {
        return store.alarms().stream().anyMatch(AlarmUpkeep::isOfIndex);
    }

    private boolean isRaised(long member, Alarm.Type type) {
        return store.alarms().stream().anyMatch(alarm -> alarm.member() == member && alarm.type() == type);
    }
}
