package io.jangada.server.api.call;

import io.jangada.api.RaftNode;
import io.jangada.backup.write.ArchiveThreads;
import io.jangada.core.config.Timing;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.model.KvResponse;
import io.jangada.server.auth.AccessControl;
import io.jangada.server.cluster.ClusterView;
import io.jangada.server.cluster.DamageWatch;
import io.jangada.server.cluster.LeaderWatch;
import io.jangada.server.cluster.LocalMember;
import io.jangada.server.cluster.MembershipRequests;
import io.jangada.server.cluster.Rebuild;
import io.jangada.server.cluster.Writes;
import io.jangada.server.config.ServerLimits;
import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import io.jangada.server.net.ClientBudget;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The objects that the services use to access the node and its store.
 *
 * @param archive null without continuous backups
 * @param settings the given settings of this member, which a new member copies
 * @param needsUsers whether other machines and proxies are served only while authentication is enabled
 */
public record Backend(
        RaftNode<KvResponse> node,
        KeyValueStore store,
        ClusterView clusterView,
        Rebuild rebuild,
        DamageWatch damage,
        Writes writes,
        MembershipRequests membership,
        ReadPool readPool,
        AccessControl access,
        ServerLimits limits,
        ClientBudget budget,
        Timing timing,
        int keptSnapshots,
        @Nullable ArchiveThreads archive,
        Map<Setting, Settings.Given> settings,
        boolean needsUsers)
        implements LocalMember {

    public LeaderWatch watch() {
        return requests().watch();
    }
}
