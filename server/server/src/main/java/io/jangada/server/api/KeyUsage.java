package io.jangada.server.api;

import io.jangada.api.spi.Clock;
import io.jangada.kv.StoreUsage;
import io.jangada.kv.UsageQuery;
import io.jangada.server.api.call.Backend;
import io.jangada.server.auth.Caller;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/** Measures the keys of this member by prefix. It needs no leader. Thread-safe. */
public final class KeyUsage {
    /** The time between two calls of {@link #sample}. */
    public static final Duration SAMPLE_PAUSE = Duration.ofSeconds(2);
    /** The samples of a minute. */
    private static final int MAX_SAMPLES = 31;

    private final Backend backend;
    private final Clock clock;
    private final Deque<Sample> samples = new ArrayDeque<>();
    private boolean catchingUp;

    /** The revision at a {@link Clock#nanoTime}. The store itself has no times. */
    private record Sample(long revision, long nanos) {}

    /**
     * The usage of the keys.
     *
     * @param window the time in which the writes were counted: a minute, less after a start or a compaction, and more
     *     after a time without a leader
     */
    public record Result(StoreUsage usage, Duration window) {}

    public KeyUsage(Backend backend) {
        this.backend = backend;
        this.clock = backend.requests().clock();
    }

    /** Records the revision if it is current. After an outdated one, older writes would count as recent. */
    public synchronized void sample() {
        if (!samples.isEmpty()) {
            if (backend.watch().leaderKnown()) {
                addSample();
            }
        } else if (!catchingUp) {
            // After a start, the member applies its own log again, and then the entries that it has missed.
            catchingUp = true;
            backend.node().readBarrier().whenComplete((index, failure) -> caughtUp(failure == null));
        }
    }

    private synchronized void caughtUp(boolean success) {
        catchingUp = false;
        if (success) {
            addSample();
        }
    }

    private void addSample() {
        samples.addLast(new Sample(backend.store().revision(), clock.nanoTime()));
        if (samples.size() > MAX_SAMPLES) {
            samples.removeFirst();
        }
    }

    /** Returns the oldest sample whose later events are all in the store. */
    private synchronized Sample oldestSample() {
        long compactRevision = backend.store().compactRevision();
        return samples.stream()
                .filter(sample -> sample.revision() >= compactRevision)
                .findFirst()
                .orElseGet(() -> new Sample(backend.store().revision(), clock.nanoTime()));
    }

    /**
     * Scans the index, which can take seconds. Fails unless the caller may read all keys with the prefix.
     *
     * @param deadlineNanos a {@link Clock#nanoTime}; shortly before it, the scan stops with an incomplete result
     */
    Result measure(Caller caller, UsageQuery query, long deadlineNanos) {
        long stopNanos = deadlineNanos - (deadlineNanos - clock.nanoTime()) / 5;
        if (backend.alarms().isCorrupt()) {
            throw new ServerException(ServerError.CORRUPT);
        }
        return backend.access().read(caller, query.range(), () -> scan(query, stopNanos));
    }

    private Result scan(UsageQuery query, long stopNanos) {
        Sample oldest = oldestSample();
        Duration window = Duration.ofNanos(clock.nanoTime() - oldest.nanos());
        return new Result(
                backend.store().usage(query, oldest.revision(), () -> clock.nanoTime() - stopNanos < 0), window);
    }
}
