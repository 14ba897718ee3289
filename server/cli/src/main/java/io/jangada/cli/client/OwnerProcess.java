package io.jangada.cli.client;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A process that runs while this one owns a lock. */
public final class OwnerProcess {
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

    public int exitCode() {
        return process.exitValue();
    }

    /** Sends SIGTERM and waits until the process has ended. */
    public void stop() {
        process.destroy();
        var unused = process.onExit().join();
    }
}
