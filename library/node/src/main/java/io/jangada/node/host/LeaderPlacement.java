package io.jangada.node.host;

import io.jangada.api.GroupId;
import io.jangada.core.config.Timing;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.node.thread.SignalledWorker;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Moves the leaderships of a host: all of them while it drains, and otherwise those of {@link LeaderSpread}. It uses
 * only the heartbeats of hosts and ordinary leadership transfers, so it wakes no group that it does not move, and
 * safety does not depend on it. Thread-safe.
 */
public final class LeaderPlacement extends SignalledWorker {
    /** A drain ends after three election timeouts without a successful transfer, but at the latest after this time. */
    private static final long MAX_PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final HostHeartbeats heartbeats;
    private final HostedGroups groups;
    private final Timing timing;
    private final LeaderMoves moves;
    private final LeaderSpread spread;
    private final SplittableRandom random;
    private final List<CompletableFuture<List<GroupId>>> drains = new ArrayList<>();

    private boolean spreads;
    private boolean draining;
    private boolean closed;
    private long nextRoundNanos;
    /** The lowest number of leaderships in the current drain, and the time at which it was reached. */
    private int fewestLed;

    private long progressNanos;

    public LeaderPlacement(HostHeartbeats heartbeats, HostedGroups groups, long seed) {
        super("leaders");
        this.heartbeats = heartbeats;
        this.groups = groups;
        this.timing = heartbeats.timing();
        this.moves = new LeaderMoves(heartbeats);
        this.spread = new LeaderSpread(heartbeats, groups, moves);
        this.random = new SplittableRandom(seed);
        this.nextRoundNanos = heartbeats.nanoTime();
    }

    public synchronized void spread(boolean on) {
        spreads = on;
        announce();
    }

    /** Starts to drain. The future has the groups that no other voter has taken over, and never fails. */
    public CompletableFuture<List<GroupId>> drain() {
        CompletableFuture<List<GroupId>> done = new CompletableFuture<>();
        synchronized (this) {
            if (closed) {
                return CompletableFuture.completedFuture(List.of());
            }
            draining = true;
            fewestLed = Integer.MAX_VALUE;
            moves.forgetDepartures();
            drains.add(done);
            announce();
        }
        wake();
        return done;
    }

    /** Ends the drain. */
    public void resume() {
        Runnable completion;
        synchronized (this) {
            draining = false;
            moves.forgetDepartures();
            announce();
            completion = endDrains();
        }
        completion.run();
    }

    public synchronized boolean isDraining() {
        return draining;
    }

    /** Completes the open drains, because this worker has stopped. */
    public void close() {
        Runnable completion;
        synchronized (this) {
            closed = true;
            completion = endDrains();
        }
        completion.run();
    }

    private void announce() {
        LeaderPolicy running = spreads ? LeaderPolicy.SPREADS : LeaderPolicy.PASSIVE;
        heartbeats.announce(draining ? LeaderPolicy.DRAINS : running);
    }

    /** Returns the completion of the open drains. Run it without the monitor, because it calls user code. */
    private Runnable endDrains() {
        List<CompletableFuture<List<GroupId>>> ended = List.copyOf(drains);
        drains.clear();
        List<GroupId> left = groups.led().stream()
                .map(GroupLeadership::group)
                .sorted(Comparator.comparingLong(GroupId::value))
                .toList();
        return () -> ended.forEach(done -> done.complete(left));
    }

    @Override
    public long runOnce(long nowNanos) {
        Runnable completion = () -> {};
        long nextNanos = nowNanos + timing.heartbeatIntervalNanos();
        synchronized (this) {
            moves.update(nowNanos);
            if (draining) {
                if ((!drains.isEmpty() || heartbeats.leaders() > 0) && transferAll(nowNanos) && !drains.isEmpty()) {
                    completion = endDrains();
                }
            } else {
                spreadIfDue(nowNanos);
                nextNanos = moves.isEmpty() ? nextRoundNanos : nextNanos;
            }
        }
        completion.run();
        return nextNanos;
    }

    /** The rounds of different hosts have random times, so that each usually sees the results of the others. */
    private void spreadIfDue(long nowNanos) {
        if (nowNanos - nextRoundNanos >= 0) {
            long meanNanos = timing.electionTimeoutMaxNanos();
            nextRoundNanos = nowNanos + meanNanos / 2 + random.nextLong(meanNanos);
            if (spreads) {
                spread.runRound(nowNanos);
            }
        }
    }

    /** Starts the transfers that are possible now. Returns whether further waiting is useless. */
    private boolean transferAll(long nowNanos) {
        List<GroupLeadership> led = groups.led();
        if (led.size() < fewestLed) {
            fewestLed = led.size();
            progressNanos = nowNanos;
        }
        for (GroupLeadership group : moves.failedLast(led, nowNanos)) {
            if (!moves.isFull() && !moves.isOpen(group) && !moves.pauses(group, true, nowNanos)) {
                moves.successorsOf(group).stream()
                        .min(byPreference(group))
                        .ifPresent(target -> moves.start(group, target, true, nowNanos));
            }
        }
        long patienceNanos = Math.min(MAX_PATIENCE_NANOS, 3 * timing.electionTimeoutMaxNanos());
        return (moves.isEmpty() && heartbeats.isPolicyKnown()) || nowNanos - progressNanos >= patienceNanos;
    }

    private Comparator<NodeId> byPreference(GroupLeadership group) {
        Membership members = group.membership();
        return Comparator.comparing((NodeId host) -> moves.hasFailed(group, host))
                .thenComparing(moves::isPaused)
                .thenComparingInt(host -> -members.infoOf(host).priority())
                .thenComparing(host -> !asksForLeaders(host))
                .thenComparingInt(moves::leadersOf);
    }

    private boolean asksForLeaders(NodeId host) {
        PeerHost peer = heartbeats.peer(host);
        return peer != null && peer.policy() == LeaderPolicy.SPREADS;
    }
}
