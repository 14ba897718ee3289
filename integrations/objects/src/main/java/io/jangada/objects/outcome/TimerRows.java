package io.jangada.objects.outcome;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Stores scheduled commands in two tables: one by name, and an index by time. */
public final class TimerRows {
    public static final String BY_NAME = "timers";
    static final String BY_TIME = "due";
    private static final int HEADER_BYTES = 2 * Long.BYTES;

    private TimerRows() {}

    /** Returns the changes that remove a timer. They are empty if it does not exist. */
    public static List<TableSet.Change> cancel(TableSet data, String name) {
        byte[] row = data.table(BY_NAME).rows().get(name);
        return row == null
                ? List.of()
                : List.of(
                        new TableSet.Change(BY_NAME, name, null),
                        new TableSet.Change(
                                BY_TIME, RowMap.keyOf(ByteBuffer.wrap(row).getLong()) + name, null));
    }

    /**
     * Returns the changes that add or replace a timer.
     *
     * @param plannedMillis {@code dueMillis} minus the pause of a postponed timer, or plus that of a suspect one
     */
    public static List<TableSet.Change> schedule(
            TableSet data, String name, long dueMillis, long plannedMillis, byte[] request) {
        List<TableSet.Change> changes = new ArrayList<>(cancel(data, name));
        ByteBuffer row = ByteBuffer.allocate(HEADER_BYTES + request.length);
        changes.add(new TableSet.Change(
                BY_NAME,
                name,
                row.putLong(dueMillis).putLong(plannedMillis).put(request).array()));
        changes.add(new TableSet.Change(BY_TIME, RowMap.keyOf(dueMillis) + name, new byte[0]));
        return changes;
    }

    /** Returns the JSON of the command in a row. */
    public static byte[] jsonOf(byte[] row) {
        return Arrays.copyOfRange(row, HEADER_BYTES + 2, row.length);
    }

    /** Returns a row with the same times and another command. */
    public static byte[] withJson(byte[] row, byte[] json) {
        return ByteBuffer.allocate(HEADER_BYTES + 2 + json.length)
                .put(row, 0, HEADER_BYTES + 2)
                .put(json)
                .array();
    }

    static long plannedMillisOf(byte[] row) {
        return ByteBuffer.wrap(row).getLong(Long.BYTES);
    }

    static byte[] requestOf(byte[] row) {
        return Arrays.copyOfRange(row, HEADER_BYTES, row.length);
    }
}
