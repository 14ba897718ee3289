package io.jangada.testkit.check;

import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.Message;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.PreVoteResponse;
import io.jangada.core.message.TimeoutNow;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.message.VoteResponse;
import io.jangada.core.model.NodeId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks the rule on which lease reads rest: after a node has answered a heartbeat, it neither starts an election nor
 * votes for another node until the lease that its answer may have begun has ended (thesis §6.4.1). Votes for a
 * leadership transfer are exempt.
 */
public final class LeasePromises {
    private record Round(NodeId leader, long term, long number) {}

    private record Request(NodeId candidate, long term) {}

    private final long leaseNanos;
    private final Map<Round, Long> sentAtNanos = new HashMap<>();
    private final Map<NodeId, Long> boundUntilNanos = new HashMap<>();
    private final Set<Request> transfers = new HashSet<>();

    /** Creates a checker for leases that last at least {@code leaseNanos} on every clock of the group. */
    public LeasePromises(long leaseNanos) {
        this.leaseNanos = leaseNanos;
    }

    /** Records that a message leaves its sender at this time. */
    public void sent(Message message, long nowNanos) {
        if (message instanceof HeartbeatRequest request) {
            // The lease begins before the first message of the round. A pause can delay the others.
            sentAtNanos.putIfAbsent(new Round(request.from(), request.term(), request.round()), nowNanos);
        } else if (message instanceof HeartbeatResponse response) {
            Long sent = sentAtNanos.get(new Round(response.to(), response.term(), response.round()));
            if (sent != null) {
                boundUntilNanos.merge(response.from(), sent + leaseNanos, Math::max);
            }
        } else if (message instanceof TimeoutNow) {
            transfers.add(new Request(message.to(), message.term() + 1));
        } else if (message instanceof VoteRequest request && request.transfer()) {
            transfers.add(new Request(request.from(), request.term()));
        } else if (message instanceof PreVoteRequest
                || message instanceof VoteRequest
                || (message instanceof PreVoteResponse pre && pre.granted())
                || (message instanceof VoteResponse vote
                        && vote.granted()
                        && !transfers.contains(new Request(vote.to(), vote.term())))) {
            requireFree(message.from(), message, nowNanos);
        }
    }

    /** Checks a node that becomes the leader of this term at this time. */
    public void elected(NodeId node, long term, long nowNanos) {
        if (!transfers.contains(new Request(node, term))) {
            requireFree(node, "its own election", nowNanos);
        }
    }

    private void requireFree(NodeId node, Object action, long nowNanos) {
        long until = boundUntilNanos.getOrDefault(node, Long.MIN_VALUE);
        if (nowNanos < until) {
            throw new SafetyViolation(
                    "LeasePromises",
                    "node " + node + " performs " + action + " " + (until - nowNanos) / 1_000
                            + " µs before the end of a lease that its answer to a heartbeat may have begun");
        }
    }
}
