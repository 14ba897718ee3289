package io.jangada.node.host;

import io.jangada.api.GroupId;
import io.jangada.api.internal.Extensions;
import io.jangada.api.internal.HostReceiver;
import io.jangada.api.internal.ReadsExtensions;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.Timing;
import io.jangada.core.message.CommitNotice;
import io.jangada.core.message.ExtensionCodec;
import io.jangada.core.message.GroupRow;
import io.jangada.core.message.HostHeartbeat;
import io.jangada.core.message.Message;
import io.jangada.core.message.MovedNotice;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.notice.Notice;
import io.jangada.core.replication.Notices;
import io.jangada.node.thread.SignalledWorker;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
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
    private final RowTable table;
    private final RowHistory history;
    private final CommitNotices commits;
    private volatile LeaderPolicy policy = LeaderPolicy.PASSIVE;
    private volatile Announced announced = new Announced(LeaderPolicy.PASSIVE, 0);
    private volatile Set<NodeId> draining = Set.of();
    private volatile int leaders;

    private long nextNanos;
    private long nextNoticeNanos;
    private final Function<GroupId, Membership> lastMembers;
    private long reportedLagNanos;
    private LeaderPolicy reportedPolicy = LeaderPolicy.PASSIVE;
    /** The changed groups that are not in a version yet. An error can interrupt an update. */
    private final Set<Long> changed = new LinkedHashSet<>();

    /** The base of the rows that {@link #tableFor} has returned; 0 for a whole table. */
    private long base;

    /** @param seed must differ between runs, so that no peer keeps the table of the previous run */
    public HostHeartbeats(
            NodeId self,
            Transport transport,
            Timing timing,
            Clock clock,
            HostedGroups groups,
            Function<GroupId, Membership> lastMembers,
            long seed) {
        super("heartbeats");
        this.self = self;
        this.transport = transport;
        this.timing = timing;
        this.clock = clock;
        this.groups = groups;
        this.lastMembers = lastMembers;
        this.table = new RowTable(self);
        // Release 0.8.0 ignores a host whose version is positive.
        this.history = new RowHistory(Long.MIN_VALUE / 4 * 3 + (seed >>> 2));
        this.commits = new CommitNotices(this, transport);
        this.nextNanos = clock.nanoTime();
        this.nextNoticeNanos = nextNanos;
    }

    /** Sets the hosts that share a group with this one. Thread-safe. */
    public void members(Set<NodeId> hosts) {
        members = Set.copyOf(hosts);
    }

    private PeerHost add(NodeId host) {
        return peers.computeIfAbsent(host, key -> new PeerHost(key, group -> rowChanged(key, group)));
    }

    private void rowChanged(NodeId host, GroupId group) {
        if (group.equals(GROUP)) {
            updateDraining();
            return;
        }
        groups.wake(group);
        // The part of the table for that host may have changed.
        if (groups.runsWithout(group, host)) {
            groups.rowChanged(group);
        }
    }

    /**
     * Sets the policy that the following heartbeats report. A host that is unfit to lead omits SPREADS. Thread-safe.
     */
    void announce(LeaderPolicy next) {
        if (policy != next) {
            policy = next;
            groups.rowChanged(GROUP);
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
                    && (latest.policy() != policy || !peer.hasAcknowledged(latest.version(), history.version()))) {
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
            if (groups.takeChanges(changed) || recovered) {
                reportedLagNanos = lagNanos;
                updateTable();
            }
            boolean alive = groups.loopLag().loopsRun(nowNanos);
            members.stream().filter(id -> !id.equals(self)).forEach(this::add);
            peers.forEach((id, peer) -> {
                peer.expire(timing.electionTimeoutMinNanos(), nowNanos);
                // Other hosts get heartbeats only on demand, so that two former peers do not keep each other connected.
                if (alive && (members.contains(id) || peer.awaitsAnswer() || leadsWaitingNode(id, peer))) {
                    send(id, peer);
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

    private void send(NodeId host, PeerHost peer) {
        base = 0;
        HostHeartbeat heartbeat = peer.next(self, host, history.version(), () -> tableFor(host, peer));
        Map<Long, GroupRow> rows = heartbeat.table();
        transport.send(
                GROUP,
                rows == null || base == 0
                        ? Extensions.formFor(transport, heartbeat)
                        : Notices.encode(
                                self,
                                host,
                                new Notice.Rows(
                                        base, heartbeat.version(), heartbeat.acknowledged(), RowTable.toNotice(rows))));
    }

    /**
     * Returns the rows that a host lacks, of the groups that have it as a member, that it reports, or that have no
     * leader.
     */
    private Map<Long, GroupRow> tableFor(NodeId host, PeerHost peer) {
        Set<Long> changes = peer.isSilent() ? null : history.since(peer.acknowledged());
        base = changes == null ? 0 : peer.acknowledged();
        Map<Long, GroupRow> part = new HashMap<>();
        int otherLeaders = table.leaders();
        for (Long id : changes == null ? table.rows().keySet() : changes) {
            GroupRow row = table.rows().get(id);
            GroupId group = new GroupId(id);
            // A replica without a leader may look for later members, which accept it only after its row.
            if (row != null && (row.leader().isNone() || peer.row(group) != null || !groups.runsWithout(group, host))) {
                part.put(id, row);
                otherLeaders -= changes == null && table.leads(row) ? 1 : 0;
            } else if (changes != null) {
                part.put(id, RowTable.REMOVED);
            }
        }
        new HostRow(reportedPolicy, reportedLagNanos, otherLeaders).addTo(part);
        return part;
    }

    CommitNotices commits() {
        return commits;
    }

    private void reportMoves(NodeId host, PeerHost peer) {
        for (GroupId group : peer.withoutLeader()) {
            Membership last = lastMembers.apply(group);
            if (!last.isNone()) {
                transport.send(group, Extensions.formFor(transport, new MovedNotice(self, host, last)));
            }
        }
    }

    private void updateTable() {
        changed.forEach(group -> table.put(group, groups.rowOf(new GroupId(group))));
        leaders = table.leaders();
        history.add(List.copyOf(changed));
        LeaderPolicy current = policy;
        // The fitness is read after the rows, so that no table offers a restarted group before it can lead.
        boolean fit = groups.reportFitness(changed);
        changed.clear();
        LeaderPolicy reported = current == LeaderPolicy.SPREADS && !fit ? LeaderPolicy.PASSIVE : current;
        reportedPolicy = reported;
        if (announced.policy() != current) {
            announced = new Announced(current, history.version());
        }
    }

    /**
     * Returns whether a host leads a group whose node on this host knows no leader. That node may not know the leader
     * as a member yet, and an idle leader sends it nothing until a heartbeat reports it.
     */
    private boolean leadsWaitingNode(NodeId host, PeerHost peer) {
        return table.withoutLeader().stream()
                .map(peer::row)
                .anyMatch(row -> row != null && row.leader().equals(host));
    }

    @Override
    public void receive(Message message) {
        if (ExtensionCodec.decode(message) instanceof HostHeartbeat heartbeat) {
            add(message.from()).received(heartbeat, clock.nanoTime());
            return;
        }
        Notice notice = Notices.decode(message);
        if (notice instanceof Notice.Rows rows) {
            add(message.from()).received(rows, self, clock.nanoTime());
        } else if (notice instanceof Notice.Commits all) {
            all.commits()
                    .forEach(each -> groups.deliver(
                            new GroupId(each.group()),
                            new CommitNotice(message.from(), self, each.term(), each.index())));
        }
    }

    @Override
    public void peerConnected(NodeId peer, long incarnation) {
        Optional.ofNullable(peers.get(peer)).ifPresent(PeerHost::endWait);
    }

    @Override
    public void notSent(Message message) {
        if (Notices.typeIn(message) == Notice.Rows.class
                || (ExtensionCodec.decode(message) instanceof HostHeartbeat lost && lost.table() != null)) {
            Optional.ofNullable(peers.get(message.to())).ifPresent(PeerHost::endWait);
        }
    }

    @Override
    public void peerSending(NodeId peer) {
        Optional.ofNullable(peers.get(peer))
                .ifPresent(host -> host.sends(timing.heartbeatIntervalNanos(), clock.nanoTime()));
    }
}
