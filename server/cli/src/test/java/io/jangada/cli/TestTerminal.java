package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Runs commands in this JVM and records their output. */
final class TestTerminal implements AutoCloseable {
    final Output out = new Output();
    final StringWriter err = new StringWriter();
    private Thread background = new Thread();

    /** Text that other threads can wait for. */
    final class Output extends StringWriter {
        @Override
        public void flush() {
            synchronized (this) {
                notifyAll();
            }
        }

        synchronized void await(Predicate<String> expected) throws InterruptedException {
            long end = System.nanoTime() + 60_000_000_000L;
            while (!expected.test(toString())) {
                long leftMillis = (end - System.nanoTime()) / 1_000_000;
                assertThat(leftMillis)
                        .as("time left to wait for more than: %s%nerrors: %s", this, err)
                        .isPositive();
                wait(leftMillis);
            }
        }
    }

    int run(String... arguments) {
        List<String> words = new ArrayList<>(List.of(arguments));
        if (!words.contains("--timeout")) {
            // The default of five seconds is too short for a busy machine.
            IntStream.range(0, arguments.length)
                    .filter(at -> arguments[at].startsWith("--endpoints"))
                    .findFirst()
                    .ifPresent(at -> words.add(at, "--timeout=60000"));
        }
        return Main.run(new PrintWriter(out, true), new PrintWriter(err, true), words.toArray(String[]::new));
    }

    /** Runs a command with this standard input. */
    int runWithInput(byte[] input, String... arguments) {
        InputStream original = System.in;
        System.setIn(new ByteArrayInputStream(input));
        try {
            return run(arguments);
        } finally {
            System.setIn(original);
        }
    }

    void succeeds(String... arguments) {
        int code = run(arguments);
        assertThat(code).as("exit code of %s: %s", List.of(arguments), err).isZero();
    }

    /** Runs one command in the background. Its exit code is the value of the future. */
    CompletableFuture<Integer> start(String... arguments) {
        CompletableFuture<Integer> code = new CompletableFuture<>();
        background = new Thread(() -> code.complete(run(arguments)), "command");
        background.setDaemon(true);
        background.start();
        return code;
    }

    @Override
    public void close() {
        background.interrupt();
    }
}
