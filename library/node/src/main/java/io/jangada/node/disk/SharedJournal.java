package io.jangada.node.disk;

import io.jangada.api.spi.Clock;
import io.jangada.node.observe.RecentDelays;
import io.jangada.node.thread.Rounds;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link Journal}s of the groups that {@linkplain io.jangada.api.spi.Storage#sharesSync share a log}. Each
 * round lets all waiting journals write before the first one syncs, so one sync serves all of them.
 *
 * <p>Any sync proves the earlier records of all groups durable. So if the log becomes idle, only the group that has
 * written last needs a checkpoint at once.
 */
public final class SharedJournal extends Rounds {
    /** Later deadlines are rounded up to a multiple of this, so that the checkpoints of many groups share a sync. */
    private static final long GRID_NANOS = 200_000_000;

    /** The delay of the other checkpoints, which add only a commit index. The next write of a busy group has that. */
    static final long COMMIT_DELAY_NANOS = 400_000_000;

    private final RecentDelays syncs = new RecentDelays();
    private final Clock time;
    private final Executor exclusively;
    private final LongUnaryOperator reclaim;

    /** The group that has written last, and the time at which the log counts as idle. */
    private @Nullable Member lastWriter;

    private long idleAtNanos = Long.MAX_VALUE;

    /** See {@code SharedTransport.Parts} for the arguments. */
    public SharedJournal(Clock clock, Executor exclusively, LongUnaryOperator reclaim) {
        super("journal", clock);
        this.time = clock;
        this.exclusively = exclusively;
        this.reclaim = reclaim;
    }

    RecentDelays syncs() {
        return syncs;
    }

    @Override
    public long runOnce(long nowNanos) {
        long nextNanos = super.runOnce(nowNanos);
        Member last = lastWriter;
        if (last != null && nowNanos >= idleAtNanos) {
            lastWriter = null;
            idleAtNanos = Long.MAX_VALUE;
            ((Journal) last.worker()).checkpointNow();
            last.run();
        }
        return Math.min(Math.min(nextNanos, idleAtNanos), reclaim.applyAsLong(nowNanos));
    }

    @Override
    protected void runSteps(int size, long nowNanos) {
        exclusively.execute(() -> writeAndSync(size, nowNanos));
    }

    private void writeAndSync(int size, long nowNanos) {
        var round = new ArrayList<Member>(size + 1);
        try {
            // A member cannot become ready again before it leaves its step, so this loop ends.
            for (Member member = nextReady(); member != null; member = nextReady()) {
                if (member.enter()) {
                    round.add(member);
                    // If this fails, no member has left the queue without being in the list.
                    round.ensureCapacity(round.size() + 1);
                }
            }
            write(round, nowNanos);
        } catch (Throwable e) {
            // Without an iterator, because the heap may be full.
            for (int i = 0; i < round.size(); i++) {
                ((Journal) round.get(i).worker()).abort(e);
                round.get(i).leaveIfCurrent();
            }
            throw e;
        }
    }

    private void write(List<Member> round, long nowNanos) {
        boolean wrote = false;
        for (Member member : round) {
            if (((Journal) member.worker()).writeQueued(nowNanos)) {
                wrote = true;
                lastWriter = member;
            }
        }
        long startNanos = time.nanoTime();
        for (Member member : round) {
            long nanos = ((Journal) member.worker()).syncWritten(nowNanos, outbox);
            long gridNanos = nanos < nowNanos + GRID_NANOS ? Checkpoints.DELAY_NANOS / 2 : GRID_NANOS;
            member.leave(nanos == Long.MAX_VALUE ? nanos : nanos + Math.floorMod(-nanos, gridNanos));
        }
        if (wrote) {
            long endNanos = time.nanoTime();
            idleAtNanos = endNanos + Checkpoints.DELAY_NANOS;
            syncs.add(endNanos - startNanos, endNanos);
        }
    }
}
