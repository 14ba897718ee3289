package io.jangada.bench.measure;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A running {@link NodeProgram}. */
public final class MeasuredProcess implements AutoCloseable {
    private static final long CLOSE_SECONDS = 20;
    private static final long CATCH_UP_MINUTES = 3;
    private static final long POLL_MILLIS = 10;

    private static final int MAX_ERROR_LINES = 40;

    private final ProcessBuilder builder;
    private final Path errors;
    private Process process;

    private MeasuredProcess(List<String> command, Path errors) throws IOException {
        this.builder = new ProcessBuilder(command).redirectError(errors.toFile());
        this.errors = errors;
        this.process = builder.start();
    }

    /** Starts the node with this number, from 1, in a subfolder of {@code folder}. */
    public static MeasuredProcess start(List<String> program, int number, Path folder, List<Integer> ports)
            throws IOException {
        List<String> command = new ArrayList<>(program);
        command.add(Integer.toString(number));
        command.add(folder.resolve("node-" + number).toString());
        ports.forEach(port -> command.add(port.toString()));
        Path errors = folder.resolve("node-" + number + ".log");
        return new MeasuredProcess(command, errors);
    }

    /**
     * Sends a request and waits for the answer.
     *
     * @throws IOException if the request has failed or the node has ended; the message has the reason
     */
    public String ask(String request) throws IOException {
        send(request);
        return receive();
    }

    /** Sends a request, whose answer {@link #receive} returns. */
    public void send(String request) throws IOException {
        if (!trySend(request + "\n")) {
            throw ended();
        }
    }

    private IOException ended() throws IOException {
        return new IOException("a node has ended; check the free space of --folder: " + lastLines(errors));
    }

    /** Waits for the answer to the previous request. */
    public String receive() throws IOException {
        String answer = process.inputReader().readLine();
        if (answer == null) {
            throw ended();
        }
        if (answer.startsWith(NodeProgram.FAILED)) {
            throw new IOException(answer.substring(NodeProgram.FAILED.length()));
        }
        return answer;
    }

    /** Returns false if the process has ended. */
    private boolean trySend(String line) {
        try {
            process.getOutputStream().write(line.getBytes(StandardCharsets.US_ASCII));
            process.getOutputStream().flush();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Sends a request whose answer is a number. */
    public long number(String request) throws IOException {
        return Long.parseLong(ask(request));
    }

    /** Waits until a node of Jangada has applied this number of commands. */
    public void awaitApplied(long commands) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        while (number("applied") < commands) {
            if (System.nanoTime() - begin > TimeUnit.MINUTES.toNanos(CATCH_UP_MINUTES)) {
                throw new IOException("a node has not caught up within " + CATCH_UP_MINUTES + " minutes");
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Stops all threads of the process. Its connections stay open. */
    public void pause() throws IOException, InterruptedException {
        signal("STOP");
    }

    public void resume() throws IOException, InterruptedException {
        signal("CONT");
    }

    private void signal(String name) throws IOException, InterruptedException {
        if (new ProcessBuilder("sh", "-c", "kill -s " + name + " " + process.pid())
                        .start()
                        .waitFor()
                != 0) {
            throw new IOException("cannot send the signal " + name + " to a node: " + lastLines(errors));
        }
    }

    /** Ends the process as a crash does. */
    public void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** Starts a killed node with its folder. The next request waits for the start. */
    public void restart() throws IOException {
        process = builder.start();
    }

    /** Returns the end of a log, which has the reason why a process has ended. */
    public static String lastLines(Path log) throws IOException {
        List<String> lines = Files.readAllLines(log);
        return String.join("\n", lines.subList(Math.max(0, lines.size() - MAX_ERROR_LINES), lines.size()));
    }

    public ProcessHandle handle() {
        return process.toHandle();
    }

    /** Ends the input of the node, which then closes, and waits for it. */
    @Override
    public void close() throws IOException {
        try {
            if (process.isAlive()) {
                process.getOutputStream().close();
            }
            if (!process.waitFor(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException("a node did not stop within " + CLOSE_SECONDS + " seconds");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            process.destroyForcibly();
        }
    }
}
