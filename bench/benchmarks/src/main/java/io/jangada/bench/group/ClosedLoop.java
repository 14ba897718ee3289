package io.jangada.bench.group;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A number of clients, each of which sends its next command when it has the result of the last one. */
final class ClosedLoop {
    private final Function<byte[], CompletableFuture<?>> target;
    private final byte[] command;
    private final Latencies latencies = new Latencies();
    private volatile long end;
    private final CountDownLatch running;

    private ClosedLoop(Function<byte[], CompletableFuture<?>> target, Load load) {
        this.target = target;
        this.command = Latencies.command(load.bytes());
        this.end = latencies.beginNanos() + TimeUnit.SECONDS.toNanos(load.seconds());
        this.running = new CountDownLatch(load.clients());
    }

    /** Executes the load. A failed command fails the whole load. */
    static Load.Result run(Function<byte[], CompletableFuture<?>> target, Load load) throws InterruptedException {
        return start(target, load).await();
    }

    /** Starts the load, which continues on the threads of the target. */
    static ClosedLoop start(Function<byte[], CompletableFuture<?>> target, Load load) {
        ClosedLoop loop = new ClosedLoop(target, load);
        for (int client = 0; client < load.clients(); client++) {
            loop.new Client().send(System.nanoTime());
        }
        return loop;
    }

    /** Ends the load early, and waits for the commands in progress. */
    Load.Result stop() throws InterruptedException {
        end = System.nanoTime();
        return await();
    }

    private Load.Result await() throws InterruptedException {
        running.await();
        return latencies.result();
    }

    /** Reads the clock once for each command, because the CPU time of the load counts for the library. */
    private final class Client implements BiConsumer<@Nullable Object, @Nullable Throwable> {
        private long start;

        void send(long now) {
            if (now >= end) {
                running.countDown();
                return;
            }
            start = now;
            target.apply(command).whenComplete(this);
        }

        @Override
        public void accept(@Nullable Object result, @Nullable Throwable problem) {
            long now = System.nanoTime();
            if (latencies.ended(now - start, problem)) {
                send(now);
            } else {
                running.countDown();
            }
        }
    }
}
