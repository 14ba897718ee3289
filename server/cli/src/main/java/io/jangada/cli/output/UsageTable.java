package io.jangada.cli.output;

import com.google.protobuf.ByteString;
import io.jangada.etcd.admin.UsageGroup;
import io.jangada.etcd.admin.UsageResponse;
import io.jangada.server.measure.SlowRequest;
import java.util.List;
import java.util.Locale;

/** The output of {@code jangada usage}. */
public final class UsageTable {
    private static final List<String> UNITS = List.of("KiB", "MiB", "GiB", "TiB");
    /** A shorter window gives no useful rate. */
    private static final long MIN_WINDOW_MILLIS = 1_000;

    private UsageTable() {}

    public static List<String> lines(UsageResponse usage) {
        TextTable table = new TextTable("KEYS", "BYTES", "OLD VERSIONS", "OLD BYTES", "WRITES/S", "PREFIX");
        long window = usage.getWindowMillis();
        usage.getGroupsList().forEach(group -> add(table, group, window, textOf(group.getName())));
        long omitted = usage.getGroupCount() - usage.getGroupsCount();
        add(table, usage.getTotal(), window, omitted == 0 ? "(total)" : "(total, with " + omitted + " more groups)");
        return table.lines();
    }

    /** Returns a key as text. If it is not UTF-8, other bytes than those of ASCII appear as hexadecimal escapes. */
    public static String textOf(ByteString key) {
        return key.isValidUtf8() ? key.toStringUtf8() : SlowRequest.textOf(key.toByteArray());
    }

    private static void add(TextTable table, UsageGroup group, long windowMillis, String name) {
        table.row(
                Long.toString(group.getKeys()),
                size(group.getBytes()),
                Long.toString(group.getHistoryVersions()),
                size(group.getHistoryBytes()),
                windowMillis < MIN_WINDOW_MILLIS
                        ? "-"
                        : String.format(Locale.ROOT, "%.2f", group.getWrites() * 1e3 / windowMillis),
                name);
    }

    private static String size(long bytes) {
        if (bytes < 1_024) {
            return bytes + " B";
        }
        int unit = Math.min(UNITS.size(), (63 - Long.numberOfLeadingZeros(bytes)) / 10);
        return String.format(Locale.ROOT, "%.1f %s", bytes / Math.pow(1_024, unit), UNITS.get(unit - 1));
    }
}
