package io.jangada.cli.client;

import io.jangada.cli.client.ProcessGuard.Order;
import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** A command that runs while this process owns a lock. It has ended, with all its children, before the lease can. */
public final class OwnerProcess {
    private static final long STEP_MILLIS = 100;

    /** The time that children get after the exit of the command, so that {@code tee} can write its last lines. */
    private static final long LINGER_NANOS = 1_000_000_000;

    private final Supplier<TimeLeft> lease;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile boolean started;
    private volatile boolean stopping;

    OwnerProcess(Supplier<TimeLeft> lease) {
        this.lease = lease;
    }

    /**
     * Prepares a command for a lock that is not yet acquired. If a signal ends this process from now on, it stops the
     * command first, and then releases the lock or leaves its queue.
     */
    public static OwnerProcess of(Ownership lock) {
        OwnerProcess process = new OwnerProcess(lock::timeLeft);
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> {
                            process.stop();
                            lock.close();
                        },
                        "jangada-stop"));
        return process;
    }

    /**
     * Runs the command, and returns when all its processes have ended. Call this once.
     *
     * @return the exit code of the command; empty if the lock was lost, or if a signal has prevented the start
     */
    public OptionalInt run(ProcessBuilder command) throws InterruptedException {
        // Each of run and stop sets its own flag before it reads the other, so no command outlasts a stop.
        started = true;
        try {
            if (stopping || lease.get().isLost()) {
                return OptionalInt.empty();
            }
            return File.separatorChar == '/' ? runGuarded(command) : runOnWindows(command);
        } catch (IOException e) {
            throw new ClientException(ClientException.Kind.FAILED, "Cannot run the command: " + e.getMessage() + ".");
        } finally {
            ended.complete(null);
        }
    }

    /** Sends SIGTERM to all processes of the command, and waits for their end. Thread-safe. */
    void stop() {
        stopping = true;
        if (started) {
            ended.join();
        }
    }

    private OptionalInt runGuarded(ProcessBuilder command) throws IOException, InterruptedException {
        ProcessGuard guard = new ProcessGuard();
        Process process;
        boolean kept;
        boolean inTime;
        try {
            process = command.command(guard.guarded(command.command())).start();
            guard.watch(process.pid(), lease.get().killNanos());
            kept = supervise(process, guard);
        } finally {
            inTime = guard.finish();
        }
        return kept && inTime ? OptionalInt.of(process.waitFor()) : OptionalInt.empty();
    }

    /** Passes the time of the lease on until the guard exits. Returns false if the lock was lost meanwhile. */
    private boolean supervise(Process process, ProcessGuard guard) throws InterruptedException {
        boolean lost = false;
        boolean signalled = false;
        long aliveNanos = System.nanoTime();
        while (guard.process().isAlive()) {
            boolean runs = process.isAlive();
            aliveNanos = runs ? System.nanoTime() : aliveNanos;
            TimeLeft left = lease.get();
            lost |= left.isLost();
            if (!signalled && (lost || stopping || System.nanoTime() - aliveNanos > LINGER_NANOS)) {
                signalled = true;
                guard.send(Order.TERMINATE, left.killNanos());
            } else {
                guard.send(runs ? Order.WAIT : Order.DRAIN, left.killNanos());
            }
            boolean _ = (runs ? process : guard.process()).waitFor(STEP_MILLIS, TimeUnit.MILLISECONDS);
        }
        return !lost;
    }

    /** Windows has neither sessions nor SIGTERM, and Java cannot create its job objects. */
    private OptionalInt runOnWindows(ProcessBuilder command) throws IOException, InterruptedException {
        Process process = command.start();
        try {
            while (!process.waitFor(STEP_MILLIS, TimeUnit.MILLISECONDS)) {
                if (stopping || lease.get().isLost()) {
                    return OptionalInt.empty();
                }
            }
            return OptionalInt.of(process.exitValue());
        } finally {
            List<ProcessHandle> descendants =
                    process.isAlive() ? process.descendants().toList() : List.of();
            process.destroyForcibly().onExit().join();
            descendants.stream()
                    .filter(ProcessHandle::destroyForcibly)
                    .forEach(each -> each.onExit().join());
        }
    }
}
