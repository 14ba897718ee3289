package io.jangada.node.host;

import io.jangada.api.GroupId;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.Timing;
import io.jangada.core.message.ExtensionCodec;
import io.jangada.core.message.GroupRow;
import io.jangada.core.message.HostHeartbeat;
import io.jangada.core.message.Message;
import io.jangada.core.model.NodeId;
import io.jangada.node.Worker;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges one heartbeat in each interval with each other host. It names the term and the leader of all groups, and
 * replaces the heartbeats of the idle ones.
 */
public final class HostHeartbeats implements Worker, MessageReceiver {
    /** The group id of the heartbeats. No node can use it. */
    public static final GroupId GROUP = new GroupId(0);

    private final NodeId self;
    private final Transport transport;
    private final Timing timing;
    private final Clock clock;
    private final HostedGroups groups;
    private final Map<NodeId, PeerHost> peers = new ConcurrentHashMap<>();

    private volatile Set<NodeId> members = Set.of();
    private Map<Long, GroupRow> table = Map.of();
    private List<GroupId> withoutLeader = List.of();
    private long version;
    private long nextNanos;

    /** @param seed must differ between runs, so that no peer keeps the table of the previous run */
    public HostHeartbeats(
            NodeId self, Transport transport, Timing timing, Clock clock, HostedGroups groups, long seed) {
        this.self = self;
        this.transport = transport;
        this.timing = timing;
        this.clock = clock;
        this.groups = groups;
        this.version = (seed >>> 2) + 1;
        this.nextNanos = clock.nanoTime();
    }

    /** Sets the hosts that share a group with this one. Thread-safe. */
    public void members(Set<NodeId> hosts) {
        members = Set.copyOf(hosts);
    }

    private PeerHost add(NodeId host) {
        return peers.computeIfAbsent(host, key -> new PeerHost(groups::wake));
    }

    /** Returns null for an unknown host. Thread-safe. */
    @Nullable
    PeerHost peer(NodeId host) {
        return peers.get(host);
    }

    @Override
    public long runOnce(long nowNanos) {
        if (nowNanos - nextNanos >= 0) {
            nextNanos = nowNanos + timing.heartbeatIntervalNanos();
            if (groups.takeChange()) {
                table = groups.table();
                withoutLeader = table.entrySet().stream()
                        .filter(row -> row.getValue().leader().isNone())
                        .map(row -> new GroupId(row.getKey()))
                        .toList();
                version++;
            }
            boolean alive = groups.loopsRun(nowNanos);
            members.stream().filter(id -> !id.equals(self)).forEach(this::add);
            peers.forEach((id, peer) -> {
                peer.expire(timing.electionTimeoutMinNanos(), nowNanos);
                // Other hosts get heartbeats only on demand, so that two former peers do not keep each other connected.
                if (alive && (members.contains(id) || peer.awaitsAnswer() || leadsWaitingNode(id, peer))) {
                    transport.send(GROUP, ExtensionCodec.encode(peer.next(self, id, version, table)));
                } else if (!members.contains(id) && peer.isSilent()) {
                    peers.remove(id);
                }
            });
        }
        return nextNanos;
    }

    /**
     * Returns whether a host leads a group whose node on this host knows no leader. That node may not know the leader
     * as a member yet, and an idle leader sends it nothing until a heartbeat reports it.
     */
    private boolean leadsWaitingNode(NodeId host, PeerHost peer) {
        return withoutLeader.stream()
                .map(peer::row)
                .anyMatch(row -> row != null && row.leader().equals(host));
    }

    @Override
    public void receive(Message message) {
        if (ExtensionCodec.decode(message) instanceof HostHeartbeat heartbeat) {
            add(message.from()).received(heartbeat, clock.nanoTime());
        }
    }

    @Override
    public void peerConnected(NodeId peer, long incarnation) {}

    @Override
    public String roleName() {
        return "heartbeats";
    }

    @Override
    public void onWork(Runnable signal) {}
}
