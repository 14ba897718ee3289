package io.jangada.verify.process;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A child process of a test. Its output goes to a log file.
 *
 * <p>When the JVM of the tests exits, it kills all child processes that still run.
 */
public final class ChildProcess implements AutoCloseable {
    private static final Set<Process> RUNNING = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(ChildProcess::killAll, "kill-children"));
    }

    private final Process process;
    private final Path log;

    private ChildProcess(Process process, Path log) {
        this.process = process;
        this.log = log;
    }

    /** Starts a command in {@code folder} and appends its output to {@code log}. */
    public static ChildProcess start(List<String> command, Path folder, Map<String, String> environment, Path log) {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectInput(ProcessBuilder.Redirect.PIPE)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        // A test must not use the cloud account of its user.
        builder.environment().keySet().removeIf(name -> name.startsWith("AWS_"));
        builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
        if (!environment.containsKey("XDG_STATE_HOME")) {
            // As in a container, no file outside the data folder outlasts a server.
            builder.environment().put("JANGADA_STARTED_FILE", "");
        }
        builder.environment().putAll(environment);
        try {
            Process process = builder.start();
            remember(process);
            return new ChildProcess(process, log);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot start " + command.get(0), e);
        }
    }

    /**
     * Runs a command to its end and returns its exit code and output, including standard error. Fails if it takes
     * longer than {@code limit}.
     */
    public static Finished run(List<String> command, Path folder, String input, Duration limit) {
        try {
            Path output = Files.createTempFile("jangada-run", ".out");
            try {
                ProcessBuilder builder = new ProcessBuilder(command)
                        .directory(folder.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile());
                Process process = builder.start();
                remember(process);
                try (var stdin = process.outputWriter()) {
                    stdin.write(input);
                }
                if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                    process.destroyForcibly();
                    throw new IllegalStateException(
                            command + " did not end within " + limit + "; it printed:\n" + Files.readString(output));
                }
                return new Finished(process.exitValue(), Files.readString(output));
            } finally {
                Files.deleteIfExists(output);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot run " + command.get(0), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while " + command + " ran", e);
        }
    }

    /**
     * Returns a command that reacts to SIGINT. If a shell script starts Maven in the background, Maven and all its
     * descendants ignore that signal, and neither Java nor a shell can undo this.
     */
    public static List<String> interruptible(List<String> command) {
        return Stream.concat(Stream.of("perl", "-e", "$SIG{INT} = 'DEFAULT'; exec @ARGV", "--"), command.stream())
                .toList();
    }

    /** Returns the standard input of the process. */
    public BufferedWriter input() {
        return process.outputWriter();
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Sends SIGKILL and waits until the process has exited. */
    public void kill9() {
        process.destroyForcibly();
        awaitExit(Duration.ofSeconds(60));
    }

    /** Sends SIGSTOP, which suspends the process until {@link #resume}. */
    public void pause() {
        signal("STOP");
    }

    public void resume() {
        signal("CONT");
    }

    /** Sends SIGTERM, which works even if this JVM runs in the background of a shell, where SIGINT is ignored. */
    public void terminate() {
        signal("TERM");
    }

    /** Sends SIGINT, as Ctrl-C does. The command must have been made {@linkplain #interruptible interruptible}. */
    public void interrupt() {
        signal("INT");
    }

    /** Waits until the process exits and returns its exit code. Fails if this takes longer than {@code limit}. */
    public int awaitExit(Duration limit) {
        try {
            if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IllegalStateException("process " + pid() + " did not end within " + limit + ":\n" + log());
            }
            return process.exitValue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while process " + pid() + " ended", e);
        }
    }

    /** Returns the output so far, without a last line that the process is still writing. */
    public String log() {
        boolean writes = process.isAlive();
        try {
            String text = Files.exists(log) ? new String(Files.readAllBytes(log), StandardCharsets.UTF_8) : "";
            return writes ? text.substring(0, text.lastIndexOf('\n') + 1) : text;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the running descendants of the process. */
    public List<ProcessHandle> children() {
        return process.descendants().toList();
    }

    @Override
    public void close() {
        List<ProcessHandle> children = children();
        process.destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
        awaitExit(Duration.ofSeconds(60));
    }

    private void signal(String name) {
        Finished kill = run(
                List.of("kill", "-" + name, Long.toString(pid())),
                Path.of("").toAbsolutePath(),
                "",
                Duration.ofSeconds(60));
        if (kill.exitCode() != 0) {
            throw new IllegalStateException("Cannot send SIG" + name + " to process " + pid() + ": " + kill.output());
        }
    }

    private static void remember(Process process) {
        RUNNING.removeIf(ended -> !ended.isAlive());
        RUNNING.add(process);
    }

    private static void killAll() {
        for (Process process : RUNNING) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    /** The exit code and output of a command. */
    public record Finished(int exitCode, String output) {}
}
