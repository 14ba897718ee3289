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

    /** Sends SIGTERM to the process and its descendants, because a shell passes no signal on. Waits for their end. */
    public synchronized void stop() {
        List<ProcessHandle> running = withDescendants(List.of(process.toHandle()));
        running.forEach(ProcessHandle::destroy);
        while (!running.isEmpty()) {
            LockSupport.parkNanos(this, POLL_NANOS);
            running = withDescendants(running);
        }
        var unused = process.onExit().join();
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
