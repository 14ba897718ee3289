package io.jangada.node.thread;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Worker;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class ExecutorRunnerTest {
    private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
    private final Semaphore steps = new Semaphore(0);
    private final CompletableFuture<Throwable> error = new CompletableFuture<>();
    private Runnable signal = () -> {};
    private volatile long delayNanos = TimeUnit.HOURS.toNanos(1);

    private ExecutorRunner start(LongUnaryOperator step) {
        Worker worker = new Worker() {
            @Override
            public long runOnce(long nowNanos) {
                steps.release();
                return step.applyAsLong(nowNanos);
            }

            @Override
            public String roleName() {
                return "scripted";
            }

            @Override
            public void onWork(Runnable callback) {
                signal = callback;
            }
        };
        ExecutorRunner runner = new ExecutorRunner(worker, System::nanoTime, executor, error::complete);
        runner.start();
        return runner;
    }

    @AfterEach
    void stop() {
        executor.shutdownNow();
    }

    @Test
    void noSignalIsLost() throws InterruptedException {
        start(nowNanos -> Long.MAX_VALUE);
        for (int i = 0; i < 1_000; i++) {
            assertThat(steps.tryAcquire(60, TimeUnit.SECONDS)).isTrue();
            signal.run();
        }
    }

    @Test
    void anotherThreadTakesOverAfterTheEndOfTheExecutor() throws Exception {
        ExecutorRunner runner = start(nowNanos -> 7);
        steps.acquire();
        executor.shutdown();
        assertThat(executor.awaitTermination(60, TimeUnit.SECONDS)).isTrue();
        signal.run();
        assertThat(error.get(60, TimeUnit.SECONDS)).isInstanceOf(RejectedExecutionException.class);

        Semaphore signals = new Semaphore(0);
        assertThat(runner.takeOver(0, signals::release)).isEqualTo(7);
        signal.run();
        assertThat(signals.availablePermits()).isOne();
    }

    @Test
    void anEarlierDeadlineReplacesTheTimer() throws Exception {
        start(nowNanos -> nowNanos + delayNanos);
        executor.submit(() -> {}).get();
        delayNanos = 1_000_000;
        signal.run();
        assertThat(steps.tryAcquire(5, 60, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void theEndWaitsForTheCurrentStepAndNoOtherFollows() throws Exception {
        Semaphore proceed = new Semaphore(0);
        ExecutorRunner runner = start(nowNanos -> {
            proceed.acquireUninterruptibly();
            return nowNanos;
        });
        steps.acquire();
        runner.stop();
        boolean endedEarly = runner.awaitEnd(1_000_000);
        proceed.release(100);
        assertThat(endedEarly).isFalse();
        assertThat(runner.awaitEnd(TimeUnit.SECONDS.toNanos(60))).isTrue();
        executor.submit(signal).get();
        executor.submit(() -> {}).get();
        assertThat(steps.availablePermits()).isZero();
    }
}
