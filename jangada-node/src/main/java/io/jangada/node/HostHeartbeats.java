package io.jangada.node;

import io.jangada.api.GroupId;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.Timing;
import io.jangada.core.message.Message;
import io.jangada.core.model.NodeId;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges one heartbeat in each interval with each other host. It names the term and the leader of all groups, and
 * replaces the heartbeats of the idle ones.
 */
final class HostHeartbeats implements Worker, MessageReceiver {
    private final NodeId self;
    private final Transport transport;
    private final Timing timing;
    private final Clock clock;
    private final HostedGroups groups;
    private final Map<NodeId, PeerHost> peers = new ConcurrentHashMap<>();

    private volatile Set<NodeId> members = Set.of();
    private Map<GroupId, GroupRow> table = Map.of();
    private long version;
    private long nextNanos;

    /** @param seed must differ between runs, so that no peer keeps the table of the previous run */
    HostHeartbeats(NodeId self, Transport transport, Timing timing, Clock clock, HostedGroups groups, long seed) {
        this.self = self;
        this.transport = transport;
        this.timing = timing;
        this.clock = clock;
        this.groups = groups;
        this.version = (seed >>> 2) + 1;
        this.nextNanos = clock.nanoTime();
    }

    /** Sets the hosts that share a group with this one. Thread-safe. */
    void members(Set<NodeId> hosts) {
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
                version++;
            }
            boolean alive = groups.loopsRun(nowNanos);
            members.stream().filter(id -> !id.equals(self)).forEach(this::add);
            peers.forEach((id, peer) -> {
                peer.expire(timing.electionTimeoutMinNanos(), nowNanos);
                // Other hosts get only acknowledgements, so that two former peers do not keep each other connected.
                if (alive && (members.contains(id) || peer.awaitsAnswer())) {
                    transport.send(
                            SharedTransport.HOST_GROUP,
                            peer.next(version, table).toMessage(self, id));
                } else if (!members.contains(id) && peer.isSilent()) {
                    peers.remove(id);
                }
            });
        }
        return nextNanos;
    }

    @Override
    public void receive(Message message) {
        HostHeartbeat heartbeat = HostHeartbeat.of(message);
        if (heartbeat != null) {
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
