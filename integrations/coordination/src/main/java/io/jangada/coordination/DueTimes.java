package io.jangada.coordination;

import io.jangada.api.error.RaftException;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a scheduled job while this instance leads.
 *
 * @param handled the time in milliseconds up to which all due times are claimed or skipped; 0 before the first start.
 *     It only grows, and an instance runs a due time only after it has moved this time past it
 * @param groupMillis asks the group for its time
 */
record DueTimes(
        String name, SharedCounter handled, LongSupplier groupMillis, UnaryOperator<Instant> next, ScheduledJob job)
        implements Election.Work {
    private static final Logger LOG = LoggerFactory.getLogger(Coordination.class);

    /** The longest wait before the clock is read again, because it can be set forward. */
    private static final long LONGEST_WAIT_MILLIS = 10_000;

    private static final long RETRY_MILLIS = 100;
    private static final long UNKNOWN = -1;

    @Override
    public void run(Election.Tenure tenure) throws InterruptedException {
        handled.compareAndSet(0, groupMillis.getAsLong());
        while (!tenure.isOver()) {
            long previous = handled.get();
            Instant due = next.apply(Instant.ofEpochMilli(previous));
            if (due == null) {
                LOG.info("The job {} has no further due time", name);
                return;
            } else if (due.toEpochMilli() <= previous) {
                throw new IllegalStateException("The schedule " + name + " returns " + due + " as the next time after "
                        + Instant.ofEpochMilli(previous) + ". Return a time that is at least a millisecond later");
            }
            long now = awaitClock(due);
            tenure.finishBeforeClose(() -> {
                if (handled.compareAndSet(previous, now)) {
                    runOnce(due, tenure);
                }
            });
        }
    }

    /** Returns the time in milliseconds when it is not before the due time. */
    private long awaitClock(Instant due) throws InterruptedException {
        CountDownLatch never = new CountDownLatch(1);
        long dueMillis = due.plusNanos(999_999).toEpochMilli();
        long now = askTime();
        while (now < dueMillis && !never.await(waitMillis(dueMillis, now), TimeUnit.MILLISECONDS)) {
            now = askTime();
        }
        return now;
    }

    private static long waitMillis(long dueMillis, long nowMillis) {
        return nowMillis == UNKNOWN ? RETRY_MILLIS : Math.min(dueMillis - nowMillis, LONGEST_WAIT_MILLIS);
    }

    /** The lease can outlast an outage, so a failed request must not end the job. */
    private long askTime() {
        try {
            return groupMillis.getAsLong();
        } catch (RaftException e) {
            return UNKNOWN;
        }
    }

    private void runOnce(Instant due, Election.Tenure tenure) {
        try {
            job.run(due, tenure.token());
        } catch (Throwable e) {
            if (!(e instanceof InterruptedException && tenure.isOver())) {
                LOG.error("The job {} has failed for the due time {}, and runs again at the next one", name, due, e);
            }
        }
    }
}
