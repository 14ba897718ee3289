package io.jangada.backup.write;

import io.jangada.api.spi.Clock;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The time of the majority of the voters, without waiting. Between two updates and without a quorum, it continues on
 * the monotonic clock. Before the first update, it is the clock of this machine. Thread-safe.
 */
final class MajorityClock implements Clock {
    /** A larger difference between two readings comes from a pause of the thread, or from a jump. */
    private static final long PRECISION_MILLIS = 250;

    /** The time of the majority minus the wall clock, and minus the monotonic clock. */
    private record Offsets(long wallMillis, long monotonicMillis) {}

    private final Clock own;
    private volatile @Nullable Offsets offsets;

    MajorityClock(Clock own) {
        this.own = own;
    }

    /** Reads the time from the node. Call this several times in a second. */
    void update(ArchivingMember member) {
        long monotonic = own.nanoTime() / 1_000_000;
        long before = own.epochMillis();
        CompletableFuture<Instant> time = member.groupTime();
        long after = own.epochMillis();
        if (!time.isDone()) {
            // The age of a later result is unknown, but the node then has the next one at once.
            time.thenRun(() -> update(member));
        } else if (!time.isCompletedExceptionally() && Math.abs(after - before) < PRECISION_MILLIS) {
            long millis = time.join().toEpochMilli();
            if (own.nanoTime() / 1_000_000 - monotonic < PRECISION_MILLIS) {
                offsets = new Offsets(before <= millis && millis <= after ? 0 : millis - after, millis - monotonic);
            }
        }
    }

    /** Returns whether the majority has answered since the start of this process. */
    boolean isKnown() {
        return offsets != null;
    }

    @Override
    public long nanoTime() {
        return own.nanoTime();
    }

    @Override
    public long epochMillis() {
        Offsets known = offsets;
        if (known == null) {
            return own.epochMillis();
        }
        // A right wall clock gives exactly the times that other programs on this machine see.
        long corrected = own.epochMillis() + known.wallMillis;
        long continued = own.nanoTime() / 1_000_000 + known.monotonicMillis;
        return Math.abs(corrected - continued) <= 2 * PRECISION_MILLIS ? corrected : continued;
    }
}
