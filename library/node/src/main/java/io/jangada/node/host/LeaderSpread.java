package io.jangada.node.host;

import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Gives leaderships to hosts that have at least two fewer than this one. Each such transfer makes the spread more even,
 * so the transfers end.
 *
 * <p>The hosts decide independently. With n hosts, each gives another one only the nth part of their difference in a
 * round, so that they do not overfill it together. Not thread-safe.
 */
final class LeaderSpread {
    private static final int MIN_DIFFERENCE = 2;

    private final HostHeartbeats heartbeats;
    private final HostedGroups groups;
    private final LeaderMoves moves;

    private Map<NodeId, Integer> previousCounts = Map.of();

    LeaderSpread(HostHeartbeats heartbeats, HostedGroups groups, LeaderMoves moves) {
        this.heartbeats = heartbeats;
        this.groups = groups;
        this.moves = moves;
    }

    void runRound(long nowNanos) {
        Map<NodeId, Integer> quotas = quotas();
        if (quotas.isEmpty()) {
            return;
        }
        List<GroupLeadership> led =
                groups.led().stream().filter(group -> !moves.isOpen(group)).toList();
        int own = led.size();
        for (GroupLeadership group : moves.failedLast(led, nowNanos)) {
            if (quotas.isEmpty() || moves.isFull()) {
                break;
            }
            if (group.hasRested(nowNanos) && !moves.pauses(group, false, nowNanos)) {
                Optional<NodeId> target = targetFor(group, own, quotas);
                if (target.isPresent()) {
                    moves.start(group, target.get(), false, nowNanos);
                    quotas.computeIfPresent(target.get(), (host, left) -> left == 1 ? null : left - 1);
                    own--;
                }
            }
        }
    }

    /** Returns the number of leaderships that each host may get in this round. */
    private Map<NodeId, Integer> quotas() {
        int own = heartbeats.leaders();
        Map<NodeId, Integer> counts = new HashMap<>();
        heartbeats.peersWith(LeaderPolicy.SPREADS).forEach(host -> counts.put(host, moves.leadersOf(host)));
        boolean changing = !counts.equals(previousCounts);
        previousCounts = counts;
        int hosts = counts.size() + 1;
        long total =
                own + counts.values().stream().mapToLong(Integer::longValue).sum();
        Map<NodeId, Integer> quotas = new HashMap<>();
        // A host below the average waits while the others are moving leaders, because it will get some itself.
        if (!changing || (long) own * hosts > total) {
            counts.forEach((host, count) -> {
                if (own - count >= MIN_DIFFERENCE && !moves.isPaused(host)) {
                    quotas.put(host, Math.max(1, (own - count) / hosts));
                }
            });
        }
        return quotas;
    }

    private Optional<NodeId> targetFor(GroupLeadership group, int own, Map<NodeId, Integer> quotas) {
        Membership members = group.membership();
        int priority = members.infoOf(heartbeats.self()).priority();
        return moves.successorsOf(group).stream()
                .filter(host -> quotas.containsKey(host)
                        && members.infoOf(host).priority() >= priority
                        && own - moves.leadersOf(host) >= MIN_DIFFERENCE)
                .min(Comparator.comparing((NodeId host) -> moves.hasFailed(group, host))
                        .thenComparingInt(moves::leadersOf));
    }
}
