package io.jangada.node.host;

import io.jangada.api.GroupId;
import io.jangada.api.internal.Extensions;
import io.jangada.api.internal.HostReceiver;
import io.jangada.api.internal.ReadsExtensions;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.Timing;
import io.jangada.core.message.ExtensionCodec;
import io.jangada.core.message.GroupRow;
import io.jangada.core.message.HostHeartbeat;
import io.jangada.core.message.Message;
import io.jangada.core.message.MovedNotice;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.node.thread.SignalledWorker;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges one heartbeat in each interval with each other host. It names the term and the leader of their common
 * groups, and replaces the heartbeats of the idle ones.
 */
@ReadsExtensions
public final class HostHeartbeats extends SignalledWorker implements HostReceiver {
    /** The group id of the heartbeats. No node can use it. */
    public static final GroupId GROUP = new GroupId(0);

    /** A table costs time for each row. So after a change, it stays the same for one interval for this many rows. */
    private static final int ROWS_PER_INTERVAL = 1_000;

    private static final long NOTICE_INTERVAL_NANOS = 1_000_000_000;

    /** @param version the first version of the table with this policy */
    private record Announced(LeaderPolicy policy, long version) {}

    private final NodeId self;
    private final Transport transport;
    private final Timing timing;
    private final Clock clock;
    private final HostedGroups groups;
    private final Map<NodeId, PeerHost> peers = new ConcurrentHashMap<>();

    private volatile Set<NodeId> members = Set.of();
    private Map<Long, GroupRow> table = Map.of();
    private List<GroupId> withoutLeader = List.of();
    private volatile LeaderPolicy policy = LeaderPolicy.PASSIVE;
    private volatile Announced announced = new Announced(LeaderPolicy.PASSIVE, 0);
    private volatile Set<NodeId> draining = Set.of();
    private volatile int leaders;
    private volatile long version;
    private long nextNanos;
    private long nextTableNanos;
    private long nextNoticeNanos;
    private volatile Function<GroupId, Membership> lastMembers = group -> Membership.NONE;
    private long reportedLagNanos;
    private LeaderPolicy reportedPolicy = LeaderPolicy.PASSIVE;
    /** True if an error has interrupted the update of the table. */
    private boolean incomplete;

    /** @param seed must differ between runs, so that no peer keeps the table of the previous run */
    public HostHeartbeats(
            NodeId self, Transport transport, Timing timing, Clock clock, HostedGroups groups, long seed) {
        super("heartbeats");
        this.self = self;
        this.transport = transport;
        this.timing = timing;
        this.clock = clock;
        this.groups = groups;
        this.version = (seed >>> 2) + 1;
        this.nextNanos = clock.nanoTime();
        this.nextTableNanos = nextNanos;
        this.nextNoticeNanos = nextNanos;
    }

    /** Sets the hosts that share a group with this one. Thread-safe. */
    public void members(Set<NodeId> hosts) {
        members = Set.copyOf(hosts);
    }

    /** Sets the source of the last members of removed groups. Thread-safe. */
    public void referTo(Function<GroupId, Membership> source) {
        lastMembers = source;
    }

    private PeerHost add(NodeId host) {
        return peers.computeIfAbsent(host, key -> new PeerHost(key, group -> rowChanged(key, group)));
    }

    private void rowChanged(NodeId host, GroupId group) {
        PeerHost peer = peers.get(host);
        if (group.equals(GROUP)) {
            updateDraining();
        } else {
            groups.wake(group);
        }
        // The part of the table for that host may have changed.
        if (group.equals(GROUP) ? peer != null && peer.needsAllRows() : groups.runsWithout(group, host)) {
            groups.rowChanged();
        }
    }

    /**
     * Sets the policy that the following heartbeats report. A host that is unfit to lead omits SPREADS. Thread-safe.
     */
    void announce(LeaderPolicy next) {
        if (policy != next) {
            policy = next;
            groups.rowChanged();
            updateDraining();
        }
    }

    private synchronized void updateDraining() {
        Set<NodeId> next = new HashSet<>(peersWith(LeaderPolicy.DRAINS));
        if (policy == LeaderPolicy.DRAINS) {
            next.add(self);
        }
        boolean anyResumed = !next.containsAll(draining);
        draining = Set.copyOf(next);
        if (anyResumed) {
            // That host may have a higher priority than an idle leader.
            groups.wakeLeaders();
        }
    }

    /** Returns the hosts that want no leadership, which can include this one. Thread-safe. */
    Set<NodeId> draining() {
        return draining;
    }

