package io.jangada.node.host;

import io.jangada.core.message.GroupRow;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.node.host.GroupLeadership.Move;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The leadership transfers that a host has started, and those that have failed recently. Not thread-safe. */
final class LeaderMoves {
    /** Each transfer is an election. The limit leaves the disks and the loops time for the other groups. */
    private static final int MAX_OPEN = 256;

    /**
     * A transfer that times out has blocked its group for an election timeout. The next one of that group waits for
     * this many timeouts, except for the second attempt of a drain. The spreading to that target waits as long.
     */
    private static final int PAUSE = 30;

    /** The pause of a drain doubles each time a leadership returns, at most this often. */
    private static final int MAX_DOUBLINGS = 6;

    /**
     * @param atNanos the start of the pause
     * @param triedNanos the end of the latest attempt, which the group may have declined
     */
    private record Failure(NodeId target, long term, int timeouts, long atNanos, long triedNanos) {}

    /** The latest leadership of a group that a drain has tried to transfer, and the number of earlier ones. */
    private record Departure(long term, int earlier, long atNanos) {}

    private final HostHeartbeats heartbeats;
    private final long timeoutNanos;
    private final Map<GroupLeadership, Move> open = new LinkedHashMap<>();
    private final Map<NodeId, Integer> openByTarget = new HashMap<>();
    private final Map<GroupLeadership, Failure> failures = new LinkedHashMap<>();
    private final Map<GroupLeadership, Departure> departures = new LinkedHashMap<>();
    private final Map<NodeId, Long> pausedSinceNanos = new HashMap<>();

    LeaderMoves(HostHeartbeats heartbeats) {
        this.heartbeats = heartbeats;
        this.timeoutNanos = heartbeats.timing().electionTimeoutMaxNanos();
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    boolean isFull() {
        return open.size() >= MAX_OPEN;
    }

    boolean isOpen(GroupLeadership group) {
        return open.containsKey(group);
    }

    /** Returns the number of groups that another host leads when the open transfers have succeeded. */
    int leadersOf(NodeId host) {
        PeerHost peer = heartbeats.peer(host);
        return (peer == null ? 0 : peer.leaders()) + openByTarget.getOrDefault(host, 0);
    }

    /** Returns the voters that may lead a group and whose hosts run it and do not drain. */
    List<NodeId> successorsOf(GroupLeadership group) {
        Membership members = group.membership();
        return members.voters().stream()
                .filter(voter -> members.infoOf(voter).priority() >= 0 && runsAndStays(voter, group))
                .toList();
    }

    private boolean runsAndStays(NodeId host, GroupLeadership group) {
        PeerHost peer = heartbeats.peer(host);
        return peer != null && peer.policy() != LeaderPolicy.DRAINS && peer.row(group.group()) != null;
    }

    /** Returns whether the latest transfer of this leader went to this target and failed. */
    boolean hasFailed(GroupLeadership group, NodeId target) {
        Failure failure = failures.get(group);
        return failure != null && failure.target().equals(target);
    }

    /** Returns whether a transfer of any group to this host has timed out recently. */
    boolean isPaused(NodeId target) {
        return pausedSinceNanos.containsKey(target);
    }

    /** Sorts groups by their latest failed or declined transfer, so that such groups cannot use up each round. */
    List<GroupLeadership> failedLast(List<GroupLeadership> groups, long nowNanos) {
        return groups.stream()
                .sorted(Comparator.comparingLong(group -> {
                    Failure failure = failures.get(group);
                    return failure == null ? Long.MIN_VALUE : failure.triedNanos() - nowNanos;
                }))
                .toList();
    }

    /** Ends the pauses of the leaderships that have returned during a drain. */
    void forgetDepartures() {
        departures.clear();
    }

    /**
     * Returns whether a drain keeps a leadership that has returned repeatedly. A leader without a host ignores the
     * drain, and returns each leadership to a voter with a higher priority.
     */
    private boolean keepsReturned(GroupLeadership group, long nowNanos) {
        Departure latest = departures.get(group);
        GroupRow row = group.row();
        return latest != null
                && latest.earlier() > 0
                && row != null
                && row.term() != latest.term()
                && (nowNanos - latest.atNanos()) >> Math.min(latest.earlier() - 1, MAX_DOUBLINGS)
                        < PAUSE * timeoutNanos;
    }

    /** Returns whether a group must not start another transfer yet. */
    boolean pauses(GroupLeadership group, boolean urgent, long nowNanos) {
        Failure failure = failures.get(group);
        boolean timedOut = failure != null
                && failure.timeouts() > (urgent ? 1 : 0)
                && nowNanos - failure.atNanos() < PAUSE * timeoutNanos;
        return timedOut || keepsReturned(group, nowNanos);
    }

    void start(GroupLeadership group, NodeId target, boolean urgent, long nowNanos) {
        GroupRow row = group.row();
        if (row != null) {
            open.put(group, group.move(target, row.term(), urgent, nowNanos));
            openByTarget.merge(target, 1, Integer::sum);
            Departure latest = departures.get(group);
            if (urgent && (latest == null || latest.term() != row.term())) {
                departures.put(group, new Departure(row.term(), latest == null ? 0 : latest.earlier() + 1, nowNanos));
            }
        }
    }

    /** Removes the transfers and pauses that have ended, and the failures of leaderships that have ended. */
    void update(long nowNanos) {
        open.entrySet().removeIf(move -> hasEnded(move.getKey(), move.getValue(), nowNanos));
        openByTarget.clear();
        open.values().forEach(move -> openByTarget.merge(move.target(), 1, Integer::sum));
        pausedSinceNanos.values().removeIf(sinceNanos -> nowNanos - sinceNanos >= PAUSE * timeoutNanos);
        departures.keySet().removeIf(group -> group.row() == null);
        failures.entrySet().removeIf(failure -> {
            GroupRow row = failure.getKey().row();
            return row == null || row.term() != failure.getValue().term();
        });
    }

    /** A successful transfer ends only when the count of the new leader's host includes it. */
    private boolean hasEnded(GroupLeadership group, Move move, long nowNanos) {
        GroupRow own = group.row();
        if (own == null) {
            return true;
        }
        boolean declined = move.declined().get();
        if (declined || nowNanos - move.startNanos() >= timeoutNanos + timeoutNanos / 4) {
            Failure previous = failures.get(group);
            int timeouts = (previous == null ? 0 : previous.timeouts()) + (declined ? 0 : 1);
            long atNanos = declined && previous != null ? previous.atNanos() : nowNanos;
            failures.put(group, new Failure(move.target(), move.term(), timeouts, atNanos, nowNanos));
            if (!declined && !own.leader().equals(move.target())) {
                pausedSinceNanos.put(move.target(), nowNanos);
            }
            return true;
        }
        PeerHost leader = heartbeats.peer(own.leader());
        GroupRow other = leader == null ? null : leader.row(group.group());
        return other != null && own.hasSameLeader(other);
    }
}
