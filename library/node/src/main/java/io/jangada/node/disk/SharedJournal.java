package io.jangada.node.disk;

import io.jangada.api.spi.Clock;
import io.jangada.node.observe.RecentDelays;
import io.jangada.node.thread.Rounds;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.function.LongUnaryOperator;

/**
 * Runs the {@link Journal}s of the groups that {@linkplain io.jangada.api.spi.Storage#sharesSync share a log}. Each
 * round lets all waiting journals write before the first one syncs, so one sync serves all of them.
 */
public final class SharedJournal extends Rounds {
    /** Deadlines are rounded up to a multiple of this, so that the checkpoints of many groups share a sync. */
    private static final long GRID_NANOS = Checkpoints.DELAY_NANOS / 2;

    /**
     * The longest further delay of a checkpoint while other groups write. Their syncs prove the records of all groups
     * durable, so the checkpoint adds only the commit index.
     */
    private static final long BUSY_DELAY_NANOS = 400_000_000;

    private final RecentDelays syncs = new RecentDelays();
    private final Clock time;

    private volatile LongUnaryOperator reclaim = nowNanos -> Long.MAX_VALUE;
    private volatile Executor exclusively = Runnable::run;

    /** The time at which the log counts as idle, unless another batch is written. */
    private OptionalLong idleAtNanos = OptionalLong.empty();

    public SharedJournal(Clock clock) {
        super("journal", clock);
        this.time = clock;
    }

    RecentDelays syncs() {
        return syncs;
    }

    /** Sets the work that ends each round. It gets the time, and returns a deadline as {@link #runOnce} does. */
    public void reclaimWith(LongUnaryOperator work) {
        reclaim = work;
        wake();
    }

    /** Sets the executor for the writes and syncs of each round. It must run them on the calling thread. */
    public void writeWith(Executor executor) {
        exclusively = executor;
    }

    @Override
    public long runOnce(long nowNanos) {
        return Math.min(super.runOnce(nowNanos), reclaim.applyAsLong(nowNanos));
    }

    @Override
    protected void runSteps(int size, long nowNanos) {
        exclusively.execute(() -> writeAndSync(size, nowNanos));
    }

    private void writeAndSync(int size, long nowNanos) {
        List<Member> round = new ArrayList<>(size);
        // A member cannot become ready again before it leaves its step, so this loop ends.
        for (Member member = nextReady(); member != null; member = nextReady()) {
            if (member.enter()) {
                round.add(member);
            }
        }
        boolean wrote = false;
        for (Member member : round) {
            wrote |= ((Journal) member.worker()).writeQueued(nowNanos);
        }
        long startNanos = time.nanoTime();
        for (Member member : round) {
            long nanos = ((Journal) member.worker()).syncWritten(nowNanos, outbox);
            member.leave(nanos == Long.MAX_VALUE ? nanos : nanos + Math.floorMod(-nanos, GRID_NANOS));
        }
        if (wrote) {
            idleAtNanos = OptionalLong.of(nowNanos + Checkpoints.DELAY_NANOS);
            long endNanos = time.nanoTime();
            syncs.add(endNanos - startNanos, endNanos);
        }
    }

    @Override
    protected long dueNanos(long alarmNanos) {
        long untilIdleNanos = idleAtNanos.orElse(alarmNanos) - alarmNanos;
        return alarmNanos + Math.max(0, Math.min(untilIdleNanos, BUSY_DELAY_NANOS));
    }
}
