package io.jangada.bench.etcd;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The CPU time that each thread of some processes has used. It is empty on systems other than Linux.
 *
 * @param threads the threads by their ID
 */
record ThreadTimes(Map<Long, Usage> threads) {
    /** Linux reports times to programs in ticks of 10 ms. */
    private static final long TICK_MICROS = 10_000;

    /** The position of {@code utime} among the fields after the name. The next field is {@code stime}. */
    private static final int USER_TIME_FIELD = 11;

    /** The number of a thread in its pool, or the ID of a member. */
    private static final Pattern NUMBER = Pattern.compile("-\\p{XDigit}{8,}|[-#\\d ]+$");

    /** The name of a thread, of which Linux keeps 15 characters, and its time. */
    record Usage(String name, long micros) {
        /** Reads the file {@code stat} of a thread. The name may contain spaces and parentheses. */
        static Usage of(String stat) {
            int end = stat.lastIndexOf(')');
            String[] fields = stat.substring(end + 2).split(" ", -1);
            long ticks = Long.parseLong(fields[USER_TIME_FIELD]) + Long.parseLong(fields[USER_TIME_FIELD + 1]);
            String name = stat.substring(stat.indexOf('(') + 1, end);
            return new Usage(name, ticks * TICK_MICROS);
        }
    }

    static ThreadTimes of(List<ProcessHandle> processes) throws IOException {
        Map<Long, Usage> threads = new HashMap<>();
        for (ProcessHandle process : processes) {
            Path tasks = Path.of("/proc", Long.toString(process.pid()), "task");
            if (Files.isDirectory(tasks)) {
                try (Stream<Path> folders = Files.list(tasks)) {
                    for (Path folder : folders.toList()) {
                        read(folder, threads);
                    }
                }
            }
        }
        return new ThreadTimes(threads);
    }

    private static void read(Path folder, Map<Long, Usage> threads) throws IOException {
        try {
            threads.put(
                    Long.valueOf(folder.getFileName().toString()),
                    Usage.of(Files.readString(folder.resolve("stat"), StandardCharsets.ISO_8859_1)));
        } catch (IOException e) {
            // A thread may end at any time.
            if (Files.exists(folder)) {
                throw e;
            }
        }
    }

    /** Returns the same times with the complete names of Java threads. This pauses the processes briefly. */
    ThreadTimes withJavaNames(List<ProcessHandle> processes) throws IOException {
        Map<Long, Usage> named = new HashMap<>(threads);
        for (ProcessHandle process : processes) {
            if (ThreadDump.isAvailable(process)) {
                ThreadDump.names(ThreadDump.of(process.pid()))
                        .forEach((id, name) -> named.computeIfPresent(id, (same, old) -> new Usage(name, old.micros)));
            }
        }
        return new ThreadTimes(named);
    }

    /** Returns the microseconds for each request by thread name. Threads that have ended are missing. */
    Map<String, Double> since(ThreadTimes before, long requests) {
        Map<String, Double> micros = new HashMap<>();
        threads.forEach((id, now) -> {
            Usage earlier = before.threads.get(id);
            long used = now.micros - (earlier == null ? 0 : earlier.micros);
            if (used > 0) {
                micros.merge(NUMBER.matcher(now.name).replaceAll(""), (double) used / requests, Double::sum);
            }
        });
        return micros;
    }
}
