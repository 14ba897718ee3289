package io.jangada.node.thread;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.node.Worker;
import io.jangada.node.WorkerPool;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A pool gives each worker the same guarantees as a thread of its own: one step at a time, no lost signals, exact
 * deadlines, and a clean end.
 */
@Timeout(120)
class SharedThreadsTest {
    private static final long MILLISECOND = 1_000_000;

    private final SharedThreads pool = SharedThreads.start("test", 2, 1, 1);

    @AfterEach
    void close() {
        pool.close();
    }

    private abstract static class Scripted implements Worker {
        volatile Runnable signal = () -> {};

        @Override
        public String roleName() {
            return "scripted";
        }

        @Override
        public void onWork(Runnable callback) {
            signal = callback;
        }
    }

    private WorkerRunner runner(Worker worker) {
        return pool.runnerFor(worker, SharedThreads.Kind.LOOP, System::nanoTime);
    }

    private static void end(WorkerRunner runner) {
        runner.stop();
        assertThat(runner.awaitEnd(60_000 * MILLISECOND)).isTrue();
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(60, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    @Test
    void concurrentSignalsCauseNoOverlapAndLoseNoWork() throws InterruptedException {
        AtomicInteger work = new AtomicInteger();
        AtomicInteger done = new AtomicInteger();
        AtomicInteger inside = new AtomicInteger();
        AtomicInteger overlaps = new AtomicInteger();
        CountDownLatch all = new CountDownLatch(1);
        Scripted worker = new Scripted() {
            @Override
            public long runOnce(long nowNanos) {
                if (inside.incrementAndGet() > 1) {
                    overlaps.incrementAndGet();
                }
                int taken = work.getAndSet(0);
                if (done.addAndGet(taken) == 40_000) {
                    all.countDown();
                }
                inside.decrementAndGet();
                return Long.MAX_VALUE;
            }
        };
        WorkerRunner runner = runner(worker);
        runner.start();
        Thread[] signallers = new Thread[4];
        for (int i = 0; i < signallers.length; i++) {
            signallers[i] = new Thread(
                    () -> {
                        for (int n = 0; n < 10_000; n++) {
                            work.incrementAndGet();
                            worker.signal.run();
                        }
                    },
                    "signaller-" + i);
            signallers[i].start();
        }
        for (Thread signaller : signallers) {
            signaller.join();
        }
        await(all);
        assertThat(overlaps).hasValue(0);
        end(runner);
    }

    @Test
    void aDeadlineIsKeptAndAnEarlierOneReplacesIt() {
        CountDownLatch first = new CountDownLatch(1);
        CountDownLatch steps = new CountDownLatch(3);
        long began = System.nanoTime();
        Scripted worker = new Scripted() {
            @Override
            public long runOnce(long nowNanos) {
                steps.countDown();
                first.countDown();
                // The first step asks for a pause of an hour, and the step after the signal for a short one.
                return steps.getCount() == 2 ? nowNanos + 3_600_000 * MILLISECOND : nowNanos + 5 * MILLISECOND;
            }
        };
        WorkerRunner runner = runner(worker);
        runner.start();
        await(first);
        worker.signal.run();
        await(steps);
        assertThat(System.nanoTime() - began).isGreaterThanOrEqualTo(5 * MILLISECOND);
        end(runner);
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARED_LOG", "DISK"})
    void aBlockedCustomLogDoesNotBlockOtherLogs(SharedThreads.Kind kind) {
        CountDownLatch blocks = new CountDownLatch(1);
        CountDownLatch otherRan = new CountDownLatch(1);
        WorkerRunner blocked = start(SharedThreads.Kind.DISK, () -> {
            blocks.countDown();
            await(otherRan);
        });
        await(blocks);

        WorkerRunner other = start(kind, otherRan::countDown);

        await(otherRan);
        end(blocked);
        end(other);
    }

    @ParameterizedTest
    @EnumSource(names = {"LOOP", "USER"})
    void aStepThatBlocksInARoundDoesNotBlockTheOtherGroups(SharedThreads.Kind kind) {
        CountDownLatch blocks = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        Scripted blocked = workerOf(() -> {
            blocks.countDown();
            await(release);
        });
        CountDownLatch otherRan = new CountDownLatch(1);
        WorkerRunner first = startInRounds(kind, blocked);
        await(blocks);
        WorkerRunner other = startInRounds(kind, workerOf(otherRan::countDown));
        await(otherRan);
        release.countDown();
        end(first);
        end(other);
    }

    /** The clock stands still, so the first step is short, and the second one runs in a round. */
    private WorkerRunner startInRounds(SharedThreads.Kind kind, Worker second) {
        AtomicInteger steps = new AtomicInteger();
        Scripted worker = workerOf(() -> {
            if (steps.incrementAndGet() == 2) {
                second.runOnce(0);
            }
        });
        WorkerRunner runner = pool.runnerFor(worker, kind, () -> 0);
        runner.start();
        while (steps.get() == 0) {
            Thread.onSpinWait();
        }
        worker.signal.run();
        return runner;
    }

    private WorkerRunner start(SharedThreads.Kind kind, Runnable step) {
        WorkerRunner runner = pool.runnerFor(workerOf(step), kind, System::nanoTime);
        runner.start();
        return runner;
    }

    private static Scripted workerOf(Runnable step) {
        return new Scripted() {
            @Override
            public long runOnce(long nowNanos) {
                step.run();
                return Long.MAX_VALUE;
            }
        };
    }

    @Test
    void aStateMachineLeavesTheThreadsOfQuickOnesWhileItIsSlow() throws InterruptedException {
        AtomicLong clock = new AtomicLong();
        Queue<Long> stepMillis = new ConcurrentLinkedQueue<>(List.of(1L, 30L, 1L, 1L, 1L));
        BlockingQueue<Boolean> quickThreads = new LinkedBlockingQueue<>();
        Scripted worker = workerOf(() -> {
            clock.addAndGet(stepMillis.remove() * MILLISECOND);
            quickThreads.add(Thread.currentThread().getName().contains("quick"));
        });
        WorkerRunner runner = pool.runnerFor(worker, SharedThreads.Kind.USER, clock::get);
        runner.start();

        List<Boolean> seen = new ArrayList<>(List.of(quickThreads.take()));
        while (!stepMillis.isEmpty()) {
            worker.signal.run();
            seen.add(quickThreads.take());
        }

        assertThat(seen).containsExactly(true, true, false, false, true);
        end(runner);
    }

    @Test
    void stopWaitsForTheCurrentStepAndBeginsNoOther() {
        CountDownLatch inStep = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        AtomicInteger steps = new AtomicInteger();
        Scripted worker = new Scripted() {
            @Override
            public long runOnce(long nowNanos) {
                steps.incrementAndGet();
                inStep.countDown();
                await(release);
                return nowNanos;
            }
        };
        WorkerRunner runner = runner(worker);
        runner.start();
        await(inStep);
        worker.signal.run();
        runner.stop();
        assertThat(runner.awaitEnd(MILLISECOND)).isFalse();
        assertThat(runner.isCurrent()).isFalse();
        release.countDown();
        end(runner);
        worker.signal.run();
        assertThat(steps).hasValue(1);
    }

    @Test
    void aBlockedWorkerDoesNotBlockOtherKinds() {
        CountDownLatch release = new CountDownLatch(1);
        CountDownLatch ran = new CountDownLatch(1);
        Scripted blocked = new Scripted() {
            @Override
            public long runOnce(long nowNanos) {
                await(release);
                return Long.MAX_VALUE;
            }
        };
        Scripted prompt = new Scripted() {
            @Override
            public long runOnce(long nowNanos) {
                ran.countDown();
                return Long.MAX_VALUE;
            }
        };
        WorkerRunner slow = pool.runnerFor(blocked, SharedThreads.Kind.SNAPSHOT, System::nanoTime);
        WorkerRunner disk = pool.runnerFor(prompt, SharedThreads.Kind.DISK, System::nanoTime);
        slow.start();
        disk.start();
        await(ran);
        release.countDown();
        slow.stop();
        disk.stop();
    }

    @Test
    void aPoolNeedsThreadsOfEachKind() {
        assertThatThrownBy(() -> new WorkerPool.Sizes(1, 0, 1)).hasMessageContaining("at least one");
    }
}
