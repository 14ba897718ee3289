package io.jangada.bench.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The running processes of a system, and the resources that they have used so far. */
public record Processes(List<ProcessHandle> handles) {

    public Duration cpuTime() {
        return handles.stream()
                .map(handle -> handle.info().totalCpuDuration().orElse(Duration.ZERO))
                .reduce(Duration.ZERO, Duration::plus);
    }

    /** Returns the resident memory of the largest process, in MiB; 0 if the system does not report it. */
    public long largestMebibytes() throws IOException {
        long largest = 0;
        for (ProcessHandle handle : handles) {
            largest = Math.max(largest, new Processes(List.of(handle)).residentMebibytes());
        }
        return largest;
    }

    /** Returns the sum of the resident memory of each process, in MiB; 0 if the system does not report it. */
    public long residentMebibytes() throws IOException {
        return sum("status", "VmRSS:") >> 10;
    }

    private long sum(String file, String label) throws IOException {
        long sum = 0;
        for (ProcessHandle handle : handles) {
            Path status = Path.of("/proc", Long.toString(handle.pid()), file);
            if (Files.exists(status)) {
                sum += Files.readAllLines(status).stream()
                        .filter(line -> line.startsWith(label))
                        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                        .sum();
            }
        }
        return sum;
    }

    /**
     * Returns how often the processes make files durable for each command of a load. Returns null if that cannot be
     * counted on this machine.
     *
     * @param file a new file for the output of strace
     */
    public @Nullable Double syncsPerCommand(Path file, Execution load) throws IOException, InterruptedException {
        List<Long> pids = handles.stream().map(ProcessHandle::pid).toList();
        SystemCalls count = SystemCalls.start(pids, SystemCalls.SYNCS, file).orElse(null);
        if (count == null) {
            return null;
        }
        try (count) {
            long commands = load.run().operations();
            return count.stop() / (double) commands;
        }
    }

    /** Runs a load and adds the CPU time. */
    public Measured measure(Execution load) throws IOException, InterruptedException {
        Duration before = cpuTime();
        Load.Result result = load.run();
        return new Measured(result, cpuTime().minus(before));
    }

    /** Executes a load and returns its result. */
    @FunctionalInterface
    public interface Execution {
        Load.Result run() throws IOException, InterruptedException;
    }
}
