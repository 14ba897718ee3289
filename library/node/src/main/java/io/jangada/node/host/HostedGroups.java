package io.jangada.node.host;

import io.jangada.api.GroupId;
import io.jangada.api.spi.Clock;
import io.jangada.core.message.GroupRow;
import io.jangada.core.model.NodeId;
import io.jangada.node.compare.ComparisonBudget;
import io.jangada.node.disk.SharedJournal;
import io.jangada.node.memory.HostMemory;
import io.jangada.node.thread.SignalledWorker;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The running groups of a host. As a worker, it does their periodic checks in one pass each second, so that an idle
 * group needs no timer. Thread-safe.
 */
public final class HostedGroups extends SignalledWorker {
    private static final Logger LOG = LoggerFactory.getLogger(HostedGroups.class);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Map<GroupId, HostedLoop> loops = new ConcurrentHashMap<>();
    private final AtomicBoolean changed = new AtomicBoolean();
    private final AtomicBoolean spaceLow = new AtomicBoolean();
    private final ComparisonBudget budget = new ComparisonBudget();
    private final HostMemory memory = new HostMemory();
    private final SharedJournal journal;
    private final LoopLag loopLag;
    private long nextNanos;
    private volatile boolean reportedFit;
    private boolean wasReady;
    private long passes;

    public HostedGroups(Clock clock) {
        super("groups");
        journal = new SharedJournal(clock);
        nextNanos = clock.nanoTime();
        loopLag = new LoopLag(nextNanos);
    }

    ComparisonBudget budget() {
        return budget;
    }

    public HostMemory memory() {
        return memory;
    }

    /** Returns the number of groups that run no timers. */
    public int idleGroups() {
        return (int) loops.values().stream().filter(HostedLoop::isIdle).count();
    }

    /** Returns the journal of the groups that share a log. */
    public SharedJournal journal() {
        return journal;
    }

    void add(GroupId group, HostedLoop loop) {
        loops.put(group, loop);
    }

    /** See {@link io.jangada.node.SharedTransport#shrinkLog}. */
    public void shrinkLog(GroupId group) {
        Optional.ofNullable(loops.get(group)).ifPresent(HostedLoop::shrinkLog);
    }

    void remove(GroupId group) {
        loops.remove(group);
        rowChanged();
    }

    void wake(GroupId group) {
        HostedLoop loop = loops.get(group);
        if (loop != null) {
            loop.wake();
        }
    }

    /** Returns whether a group runs here, and does not have this host as a member. */
    boolean runsWithout(GroupId group, NodeId host) {
        HostedLoop loop = loops.get(group);
        return loop != null && !loop.leadership().membership().isMember(host);
    }

    void wakeLeaders() {
        led().forEach(GroupLeadership::wake);
    }

    /** Returns the groups that this host leads, in an order that depends only on their ids. */
    List<GroupLeadership> led() {
        return loops.values().stream()
                .map(HostedLoop::leadership)
                .filter(GroupLeadership::leads)
                .toList();
    }

    /** Returns whether all running groups are fit to lead. {@link #takeChange} reports when the result is outdated. */
    boolean reportFitness() {
        boolean fit = !loopLag.isTooSlowToLead() && loops.values().stream().noneMatch(HostedLoop::isUnfitToLead);
        reportedFit = fit;
        return fit;
    }

    void rowChanged() {
        changed.set(true);
    }

    /** Returns whether {@link #table} has changed since the previous call. */
    boolean takeChange() {
        return changed.getAndSet(false);
    }

    Map<Long, GroupRow> table() {
        Map<Long, GroupRow> table = new HashMap<>(loops.size() * 4 / 3 + 1);
        loops.forEach((group, loop) -> {
            GroupRow row = loop.row();
            if (row != null) {
                table.put(group.value(), row);
            }
        });
        return table;
    }

    /** Makes all groups measure their free space, because one of them has too little. */
    void spaceIsLow() {
        spaceLow.set(true);
    }

    /** Returns the lag of the threads of the event loops. This worker runs on them. */
    LoopLag loopLag() {
        return loopLag;
    }

    @Override
    public long runOnce(long nowNanos) {
        long probeNanos = loopLag.probe(nowNanos);
        if (nowNanos - nextNanos >= 0) {
            nextNanos = nowNanos + INTERVAL_NANOS;
            boolean all = spaceLow.getAndSet(false);
            // The groups usually share a disk, so they take turns to measure it.
            long turn = passes++ % Math.max(1, loops.size());
            boolean fit = !loopLag.isTooSlowToLead();
            boolean ready = !loops.isEmpty();
            for (HostedLoop loop : loops.values()) {
                loop.check(nowNanos);
                ready &= loop.isReady();
                fit &= !loop.isUnfitToLead();
                if (all || turn-- == 0) {
                    loop.measureSpace();
                }
            }
            if (ready && !wasReady) {
                LOG.info("this host is ready in all its {} running groups", loops.size());
            }
            wasReady = ready;
            if (fit != reportedFit) {
                rowChanged();
            }
        }
        return Math.min(nextNanos, probeNanos);
    }
}
