package io.jangada.server.data;

import io.jangada.core.model.LogState;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.engine.DamagedStoreException;
import io.jangada.server.cluster.Identity;
import io.jangada.server.cluster.Rebuild;
import io.jangada.server.config.StartException;
import io.jangada.storage.ForcedMembership;
import io.jangada.storage.LogInspection;
import io.jangada.storage.device.ForwardingDisk;
import io.jangada.storage.device.RealDisk;
import io.jangada.storage.disk.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the store of a server. A damaged store is set aside. The node then rebuilds its state from its own snapshot and
 * log, or receives a snapshot from the leader.
 *
 * <p>If neither is possible, this node may have the only copy of the data. Then nothing is changed and the server does
 * not start.
 */
final class StoreRepair {
    private static final Logger LOG = LoggerFactory.getLogger(StoreRepair.class);

    private final DataFolder folder;
    private final Identity identity;

    StoreRepair(DataFolder folder, Identity identity) {
        this.folder = folder;
        this.identity = identity;
    }

    KeyValueStore open() throws IOException {
        try {
            return KeyValueStore.onDisk(folder.store());
        } catch (DamagedStoreException e) {
            String source = source(e);
            Path aside = DamagedStores.add(folder.store(), e);
            LOG.warn(
                    "{}. The damaged data was moved to {}; delete that folder if you do not need it. This member gets"
                            + " its state from {}",
                    e.getMessage(),
                    aside,
                    source);
            return KeyValueStore.onDisk(folder.store());
        }
    }

    /** Returns whether the snapshots and the log are intact up to this entry. The node may be running. */
    static boolean canRebuild(DataFolder folder, long index) {
        if (!Files.isDirectory(folder.log())) {
            return false;
        }
        try {
            Disk unlocked = new ForwardingDisk(RealDisk.open(folder.log())) {
                // The lock of the data folder already excludes other servers.
                @Override
                public Closeable lockUnchanged(String name) {
                    return () -> {};
                }
            };
            return ForcedMembership.describe(unlocked).lastIndex() >= index;
        } catch (IOException e) {
            LOG.warn("cannot rebuild the state from the log in {}: {}", folder.log(), e.getMessage());
            return false;
        }
    }

    /**
     * Decides where the state will come from, and describes that.
     *
     * @throws StartException if there is no other copy of it
     */
    private String source(DamagedStoreException damage) throws IOException {
        if (canRebuild(folder, 0)) {
            return "its own snapshot and log";
        }
        if (hasOtherVoters()) {
            new NeededIndex(folder.path()).save(Rebuild.FROM_LEADER);
            return "a snapshot of the leader";
        }
        throw new StartException(
                damage.getMessage()
                        + ". It cannot be rebuilt: this member has no intact snapshot and log, and no other member has"
                        + " the data. Nothing was changed. Restore a backup into an empty folder (jangada snapshot"
                        + " restore)",
                damage);
    }

    private boolean hasOtherVoters() throws IOException {
        Membership latest = identity.initial();
        if (Files.isDirectory(folder.log())) {
            try (LogInspection log = LogInspection.open(folder.log())) {
                LogState state = log.verdict().log();
                List<MembershipAt> known = state == null ? List.of() : state.memberships();
                latest = known.isEmpty() ? latest : known.get(known.size() - 1).membership();
            }
        }
        // A member that joined later knows the other members only from its log.
        List<NodeId> self = List.of(identity.self());
        return latest.isNone() || !self.containsAll(latest.voters());
    }
}
