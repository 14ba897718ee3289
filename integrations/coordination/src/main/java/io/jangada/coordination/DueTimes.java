package io.jangada.coordination;

import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a scheduled job while this instance leads.
 *
 * @param handled the time in milliseconds up to which all due times are claimed or skipped; 0 before the first start.
 *     It only grows, and an instance runs a due time only after it has moved this time past it
 */
record DueTimes(String name, SharedCounter handled, UnaryOperator<Instant> next, ScheduledJob job)
        implements Election.Work {
    private static final Logger LOG = LoggerFactory.getLogger(Coordination.class);

    /** The longest wait before the clock is read again, because it can be set forward. */
    private static final long LONGEST_WAIT_MILLIS = 10_000;

    @Override
    public void run(Election.Tenure tenure) throws InterruptedException {
        handled.compareAndSet(0, System.currentTimeMillis());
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
    private static long awaitClock(Instant due) throws InterruptedException {
        CountDownLatch never = new CountDownLatch(1);
        long dueMillis = due.plusNanos(999_999).toEpochMilli();
        long now = System.currentTimeMillis();
        while (now < dueMillis && !never.await(Math.min(dueMillis - now, LONGEST_WAIT_MILLIS), TimeUnit.MILLISECONDS)) {
            now = System.currentTimeMillis();
        }
        return now;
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
