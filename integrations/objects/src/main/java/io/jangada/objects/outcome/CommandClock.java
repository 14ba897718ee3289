package io.jangada.objects.outcome;

import io.jangada.session.SessionClock;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The time of the group as a leader has last read it, and the time that its commands get. */
final class CommandClock {
    /**
     * If the time of the group is earlier than that of the last command by at most this much, commands keep the later
     * time. If the difference is larger, they get the time of the group.
     */
    private static final long MAX_SKEW_MILLIS = 60_000;

    private static final long RETRY_NANOS = 200_000_000;

    /** The time of the group at the latest reading. */
    long groupMillis;

    /** The time of the next command. */
    long commandMillis;

    private final Supplier<CompletableFuture<Instant>> groupTime;
    private final SessionClock local;
    private long readNanos;

    /** The request for the time of the group while the runner waits for it. */
    private @Nullable CompletableFuture<Instant> waiting;

    CommandClock(Supplier<CompletableFuture<Instant>> groupTime, SessionClock local) {
        this.groupTime = groupTime;
        this.local = local;
    }

    /**
     * Reads the time of the group. If that is unknown, it returns false, and runs the task at the end of the request.
     *
     * @param headMillis the time of the last outcome
     */
    boolean read(long headMillis, long nowNanos, Runnable retry) {
        if (waiting != null && !waiting.isDone()) {
            return false;
        }
        CompletableFuture<Instant> request = groupTime.get();
        if (!request.isDone() || request.isCompletedExceptionally()) {
            waiting = request;
            request.whenComplete((time, failure) -> local.after(failure == null ? 0 : RETRY_NANOS, retry));
            return false;
        }
        groupMillis = request.join().toEpochMilli();
        readNanos = nowNanos;
        long latestMillis = Math.max(commandMillis, headMillis);
        commandMillis =
                latestMillis - groupMillis > MAX_SKEW_MILLIS ? groupMillis : Math.max(groupMillis, latestMillis);
        return true;
    }

    /** Returns the latest reading plus the time since then. */
    long nowMillis() {
        return groupMillis + TimeUnit.NANOSECONDS.toMillis(local.nanoTime() - readNanos);
    }
}
