package io.jangada.server.observe;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Writes the metrics of this process, with the names that they have in etcd. */
final class ProcessMetrics {
    private static final Path STATUS = Path.of("/proc/self/status");
    private static final Pattern LINE = Pattern.compile("(?m)^VmRSS:\\s+(\\d+) kB$");

    private ProcessMetrics() {}

    static void write(MetricsText text) {
        // `etcdctl check datascale` fails without this metric.
        double resident = residentBytes();
        if (!Double.isNaN(resident)) {
            text.gauge("process_resident_memory_bytes", "Physical memory that this process uses", resident);
        }
        text.gauge(
                "process_start_time_seconds",
                "The start of this process, in seconds since 1970",
                ManagementFactory.getRuntimeMXBean().getStartTime() / 1e3);
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            text.counter(
                    "process_cpu_seconds_total", "Processor time of this process", system.getProcessCpuTime() / 1e9);
            text.gauge("process_open_fds", "Open files and sockets", system.getOpenFileDescriptorCount());
            text.gauge("process_max_fds", "The limit for open files and sockets", system.getMaxFileDescriptorCount());
        }
    }

    /** Returns the physical memory of this process, or NaN if the system does not report it. */
    private static double residentBytes() {
        if (!Files.isReadable(STATUS)) {
            return Double.NaN;
        }
        try {
            Matcher line = LINE.matcher(Files.readString(STATUS));
            return line.find() ? Long.parseLong(line.group(1)) * 1024.0 : Double.NaN;
        } catch (IOException e) {
            return Double.NaN;
        }
    }
}
