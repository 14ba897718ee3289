package io.jangada.cli.client;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** A process that runs while this one owns a lock. */
public final class OwnerProcess {
    private static final long POLL_NANOS = 50_000_000;

    private final Process process;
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
            return started;
        } catch (IOException e) {
            throw new ClientException(ClientException.Kind.FAILED, "Cannot run the command: " + e.getMessage() + ".");
        }
    }

    public CompletableFuture<?> onExit() {
        return process.onExit();
    }

    /** Waits for a concurrent {@link #stop}, because the caller releases the lock next. */
    public synchronized int exitCode() {
        return process.exitValue();
    }

    /** Like {@link #stop}, but signals the descendants at once, because the lock is lost. */
    public void abort() {
        aborted = true;
        stop();
    }

    /**
     * Sends SIGTERM to the process, which may handle it and finish its work. Then signals the remaining descendants,
     * because a shell passes no signal on. Waits for the end of all.
     */
    synchronized void stop() {
        List<ProcessHandle> running = withDescendants(List.of(process.toHandle()));
        process.destroy();
        while (!aborted && process.isAlive()) {
            running = afterPause(running);
        }
        running.stream().filter(each -> each.pid() != process.pid()).forEach(ProcessHandle::destroy);
        while (!running.isEmpty()) {
            running = afterPause(running);
        }
        var unused = process.onExit().join();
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
