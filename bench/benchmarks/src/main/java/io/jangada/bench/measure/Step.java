package io.jangada.bench.measure;

import java.util.List;

/**
 * Names a load in the report.
 *
 * @param labels a value for each of {@link Section#columns}
 */
public record Step(Section section, List<Object> labels) {
    public static final String COMPACTION = "The history is compacted after 200,000 writes or 200 MB of values.";

    public Step(Section section, Object... labels) {
        this(section, List.of(labels));
    }

    /**
     * A table of the report.
     *
     * @param columns the columns before those of the results
     */
    public record Section(String title, String explanation, List<String> columns) {
        public static final Section CLOSED_LOOP = new Section(
                "Closed loop",
                "Each client sends its next command when it has the result of the last one.",
                List.of("in progress", "bytes"));

        public static final Section OPEN_LOOP = new Section(
                "Open loop",
                "Commands of 256 bytes are sent at a constant rate, in percent of the highest rate of the closed loops"
                        + " of the same system. The latency begins when a command is due, even if it is sent later.",
                List.of("% of peak"));

        public static final Section COLD = new Section(
                "Before the warm-up",
                "The first load after the start, while Java compiles the code.",
                CLOSED_LOOP.columns());

        public static final Section SERVERS = new Section(
                "Servers",
                "A client sends requests to the leader through the etcd API, first in the first minute after"
                        + " the start, and again after some minutes of puts. 100,000 keys have 256 random bytes. "
                        + COMPACTION,
                List.of("time", "request", "in progress"));
    }
}
