package io.jangada.server.cluster;

import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repeats a check on the thread of a timer. */
public final class RegularCheck {
    private static final Logger LOG = LoggerFactory.getLogger(RegularCheck.class);

    private RegularCheck() {}

    /**
     * Runs the check now and after each pause, even if it throws an exception.
     *
     * @param purpose what the check does, for the log: {@code "compact old revisions"}
     */
    public static void begin(ScheduledExecutorService timer, Duration pause, String purpose, Runnable check) {
        Runnable guarded = () -> {
            try {
                check.run();
            } catch (RuntimeException e) {
                // It would stop the timer.
                LOG.error("cannot {}; trying again in {} ms", purpose, pause.toMillis(), e);
            }
        };
        timer.scheduleWithFixedDelay(guarded, 0, pause.toNanos(), TimeUnit.NANOSECONDS);
    }
}
