package io.jangada;

import io.jangada.core.config.Limits;
import io.jangada.core.config.Options;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.node.NodeConfig;
import io.jangada.node.SnapshotPolicy;
import io.jangada.transport.TransportLimits;
import io.jangada.transport.address.AddressText;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The settings for the members and the protocol of a node. */
final class NodeSettings {
    /** The address of each member, including this node. */
    final Map<NodeId, String> addresses = new HashMap<>();

    @Nullable
    Membership membership;

    @Nullable
    MemberList list;

    boolean moved;

    /** True if the node has a clock drift of its own, and not that of its host. */
    boolean setsClockDrift;

    Timing timing = Timing.DEFAULT;
    Limits limits = Limits.DEFAULT;
    Options options = Options.DEFAULT;
    SnapshotPolicy snapshotPolicy = SnapshotPolicy.DEFAULT;
    SnapshotLimits snapshotLimits = SnapshotLimits.DEFAULT;
    Duration requestTimeout = Duration.ofSeconds(5);
    boolean stopsWhenRemoved;
    boolean closesStateMachine;
    String skippedEntries = "";

    /** Returns the defaults on a host, where each group keeps less of its log in memory and on disk. */
    static NodeSettings forManyGroups() {
        NodeSettings settings = new NodeSettings();
        settings.limits = Limits.DEFAULT.withMaxTailBytes(4 << 20);
        settings.snapshotPolicy = new SnapshotPolicy(10_000, 4 << 20);
        settings.snapshotLimits = SnapshotLimits.DEFAULT.withTrailingEntries(1_000);
        return settings;
    }

    /** Gives an instance with a list a random id in place of that in its folder. */
    Runnable takeNewId = () -> {};

    void name(NodeId id, String address) {
        if (addresses.putIfAbsent(PeerSettings.checked(id), PeerSettings.checked(address)) != null) {
            throw new IllegalArgumentException("Node " + id + " is named twice. Call self or peer once for each node");
        }
    }

    TransportLimits transportLimits() {
        return TransportLimits.fitting(limits, snapshotLimits);
    }

    /** Returns whether the settings have more than this node, or an explicit membership. */
    boolean namesMembers() {
        return membership != null || addresses.size() > 1;
    }

    Membership initialMembership() {
        return membership == null ? Membership.ofVoters(members()) : membership;
    }

    NodeConfig nodeConfig(StoreOwner owner, Membership initial, long incarnation) {
        RaftConfig raft = new RaftConfig(
                owner.node(), initial, timing, limits, snapshotLimits, options.withIncarnation(incarnation));
        return NodeConfig.of(raft)
                .withGroup(owner.group())
                .withRequestTimeout(requestTimeout)
                .withSnapshots(snapshotPolicy);
    }

    /**
     * Returns the members with their addresses. A wildcard address such as 0.0.0.0 is left out, because no other
     * machine can connect to it.
     */
    Map<NodeId, MemberInfo> members() {
        Map<NodeId, MemberInfo> infos = new HashMap<>();
        addresses.forEach((node, address) -> infos.put(
                node,
                AddressText.isWildcard(PeerSettings.parse(address).getHostString())
                        ? MemberInfo.UNKNOWN
                        : MemberInfo.at(address)));
        return infos;
    }
}
