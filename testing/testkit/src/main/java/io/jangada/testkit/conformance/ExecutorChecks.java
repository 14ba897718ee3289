package io.jangada.testkit.conformance;

import static io.jangada.testkit.conformance.Expectations.require;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;

/** The rules for the executor that runs the workers of a node. */
record ExecutorChecks(Executor executor) {
    /** The number of workers of a node. Each has at most one task that waits. */
    private static final int WORKERS = 5;

    List<ConformanceCheck> all() {
        return List.of(
                new ConformanceCheck(
                        "a task never runs inside execute",
                        scope -> submit(() -> true).get()),
                new ConformanceCheck("five tasks can block at the same time", scope -> blocking()),
                new ConformanceCheck("running tasks can submit further tasks", scope -> nested()),
                new ConformanceCheck("each task runs exactly once", scope -> exactlyOnce()));
    }

    private <T> Future<T> submit(Callable<T> work) {
        Thread caller = Thread.currentThread();
        AtomicBoolean returned = new AtomicBoolean();
        FutureTask<T> task = new FutureTask<>(() -> {
            require(returned.get() || !Thread.currentThread().equals(caller), "execute has run the task itself");
            return work.call();
        });
        executor.execute(task);
        returned.set(true);
        return task;
    }

    /** Runs the work in five tasks, none of which starts it or ends before all are running. */
    private <T> List<T> inAllWorkers(Callable<T> work) throws Exception {
        CountDownLatch started = new CountDownLatch(WORKERS);
        CountDownLatch finished = new CountDownLatch(WORKERS);
        List<Future<T>> tasks = new ArrayList<>();
        try {
            for (int i = 0; i < WORKERS; i++) {
                tasks.add(submit(() -> {
                    started.countDown();
                    started.await();
                    try {
                        return work.call();
                    } finally {
                        finished.countDown();
                        finished.await();
                    }
                }));
            }
            List<T> results = new ArrayList<>();
            for (Future<T> task : tasks) {
                results.add(task.get());
            }
            return results;
        } finally {
            tasks.forEach(task -> task.cancel(true));
        }
    }

    private void blocking() throws Exception {
        inAllWorkers(() -> true);
    }

    private void nested() throws Exception {
        for (Future<Boolean> next : inAllWorkers(() -> submit(() -> true))) {
            next.get();
        }
    }

    private void exactlyOnce() throws InterruptedException {
        AtomicBoolean repeated = new AtomicBoolean();
        for (int round = 0; round < 200; round++) {
            CountDownLatch done = new CountDownLatch(WORKERS);
            for (int i = 0; i < WORKERS; i++) {
                AtomicBoolean ran = new AtomicBoolean();
                executor.execute(() -> {
                    if (ran.getAndSet(true)) {
                        repeated.set(true);
                    }
                    done.countDown();
                });
            }
            done.await();
        }
        require(!repeated.get(), "a task has run twice");
    }
}
