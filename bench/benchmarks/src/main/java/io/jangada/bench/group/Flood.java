package io.jangada.bench.group;

import io.jangada.api.error.OverloadedException;
import io.jangada.bench.measure.Load;
import io.jangada.cli.load.Latencies;
import io.jangada.cli.load.OpenLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Offers commands at a constant rate without a limit for those in progress, and counts their outcomes.
 *
 * <p>Unlike {@link OpenLoop}, it ends on time even if its thread cannot reach the rate. The latency begins with the
 * call.
 */
public final class Flood {
    private static final long PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(500);
    private static final long LIMIT_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int CALLS_PER_CLOCK_READ = 64;

    private final Latencies latencies = new Latencies();
    private final LongAdder served = new LongAdder();
    private final LongAdder rejected = new LongAdder();
    private final LongAdder failed = new LongAdder();

    private Flood() {}

    public static Outcome run(Function<byte[], CompletableFuture<?>> target, Load load) {
        return new Flood().offer(target, load);
    }

    private Outcome offer(Function<byte[], CompletableFuture<?>> target, Load load) {
        byte[] command = Load.randomBytes(load.bytes());
        long begin = System.nanoTime();
        long end = begin + TimeUnit.SECONDS.toNanos(load.seconds());
        long sent = 0;
        for (long now = begin; now < end; now = System.nanoTime()) {
            long due = 1 + (long) ((now - begin) / 1e9 * load.perSecond());
            BiFunction<@Nullable Object, @Nullable Throwable, Boolean> count = counter(now);
            for (int call = 0; call < CALLS_PER_CLOCK_READ && sent < due; call++, sent++) {
                // whenComplete would create another exception for each rejection.
                target.apply(command).handle(count);
            }
            if (sent == due) {
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
        while (served.sum() + rejected.sum() + failed.sum() < sent) {
            if (System.nanoTime() - end > LIMIT_NANOS) {
                throw new IllegalStateException("some commands have no outcome a minute after the load");
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        return new Outcome(rejected.sum(), failed.sum(), Load.Result.of(latencies.summary()));
    }

    private BiFunction<@Nullable Object, @Nullable Throwable, Boolean> counter(long start) {
        return (result, problem) -> {
            if (problem == null) {
                latencies.ended(System.nanoTime() - start, null);
                served.increment();
            } else {
                (problem instanceof OverloadedException ? rejected : failed).increment();
            }
            return true;
        };
    }

    /**
     * The outcomes of all commands.
     *
     * @param rejected the commands that ended with an {@link OverloadedException}
     * @param failed the commands that ended with another error
     */
    public record Outcome(long rejected, long failed, Load.Result served) {

        /** Reads what {@link #toString} has written. */
        public static Outcome of(String text) {
            String[] parts = text.split(" ", 3);
            return new Outcome(Long.parseLong(parts[0]), Long.parseLong(parts[1]), Load.Result.of(parts[2]));
        }

        public long offered() {
            return rejected + failed + served.operations();
        }

        @Override
        public String toString() {
            return rejected + " " + failed + " " + served;
        }
    }
}
