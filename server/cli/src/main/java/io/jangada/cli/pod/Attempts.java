package io.jangada.cli.pod;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repeats a step that depends on other pods, which send no notifications. */
final class Attempts {
    private static final Logger LOG = LoggerFactory.getLogger(Attempts.class);
    private static final long PAUSE_MILLIS = 500;
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A step that is safe to repeat. */
    interface RepeatableStep {
        void run() throws IOException;
    }

    private Attempts() {}

    /** Runs the step until it succeeds or the time has passed, and logs why it fails. Returns whether it succeeded. */
    static boolean repeat(String goal, Duration limit, RepeatableStep step) {
        long start = System.nanoTime();
        long reported = start - REPORT_NANOS;
        while (true) {
            try {
                step.run();
                return true;
            } catch (IOException e) {
                long now = System.nanoTime();
                if (Duration.ofNanos(now - start).compareTo(limit) >= 0) {
                    LOG.warn("failed to {}: {}", goal, e.getMessage());
                    return false;
                }
                if (now - reported >= REPORT_NANOS) {
                    reported = now;
                    LOG.info("waiting to {}: {}", goal, e.getMessage());
                }
            }
            new CompletableFuture<Boolean>()
                    .completeOnTimeout(true, PAUSE_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        }
    }
}
