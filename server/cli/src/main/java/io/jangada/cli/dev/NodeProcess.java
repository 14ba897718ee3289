package io.jangada.cli.dev;

import static java.util.Objects.requireNonNull;

import io.jangada.api.internal.DurableFiles;
import io.jangada.api.internal.PrivateFiles;
import io.jangada.server.command.ProcessEvent;
import io.jangada.server.config.EnvironmentSource;
import io.jangada.server.console.DevControl;
import io.jangada.server.data.StartedFile;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.RandomAccessFile;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The server process of one node. It stops when its standard input ends, so it cannot outlive this process, which holds
 * the other end.
 */
final class NodeProcess {
    private static final long MAX_LOG_BYTES = 16L << 20;

    private final DevLayout.Node node;
    private final Process process;
    private volatile boolean paused;

    private NodeProcess(DevLayout.Node node, Process process) {
        this.node = node;
        this.process = process;
    }

    /** Starts the process. A separate thread passes its events to the consumer, in order. */
    static NodeProcess start(DevLayout layout, DevLayout.Node node, DevControl control, Consumer<ProcessEvent> events)
            throws IOException {
        PrivateFiles.createFolders(requireNonNull(node.log().toAbsolutePath().getParent()));
        rotate(node.log());
        List<String> command = new ArrayList<>(JavaCommand.server());
        command.addAll(layout.flags(node));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectInput(Redirect.PIPE)
                .redirectOutput(Redirect.PIPE)
                .redirectError(Redirect.appendTo(node.log().toFile()));
        // Environment variables override flags, but they are meant for other servers.
        builder.environment().keySet().removeIf(EnvironmentSource::isSetting);
        // A cluster for development starts again after the deletion of its data.
        builder.environment().put(StartedFile.VARIABLE, "");
        builder.environment().put(DevControl.VARIABLE, control.text());
        NodeProcess started = new NodeProcess(node, builder.start());
        Thread reader = new Thread(() -> started.readEvents(events), "jangada-dev-" + node.name());
        reader.setDaemon(true);
        reader.start();
        return started;
    }

    DevLayout.Node node() {
        return node;
    }

    long pid() {
        return process.pid();
    }

    /** Calls the action with the exit code when the process has ended. */
    void onExit(Consumer<Integer> action) {
        Future<?> _ = process.onExit().thenAccept(ended -> action.accept(ended.exitValue()));
    }

    /** Requests an orderly stop, and returns immediately. */
    void stop() {
        if (paused) {
            // A paused process reads no input, and acknowledged writes are durable.
            kill();
            return;
        }
        try {
            // On Windows, Process.destroy kills the process.
            process.getOutputStream().close();
        } catch (IOException e) {
            kill();
        }
    }

    /** Ends the process as a crash does, and returns immediately. */
    void kill() {
        process.destroyForcibly();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    boolean isPaused() {
        return paused;
    }

    /** Freezes the process, or lets it continue. Java cannot send these signals, so the shell does. */
    void setPaused(boolean value) throws IOException {
        Process signal = new ProcessBuilder("sh", "-c", "kill -s " + (value ? "STOP " : "CONT ") + process.pid())
                .redirectErrorStream(true)
                .redirectOutput(Redirect.DISCARD)
                .start();
        int code = signal.onExit().join().exitValue();
        if (code != 0) {
            throw new IOException("the command kill ended with exit code " + code);
        }
        paused = value;
    }

    /**
     * Waits for the process to end, and kills it at the deadline.
     *
     * @param deadlineNanos a time of {@link System#nanoTime}
     * @return false if the process was killed
     */
    boolean awaitEnd(long deadlineNanos) throws InterruptedException {
        if (process.waitFor(Math.max(0, deadlineNanos - System.nanoTime()), TimeUnit.NANOSECONDS)) {
            return true;
        }
        process.destroyForcibly().waitFor();
        return false;
    }

    /** Returns the last lines of a log, for an error message. */
    static List<String> lastLogLines(Path log, int count) {
        try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "r")) {
            long from = Math.max(0, file.length() - 16_384);
            byte[] tail = new byte[(int) (file.length() - from)];
            file.seek(from);
            file.readFully(tail);
            List<String> lines =
                    new String(tail, StandardCharsets.UTF_8).lines().toList();
            return lines.subList(Math.max(0, lines.size() - count), lines.size());
        } catch (IOException e) {
            return List.of("(cannot read " + log + ": " + e + ")");
        }
    }

    private void readEvents(Consumer<ProcessEvent> events) {
        try (BufferedReader reader =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                ProcessEvent.parse(line).ifPresent(events);
            }
        } catch (IOException e) {
            // The pipe breaks when the process is killed. onExit reports that.
            return;
        }
    }

    private static void rotate(Path log) throws IOException {
        if (Files.exists(log) && Files.size(log) > MAX_LOG_BYTES) {
            DurableFiles.rename(log, log.resolveSibling("node.log.old"));
        }
    }
}
