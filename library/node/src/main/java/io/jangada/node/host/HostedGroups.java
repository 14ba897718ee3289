package io.jangada.node.host;

import static java.util.Objects.requireNonNull;

import io.jangada.api.GroupId;
import io.jangada.api.spi.Clock;
import io.jangada.core.message.CommitNotice;
import io.jangada.core.message.GroupRow;
import io.jangada.core.model.NodeId;
import io.jangada.node.SharedTransport;
import io.jangada.node.compare.ComparisonBudget;
import io.jangada.node.disk.SharedJournal;
import io.jangada.node.memory.HostMemory;
import io.jangada.node.thread.Mailbox;
import io.jangada.node.thread.SignalledWorker;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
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
    private final Mailbox<GroupId> changed = new Mailbox<>();
    private final Set<GroupId> unfit = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean spaceLow = new AtomicBoolean();
    private final ComparisonBudget budget = new ComparisonBudget();
    private final HostMemory memory;
    private final SharedJournal journal;
    private final LoopLag loopLag;
    private long nextNanos;
    private volatile boolean reportedFit;
    private boolean wasReady;
    private long passes;

    public HostedGroups(SharedTransport.Parts parts, Clock clock) {
        super("groups");
        memory = new HostMemory(parts.memoryBytes(), parts.queueBytes(), parts.queuedBytes());
        journal = new SharedJournal(clock, parts.exclusively(), parts.reclaim());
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
        rowChanged(group);
    }

    void wake(GroupId group) {
        HostedLoop loop = loops.get(group);
        if (loop != null) {
            loop.wake();
        }
    }

    void deliver(GroupId group, CommitNotice notice) {
        HostedLoop loop = loops.get(group);
        if (loop != null) {
            loop.receive(notice);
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

    /**
     * Returns whether all running groups are fit to lead. {@link #takeChanges} reports when the result is outdated.
     *
     * @param changedGroups the groups that may have become unfit since the latest pass
     */
    boolean reportFitness(Set<Long> changedGroups) {
        changedGroups.forEach(group -> checkFitness(new GroupId(group), loops.get(new GroupId(group))));
        boolean fit = isFit();
        reportedFit = fit;
        return fit;
    }

    private boolean isFit() {
        return unfit.isEmpty() && !loopLag.isTooSlowToLead();
    }

    private void checkFitness(GroupId group, @Nullable HostedLoop loop) {
        if (loop != null && loop.isUnfitToLead()) {
            unfit.add(group);
        } else if (!unfit.isEmpty()) {
            unfit.remove(group);
        }
    }

    /** Records a change of the row of a group, or of the host itself. */
    void rowChanged(GroupId group) {
        changed.add(group);
    }

    /**
     * Adds the groups whose rows have changed since the previous call. Returns whether the set has any. Only for one
     * thread.
     */
    boolean takeChanges(Set<Long> groups) {
        while (!changed.isEmpty()) {
            groups.add(requireNonNull(changed.peek()).value());
            changed.poll();
        }
        return !groups.isEmpty();
    }

    @Nullable
    GroupRow rowOf(GroupId group) {
        HostedLoop loop = loops.get(group);
        return loop == null ? null : loop.row();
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
            boolean ready = !loops.isEmpty();
            for (HostedLoop loop : loops.values()) {
                loop.check(nowNanos);
                ready &= loop.isReady();
                checkFitness(loop.leadership().group(), loop);
                if (all || turn-- == 0) {
                    loop.measureSpace();
                }
            }
            if (ready && !wasReady) {
                LOG.info("this host is ready in all its {} running groups", loops.size());
            }
            wasReady = ready;
            unfit.removeIf(group -> !loops.containsKey(group));
            if (isFit() != reportedFit) {
                rowChanged(HostHeartbeats.GROUP);
            }
        }
        return Math.min(nextNanos, probeNanos);
    }
}
