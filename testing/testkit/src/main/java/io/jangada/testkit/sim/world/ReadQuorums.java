package io.jangada.testkit.sim.world;

import io.jangada.core.RaftStatus;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.Message;
import io.jangada.core.message.ReadIndexRequest;
import io.jangada.core.message.ReadIndexResponse;
import io.jangada.core.message.SnapshotResponse;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipCodec;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.check.Majority;
import io.jangada.testkit.check.SafetyViolation;
import io.jangada.testkit.sim.FaultPlan;
import io.jangada.testkit.sim.Scheduler;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Checks each read that a leader confirms against the responses of the voters (§8, thesis §6.4). A majority of each
 * part of a membership must have answered a heartbeat since the read began, or requested that read in this term. For a
 * lease, that majority must still have been bound by a response.
 */
public final class ReadQuorums {
    private record Follower(NodeId leader, long term, NodeId node) {}

    private record Request(NodeId from, long id) {}

    /**
     * A confirmed read, with the nodes that had followed its leader recently enough.
     *
     * @param sinceNanos the time from which on the memberships count. A lease can stem from the previous one
     */
    private record Confirmation(NodeId leader, long askedNanos, long sinceNanos, Set<NodeId> followers) {}

    private final Scheduler scheduler;
    private final long promiseNanos;
    private final Map<Follower, Long> heartbeatAtNanos = new HashMap<>();
    private final Map<Follower, Long> responseAtNanos = new HashMap<>();
    private final Map<Request, Long> askedAtNanos = new HashMap<>();
    private final Set<ReadIndexRequest> requests = new HashSet<>();
    private final Set<NodeId> nodes = new TreeSet<>();

    /** The memberships of each node, by the time at which it has first reported them. */
    private final Map<NodeId, TreeMap<Long, Membership>> memberships = new HashMap<>();

    /** The memberships that each leader has sent since its last status. The same turn can truncate them again. */
    private final Map<NodeId, List<Membership>> unreported = new HashMap<>();

    /** The reads that wait for the next status of their leader, which can show a new membership. */
    private final List<Confirmation> unchecked = new ArrayList<>();

    ReadQuorums(Scheduler scheduler, FaultPlan plan) {
        this.scheduler = scheduler;
        long timeoutNanos = plan.timing().electionTimeoutMinNanos();
        this.promiseNanos = timeoutNanos + timeoutNanos / 500_000 * plan.clockDriftPpm();
    }

    /** Records that a message leaves its sender. */
    public void sent(Message message) {
        if (message instanceof HeartbeatResponse
                || message instanceof AppendResponse
                || message instanceof SnapshotResponse) {
            Follower follower = new Follower(message.to(), message.term(), message.from());
            nodes.add(message.from());
            responseAtNanos.put(follower, scheduler.now());
            if (message instanceof HeartbeatResponse) {
                heartbeatAtNanos.put(follower, scheduler.now());
            }
        } else if (message instanceof AppendRequest append) {
            append.entries().stream()
                    .filter(entry -> entry.type() == EntryType.MEMBERSHIP && entry.index() > append.leaderCommit())
                    .forEach(entry -> unreported
                            .computeIfAbsent(append.from(), node -> new ArrayList<>())
                            .add(MembershipCodec.decode(entry.payload())));
        } else if (message instanceof ReadIndexRequest request && request.term() > 0) {
            askedAtNanos.putIfAbsent(new Request(request.from(), request.requestId()), scheduler.now());
            requests.add(request);
        } else if (message instanceof ReadIndexResponse response && response.confirmed()) {
            Long askedNanos = askedAtNanos.get(new Request(response.to(), response.requestId()));
            if (askedNanos != null) {
                confirmed(response.from(), response.term(), askedNanos, false);
                if (requests.contains(
                        new ReadIndexRequest(response.to(), response.from(), response.term(), response.requestId()))) {
                    unchecked.get(unchecked.size() - 1).followers().add(response.to());
                }
            }
        }
    }

    /** Records that the leader of a term has confirmed a read that began at this time. */
    public void confirmed(NodeId leader, long term, long askedNanos, boolean byLease) {
        Set<NodeId> followers = new TreeSet<>(Set.of(leader));
        for (NodeId node : nodes) {
            Long atNanos = (byLease ? responseAtNanos : heartbeatAtNanos).get(new Follower(leader, term, node));
            if (atNanos != null && atNanos + (byLease ? promiseNanos : 0) >= askedNanos) {
                followers.add(node);
            }
        }
        unchecked.add(new Confirmation(leader, askedNanos, askedNanos - (byLease ? promiseNanos : 0), followers));
    }

    /** Records the status of a node, and checks the reads that it has confirmed. */
    public void observed(RaftStatus status) {
        TreeMap<Long, Membership> known = memberships.computeIfAbsent(status.self(), node -> new TreeMap<>());
        if (known.isEmpty() || !known.lastEntry().getValue().equals(status.currentMembership())) {
            known.put(scheduler.now(), status.currentMembership());
        }
        List<Membership> sent = Objects.requireNonNullElse(unreported.remove(status.self()), List.of());
        for (Confirmation read : unchecked) {
            if (read.leader().equals(status.self())) {
                Collection<Membership> inForce = known.tailMap(
                                Objects.requireNonNullElse(known.lowerKey(read.sinceNanos()), 0L))
                        .values();
                if (Stream.concat(inForce.stream(), sent.stream())
                        .noneMatch(membership -> Majority.of(membership, read.followers()))) {
                    throw new SafetyViolation(
                            "ReadQuorums",
                            "node " + read.leader() + " confirms a read of " + read.askedNanos() + " ns, but only "
                                    + read.followers() + " are known to follow it, in " + inForce);
                }
            }
        }
        unchecked.removeIf(read -> read.leader().equals(status.self()));
    }

    /** Discards the reads of a stopped node, whose last membership is unknown. */
    public void stopped(NodeId node) {
        unchecked.removeIf(read -> read.leader().equals(node));
    }
}
