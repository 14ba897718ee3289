package io.jangada.server.observe;

import io.jangada.server.measure.DurationCounts;
import java.math.BigDecimal;
import java.util.regex.Pattern;

/**
 * Writes metrics in Prometheus' text format, version 0.0.4. Micrometer cannot write etcd's metrics: it removes the
 * suffix {@code _total} from gauges. Write all samples of a metric in a row. Labels and help are not escaped, so never
 * pass text of users.
 */
final class MetricsText {
    private static final double NANOS_PER_SECOND = 1e9;

    /** A number with a point that is the value of a sample, or of a label of a bucket or quantile. */
    private static final Pattern FRACTION =
            Pattern.compile("(?m)(?<= )-?\\d+\\.\\d+(E\\d+)?$|(?<=[{,](le|quantile)=\")\\d+\\.\\d+(E\\d+)?(?=\")");

    private final StringBuilder text = new StringBuilder();
    private String current = "";

    /** Returns the text of a label. Join several with commas. */
    static String label(String name, Object value) {
        return name + "=\"" + value + '"';
    }

    void gauge(String name, String help, Number value) {
        gauge(name, "", help, value);
    }

    void gauge(String name, String labels, String help, Number value) {
        // Prometheus reserves this suffix for counters, but accepts it for metrics without a type.
        begin(name, name.endsWith("_total") ? "untyped" : "gauge", help);
        sample(name, labels, value.doubleValue());
    }

    void flag(String name, String labels, String help, boolean value) {
        gauge(name, labels, help, value ? 1 : 0);
    }

    void counter(String name, String help, Number value) {
        counter(name, "", help, value);
    }

    void counter(String name, String labels, String help, Number value) {
        begin(name, name.endsWith("_total") ? "counter" : "untyped", help);
        sample(name, labels, value.doubleValue());
    }

    void histogram(String name, String labels, String help, DurationCounts counts) {
        begin(name, "histogram", help);
        String others = labels.isEmpty() ? "" : labels + ",";
        long count = 0;
        for (int bucket = 0; bucket < counts.buckets().size(); bucket++) {
            count += counts.buckets().get(bucket);
            String limit = bucket == counts.limitsNanos().size()
                    ? "+Inf"
                    : BigDecimal.valueOf(counts.limitsNanos().get(bucket), 9)
                            .stripTrailingZeros()
                            .toPlainString();
            sample(name + "_bucket", others + label("le", limit), (double) count);
        }
        sample(name + "_sum", labels, counts.sumNanos() / NANOS_PER_SECOND);
        sample(name + "_count", labels, (double) count);
    }

    private void begin(String name, String type, String help) {
        if (!name.equals(current)) {
            current = name;
            text.append("# HELP " + name + " " + help + "\n# TYPE " + name + " " + type + "\n");
        }
    }

    private void sample(String name, String labels, double value) {
        text.append(name);
        if (!labels.isEmpty()) {
            text.append('{').append(labels).append('}');
        }
        text.append(' ').append(number(value)).append('\n');
    }

    /** Writes whole numbers as integers, because scripts compare them as text. */
    private static String number(double value) {
        if (Math.abs(value) < 0x1p63 && value == Math.rint(value)) {
            return Long.toString((long) value);
        }
        return value == Double.POSITIVE_INFINITY ? "+Inf" : Double.toString(value);
    }

    /** Adds the metrics that Micrometer has written, with the same form of numbers as the others. */
    void addAll(String metrics) {
        text.append(FRACTION.matcher(metrics).replaceAll(found -> number(Double.parseDouble(found.group()))));
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
