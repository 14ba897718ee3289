package io.jangada.cli.client;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** A process that runs while this one owns a lock. */
public final class OwnerProcess {
    private static final long POLL_NANOS = 50_000_000;
    private static final long SCAN_MILLIS = 250;
    private static final long SIGNAL_DELAY_NANOS = 1_000_000_000;
    private static final long CLEANUP_NANOS = 30_000_000_000L;

    private final Process process;
    private final CompletableFuture<?> ended = new CompletableFuture<>();
    volatile List<ProcessHandle> recent = List.of();
    private volatile boolean aborted;

    private OwnerProcess(Process process) {
        this.process = process;
    }

    /** Starts a process. If a signal ends this process, it stops the other one first and then releases the lock. */
    public static OwnerProcess start(List<String> command, Map<String, String> environment, Ownership lock) {
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        builder.environment().putAll(environment);
        try {
            OwnerProcess started = new OwnerProcess(builder.start());
            Runtime.getRuntime()
                    .addShutdownHook(new Thread(
                            () -> {
                                started.stop();
                                lock.close();
                            },
                            "jangada-stop"));
            Thread watcher = new Thread(started::watch, "jangada-descendants");
            watcher.setDaemon(true);
            watcher.start();
            return started;
        } catch (IOException e) {
            throw new ClientException(ClientException.Kind.FAILED, "Cannot run the command: " + e.getMessage() + ".");
        }
    }

    /** Remembers the descendants, because they cannot be found after a signal to the group has ended their parent. */
    private void watch() {
        try {
            List<ProcessHandle> previous = List.of();
            while (!process.waitFor(SCAN_MILLIS, TimeUnit.MILLISECONDS)) {
                // A parent can end during a scan, so the previous scan counts too.
                List<ProcessHandle> current = process.descendants().toList();
                recent = Stream.concat(previous.stream(), current.stream()).toList();
                previous = current;
            }
            // A shell reacts to a signal faster than the JVM. If no signal follows, the remaining ones are daemons.
            long start = System.nanoTime();
            while (runWithin(recent, start, SIGNAL_DELAY_NANOS)) {
                LockSupport.parkNanos(this, POLL_NANOS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            var unused = process.onExit().join();
            synchronized (this) {
                recent = List.of();
                ended.complete(null);
            }
        }
    }

    /** Completes after the process and a concurrent {@link #stop} have ended, so that the lock can be released. */
    public CompletableFuture<?> onExit() {
        return ended;
    }

    public int exitCode() {
        return process.exitValue();
    }

    /** Like {@link #stop}, but signals the descendants at once, because the lock is lost. */
    public void abort() {
        aborted = true;
        stop();
    }

    /**
     * Sends SIGTERM to the process, which may handle it and finish its work. Then signals the remaining descendants,
     * because a shell passes no signal on. Waits for the end of all. Orphans probably have received a signal to the
     * process group, so they first get time to clean up.
     */
    synchronized void stop() {
        List<ProcessHandle> tree = withDescendants(List.of(process.toHandle()));
        List<ProcessHandle> orphans =
                recent.stream().filter(each -> !tree.contains(each)).toList();
        List<ProcessHandle> running =
                withDescendants(Stream.concat(tree.stream(), orphans.stream()).toList());
        long start = System.nanoTime();
        process.destroy();
        while (!aborted && (process.isAlive() || runWithin(orphans, start, CLEANUP_NANOS))) {
            running = afterPause(running);
        }
        running.stream().filter(each -> each.pid() != process.pid()).forEach(ProcessHandle::destroy);
        while (!running.isEmpty()) {
            running = afterPause(running);
        }
        var unused = process.onExit().join();
    }

    private boolean runWithin(List<ProcessHandle> processes, long startNanos, long limitNanos) {
        return System.nanoTime() - startNanos < limitNanos && processes.stream().anyMatch(this::runs);
    }

    private List<ProcessHandle> afterPause(List<ProcessHandle> running) {
        LockSupport.parkNanos(this, POLL_NANOS);
        return withDescendants(running);
    }

    /** Parents come first, so that a script does not react to the end of a program by starting the next one. */
    private List<ProcessHandle> withDescendants(List<ProcessHandle> parents) {
        return parents.stream()
                .filter(this::runs)
                .flatMap(parent -> Stream.concat(Stream.of(parent), parent.descendants()))
                .distinct()
                .toList();
    }

    /** In a container without an init process, an orphan remains as a zombie, which has no command. */
    private boolean runs(ProcessHandle handle) {
        return handle.isAlive()
                && (handle.pid() == process.pid() || handle.info().command().isPresent());
    }
}
