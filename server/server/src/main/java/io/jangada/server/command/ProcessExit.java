package io.jangada.server.command;

import io.jangada.server.JangadaServer;
import io.jangada.server.config.StartException;
import io.jangada.server.observe.OutputQueue;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

/**
 * Decides when the process ends, and with which exit code: 0 after a signal or the end of the parent process, else the
 * code of the failure. The first reason counts. Thread-safe.
 */
public final class ProcessExit {
    private final CompletableFuture<Integer> code = new CompletableFuture<>();

    /** Requests the end of the process with this code. Has no effect if the end was requested before. */
    public void request(int exitCode) {
        code.complete(exitCode);
    }

    /**
     * Starts the server, waits until the end is requested, stops the server and returns the exit code. A signal during
     * the start takes effect after it.
     *
     * @throws StartException if the server cannot start
     */
    int run(Supplier<JangadaServer> start, Runnable beforeStop) throws InterruptedException {
        CompletableFuture<JangadaServer> started = new CompletableFuture<>();
        onSignal(() -> {
            JangadaServer running = started.join();
            beforeStop.run();
            running.close();
        });
        JangadaServer server;
        try {
            server = start.get();
        } catch (RuntimeException e) {
            // From now on, the exit code is that of the failure.
            request(ExitCode.CANNOT_START);
            throw e;
        } catch (Error e) {
            request(ExitCode.CANNOT_START);
            throw StartException.of("cannot start the server", e);
        }
        started.complete(server);
        HeapRelease.begin();
        int exitCode = await();
        beforeStop.run();
        server.close();
        return exitCode;
    }

    /** Waits until the end is requested and returns the exit code. */
    private int await() throws InterruptedException {
        try {
            return code.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("the future of the exit code failed, which no code does", e);
        }
    }

    /**
     * Runs the action when a signal ends the process, then exits with code 0. The JVM would exit with 128 plus the
     * number of the signal, but a clean stop is a success.
     */
    public void onSignal(Runnable stop) {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> {
                            if (code.complete(ExitCode.OK)) {
                                stop.run();
                                System.out.flush();
                                OutputQueue.flushAll();
                                Runtime.getRuntime().halt(ExitCode.OK);
                            }
                        },
                        "jangada-stop"));
    }

    /** Requests the end when standard input ends. The system closes it when the parent process dies, even if killed. */
    void requestAtEndOfInput() {
        Thread reader = new Thread(
                () -> {
                    try {
                        while (System.in.read() >= 0) {
                            // Input has no meaning, only its end.
                            Thread.onSpinWait();
                        }
                    } catch (IOException e) {
                        request(ExitCode.OK);
                    }
                    request(ExitCode.OK);
                },
                "jangada-parent");
        reader.setDaemon(true);
        reader.start();
    }
}
