package io.jangada.bench.measure;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A result and its costs.
 *
 * @param cpu the CPU time of all nodes, which includes the load of a library
 * @param clientCpu the CPU time of this process, which creates the load of a server
 * @param runtime the work of all nodes; null if it was not measured
 */
public record Measured(
        Load.Result result,
        Duration cpu,
        Duration clientCpu,
        @Nullable RuntimeWork runtime) {

    public Measured with(RuntimeWork work) {
        return new Measured(result, cpu, clientCpu, work);
    }

    public double cpuSecondsPer100000() {
        return secondsPer100000(cpu, result.operations());
    }

    public static double secondsPer100000(Duration time, long operations) {
        return time.toNanos() / 1e9 / Math.max(1, operations) * 100_000;
    }
}
