package io.jangada.bench.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Counts the system calls of processes.
 *
 * <p>It uses {@code strace}, because Linux has no such counter for a process, and the counters of the systems
 * themselves are not comparable. It slows the processes down, so nothing else is measured meanwhile.
 */
final class SystemCalls implements AutoCloseable {
    static final String SYNCS = "fsync,fdatasync,msync,sync_file_range,syncfs,sync";

    private static final Pattern TOTAL = Pattern.compile("(?m)^ *(\\d+) total$");
    private static final long CLOSE_SECONDS = 10;

    private final Process strace;
    private final Path file;

    private SystemCalls(Process strace, Path file) {
        this.strace = strace;
        this.file = file;
    }

    /**
     * Starts to count the calls of all threads of these processes. Returns nothing if {@code strace} is not installed
     * or is not allowed to observe them.
     *
     * @param file a new file for the result
     */
    static Optional<SystemCalls> start(List<Long> pids, String names, Path file) {
        List<String> command =
                new ArrayList<>(List.of("strace", "-f", "-c", "-U", "calls,name", "-o", file.toString()));
        command.addAll(List.of("-e", "trace=" + names));
        pids.forEach(pid -> command.addAll(List.of("-p", pid.toString())));
        Process strace;
        try {
            strace = new ProcessBuilder(command).redirectErrorStream(true).start();
        } catch (IOException e) {
            return Optional.empty();
        }
        if (strace.inputReader()
                        .lines()
                        .filter(line -> line.contains(" attached"))
                        .limit(pids.size())
                        .count()
                < pids.size()) {
            strace.destroy();
            return Optional.empty();
        }
        return Optional.of(new SystemCalls(strace, file));
    }

    /** Ends the observation and returns the number of calls. */
    long stop() throws IOException, InterruptedException {
        strace.destroy();
        if (!strace.waitFor(CLOSE_SECONDS, TimeUnit.SECONDS)) {
            throw new IOException("strace did not stop within " + CLOSE_SECONDS + " seconds");
        }
        Matcher total = TOTAL.matcher(Files.readString(file));
        return total.find() ? Long.parseLong(total.group(1)) : 0;
    }

    @Override
    public void close() {
        strace.destroyForcibly();
    }
}
