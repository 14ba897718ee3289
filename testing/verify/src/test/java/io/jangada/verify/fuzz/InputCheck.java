package io.jangada.verify.fuzz;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;

/** Runs one input, and fails if the parser needs more memory or time than the size of the input justifies. */
final class InputCheck {
    static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** An input takes about a millisecond. This is CPU time, so the load of the machine has little effect. */
    private static final Duration MAX_CPU_TIME = Duration.ofSeconds(1);

    /**
     * The first input that reaches a class also pays for loading and instrumenting it, and a server may finish that
     * during the next runs. A fault of the parser exceeds the limit in each run.
     */
    private static final int MAX_RUNS = 8;

    private InputCheck() {}

    /** Returns whether the parser accepts the input. */
    static boolean run(FuzzTarget target, byte[] input) throws Exception {
        return run(target, input, MAX_CPU_TIME);
    }

    /** Checks only the memory, for an input so large that its time depends on the machine. */
    static boolean runWithoutTimeLimit(FuzzTarget target, byte[] input) throws Exception {
        return run(target, input, Duration.ofNanos(Long.MAX_VALUE));
    }

    private static boolean run(FuzzTarget target, byte[] input, Duration maxTime) throws Exception {
        Cost cost = measure(target, input);
        long maxBytes = target.fixedBytes() + target.bytesPerInputByte() * input.length;
        for (int run = 1; run < MAX_RUNS && (cost.bytes() > maxBytes || cost.nanos() > maxTime.toNanos()); run++) {
            cost = measure(target, input);
        }
        if (cost.bytes() > maxBytes) {
            throw new AssertionError("An input of " + input.length + " bytes allocates " + cost.bytes()
                    + " bytes; the limit is " + maxBytes);
        }
        if (cost.nanos() > maxTime.toNanos()) {
            throw new AssertionError("An input of " + input.length + " bytes takes " + cost.nanos() / 1_000_000
                    + " ms of CPU time; the limit is " + maxTime.toMillis());
        }
        return cost.accepted();
    }

    private record Cost(boolean accepted, long bytes, long nanos) {}

    private static Cost measure(FuzzTarget target, byte[] input) throws Exception {
        byte[] copy = input.clone();
        long bytes = target.allocatedBytes();
        long nanos = target.cpuNanos();
        boolean accepted = target.accepts(copy);
        return new Cost(accepted, target.allocatedBytes() - bytes, target.cpuNanos() - nanos);
    }
}
