package io.jangada.bench.group;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The resources that a host holds. Each value is the largest of all hosts, or null if the system does not report it.
 *
 * @param heapMebibytes the heap and the direct buffers in use after a garbage collection
 */
record HostUsage(
        double heapMebibytes,
        @Nullable Integer openFiles,
        @Nullable Integer threads) {
    static final List<String> COLUMNS = List.of("heap MiB", "open files", "threads");

    /** Measures the hosts, which pauses them for a garbage collection. */
    static HostUsage of(Cluster cluster) throws IOException {
        long heapBytes =
                cluster.askAll("heap").stream().mapToLong(Long::parseLong).max().orElseThrow();
        return new HostUsage(heapBytes / (double) (1 << 20), mostFiles(cluster, "fd"), mostFiles(cluster, "task"));
    }

    private static @Nullable Integer mostFiles(Cluster cluster, String name) throws IOException {
        int most = 0;
        for (ProcessHandle process : cluster.processes().handles()) {
            Path folder = Path.of("/proc", Long.toString(process.pid()), name);
            if (!Files.isDirectory(folder)) {
                return null;
            }
            try (Stream<Path> files = Files.list(folder)) {
                most = Math.max(most, (int) files.count());
            }
        }
        return most;
    }

    /** Adds a value for each of {@link #COLUMNS}. */
    void addTo(List<@Nullable Object> row) {
        row.add(heapMebibytes);
        row.add(openFiles);
        row.add(threads);
    }
}
