package io.jangada.objects.simulation;

import io.jangada.testkit.sim.Scheduler;
import io.jangada.testkit.virtual.VirtualProcess;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link Scheduler} whose actions can block in virtual time. A blocked action keeps its thread, with its thread
 * locals and its interrupt, and another thread continues. Only one thread runs at a time, so a run is deterministic.
 */
final class BlockingScheduler {
    private final Scheduler time;
    private final Map<Semaphore, Thread> blocked = new LinkedHashMap<>();
    private BooleanSupplier done = () -> true;
    private CompletableFuture<Boolean> stopped = new CompletableFuture<>();
    private @Nullable Semaphore woken;
    private boolean closed;

    BlockingScheduler(Scheduler time) {
        this.time = time;
    }

    /** Runs actions until the condition holds, at most for this time. Returns whether it holds. */
    boolean runUntil(BooleanSupplier condition, long nanos) {
        boolean[] over = {false};
        time.after(nanos, () -> over[0] = true);
        done = () -> over[0] || condition.getAsBoolean();
        stopped = new CompletableFuture<>();
        startThread();
        stopped.join();
        return condition.getAsBoolean();
    }

    /** Blocks the current action, and ignores interrupts. If the process dies, the action never continues. */
    void block(VirtualProcess process, long nanos) {
        if (!closed) {
            Semaphore turn = new Semaphore(0);
            blocked.put(turn, Thread.currentThread());
            process.after(nanos, () -> woken = turn);
            startThread();
            turn.acquireUninterruptibly();
        }
        if (closed) {
            throw new IllegalStateException("The simulation has ended");
        }
    }

    private void startThread() {
        Thread thread = new Thread(this::runActions, "simulation");
        thread.setDaemon(true);
        thread.start();
    }

    private void runActions() {
        try {
            while (!closed && !done.getAsBoolean()) {
                time.runNext();
                Semaphore next = woken;
                if (next != null) {
                    woken = null;
                    blocked.remove(next);
                    next.release();
                    return;
                }
            }
            stopped.complete(true);
        } catch (RuntimeException | Error e) {
            stopped.completeExceptionally(e);
        }
    }

    /** Ends the threads that are still blocked. */
    void close() throws InterruptedException {
        closed = true;
        for (Map.Entry<Semaphore, Thread> each : blocked.entrySet()) {
            each.getKey().release();
            each.getValue().join();
        }
    }
}
