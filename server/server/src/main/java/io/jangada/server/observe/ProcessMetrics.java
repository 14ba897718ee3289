package io.jangada.server.observe;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** Writes the metrics of this process, with the names that they have in etcd. */
final class ProcessMetrics {
    private ProcessMetrics() {}

    static void write(MetricsText text) {
        // `etcdctl check datascale` fails without this metric.
        double resident = ResidentMemory.bytes();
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
}
