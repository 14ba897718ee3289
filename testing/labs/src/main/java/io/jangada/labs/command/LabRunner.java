package io.jangada.labs.command;

import io.jangada.labs.LabRun;
import io.jangada.labs.Scenario;
import io.jangada.labs.trace.LabTrace;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;

/** Executes the runs of a plan, concurrently if the plan allows it, and returns them in the order of the plan. */
final class LabRunner implements AutoCloseable {
    /** Limits the memory for results that are not yet requested. */
    private static final int MAX_SUBMITTED = 500;

    private static final long PROGRESS_INTERVAL_MILLIS = 200;

    private record Job(Scenario scenario, long seed) {}

    private final LabPlan plan;
    private final Iterator<Job> jobs;
    private final Deque<Future<LabRun>> submitted = new ArrayDeque<>();
    private final ExecutorService threads;

    LabRunner(LabPlan plan) {
        this.plan = plan;
        this.jobs = plan.scenarios().stream()
                .flatMap(scenario ->
                        LongStream.range(0, plan.times()).mapToObj(i -> new Job(scenario, plan.seed() + i)))
                .iterator();
        this.threads = Executors.newFixedThreadPool(plan.parallel(), body -> {
            Thread thread = new Thread(body, "lab");
            thread.setDaemon(true);
            return thread;
        });
    }

    /** Waits for the next run and returns it. Calls {@code progress} at the start and then five times a second. */
    LabRun next(Runnable progress) throws InterruptedException {
        while (submitted.size() < MAX_SUBMITTED && jobs.hasNext()) {
            Job job = jobs.next();
            submitted.add(threads.submit(() -> LabRun.of(job.scenario(), plan.mode(), job.seed(), LabTrace.NONE)));
        }
        Future<LabRun> next = submitted.remove();
        try {
            while (true) {
                progress.run();
                try {
                    return next.get(PROGRESS_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
                } catch (TimeoutException e) {
                    // Not finished yet: report the progress again.
                }
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("the lab itself failed, not its scenario", e.getCause());
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