    /** Returns the other hosts that report this policy. Thread-safe. */
    List<NodeId> peersWith(LeaderPolicy wanted) {
        return peers.entrySet().stream()
                .filter(peer -> peer.getValue().policy() == wanted)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns whether each running host that could transfer a leadership to this one knows the policy. Thread-safe. */
    boolean isPolicyKnown() {
        Announced latest = announced;
        for (NodeId host : members) {
            PeerHost peer = peers.get(host);
            boolean mustKnow = peer != null && !peer.isSilent() && peer.policy() != LeaderPolicy.DRAINS;
            if (peer != null
                    && mustKnow
                    && (latest.policy() != policy || !peer.hasAcknowledged(latest.version(), version))) {
                return false;
            }
        }
        return true;
    }

    /** Returns the number of groups that this host led at its latest heartbeat. Thread-safe. */
    int leaders() {
        return leaders;
    }

    NodeId self() {
        return self;
    }

    Timing timing() {
        return timing;
    }

    long nanoTime() {
        return clock.nanoTime();
    }

    /** Returns null for an unknown host. Thread-safe. */
    @Nullable
    PeerHost peer(NodeId host) {
        return peers.get(host);
    }

    @Override
    public long runOnce(long nowNanos) {
        if (nowNanos - nextNanos >= 0) {
            groups.loopLag().pauses().add(nowNanos - nextNanos, nowNanos);
            nextNanos = nowNanos + timing.heartbeatIntervalNanos();
            long lagNanos = groups.loopLag().nanos(nowNanos);
            lagNanos = lagNanos < timing.heartbeatIntervalNanos() ? 0 : lagNanos;
            // A rising lag needs no table of its own: it matters only in elections, and those change rows.
            boolean recovered = lagNanos < reportedLagNanos / 2;
            if (nowNanos - nextTableNanos >= 0 && (groups.takeChange() || recovered || incomplete)) {
                reportedLagNanos = lagNanos;
                incomplete = true;
                updateTable();
                incomplete = false;
                nextTableNanos = nowNanos + pauseNanos(table.size(), timing);
            }
            boolean alive = groups.loopLag().loopsRun(nowNanos);
            members.stream().filter(id -> !id.equals(self)).forEach(this::add);
            peers.forEach((id, peer) -> {
                peer.expire(timing.electionTimeoutMinNanos(), nowNanos);
                // Other hosts get heartbeats only on demand, so that two former peers do not keep each other connected.
                if (alive && (members.contains(id) || peer.awaitsAnswer() || leadsWaitingNode(id, peer))) {
                    transport.send(
                            GROUP,
                            Extensions.formFor(transport, peer.next(self, id, version, () -> tableFor(id, peer))));
                } else if (!members.contains(id) && peer.isSilent()) {
                    peers.remove(id);
                }
            });
            if (nowNanos - nextNoticeNanos >= 0) {
                nextNoticeNanos = nowNanos + NOTICE_INTERVAL_NANOS;
                peers.forEach(this::reportMoves);
            }
        }
        return nextNanos;
    }

    /** Returns the rows of the groups that have this host as a member, that it reports, or that have no leader. */
    private Map<Long, GroupRow> tableFor(NodeId host, PeerHost peer) {
        Map<Long, GroupRow> part = new HashMap<>(table);
        if (!peer.needsAllRows()) {
            // A replica without a leader may look for later members, which accept it only after its row.
            part.entrySet()
                    .removeIf(row -> !row.getValue().leader().isNone()
                            && peer.row(new GroupId(row.getKey())) == null
                            && groups.runsWithout(new GroupId(row.getKey()), host));
        }
        new HostRow(reportedPolicy, reportedLagNanos, leaders - PeerHost.leadersIn(part, self), true).addTo(part);
        return part;
    }

    private void reportMoves(NodeId host, PeerHost peer) {
        for (GroupId group : peer.withoutLeader()) {
            Membership last = lastMembers.apply(group);
            if (!last.isNone()) {
                transport.send(group, Extensions.formFor(transport, new MovedNotice(self, host, last)));
            }
        }
    }

    /**
     * Returns the time for which a table stays the same. The followers of a new leader that is idle need its row before
     * their timeout, so the next table follows within half of that.
     */
    static long pauseNanos(int rows, Timing timing) {
        long intervalNanos = timing.heartbeatIntervalNanos();
        return Math.min(rows / ROWS_PER_INTERVAL * intervalNanos, timing.electionTimeoutMinNanos() / 2 - intervalNanos);
    }

    private void updateTable() {
        table = groups.table();
        withoutLeader = PeerHost.withoutLeaderIn(table);
        leaders = PeerHost.leadersIn(table, self);
        long next = version + 1;
        version = next;
        LeaderPolicy current = policy;
        // The fitness is read after the rows, so that no table offers a restarted group before it can lead.
        boolean fit = groups.reportFitness();
        LeaderPolicy reported = current == LeaderPolicy.SPREADS && !fit ? LeaderPolicy.PASSIVE : current;
        reportedPolicy = reported;
        if (announced.policy() != current) {
            announced = new Announced(current, next);
        }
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
    public void peerConnected(NodeId peer, long incarnation) {
        Optional.ofNullable(peers.get(peer)).ifPresent(PeerHost::endWait);
    }

    @Override
    public void notSent(Message message) {
        if (ExtensionCodec.decode(message) instanceof HostHeartbeat lost && lost.table() != null) {
            Optional.ofNullable(peers.get(lost.to())).ifPresent(PeerHost::endWait);
        }
    }

    @Override
    public void peerSending(NodeId peer) {
        Optional.ofNullable(peers.get(peer))
                .ifPresent(host -> host.sends(timing.heartbeatIntervalNanos(), clock.nanoTime()));
    }
}
