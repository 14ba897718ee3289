package io.jangada.objects.outcome;

import io.jangada.objects.json.BindingScope;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Stores scheduled commands in two tables: one by name, and an index by time.
 *
 * <p>A line with <i>notes</i>, a JSON object, can follow the JSON of a command. A leader of 0.7.0 ignores that line,
 * and would remove a repeating command or a job after one run. So their JSON has a third item, for which that leader
 * rejects and postpones them.
 */
public final class TimerRows {
    public static final String BY_NAME = "timers";
    public static final String BY_TIME = "due";

    /** The note with the name of a repeating command or a job, which schedules itself again. Others lack it. */
    public static final String NAME = "name";

    /** The notes with the number of failures since the last success, and with the latest one. */
    public static final String FAILURES = "failures";

    public static final String ERROR = "error";

    private static final byte[] THIRD_ITEM = {',', '0', ']'};
    private static final int HEADER_BYTES = 2 * Long.BYTES;

    private TimerRows() {}

    /** Returns the changes that remove a timer. They are empty if it does not exist. */
    public static List<TableSet.Change> cancel(TableSet data, String name) {
        byte[] row = data.table(BY_NAME).rows().get(name);
        return row == null
                ? List.of()
                : List.of(
                        new TableSet.Change(BY_NAME, name, null),
                        new TableSet.Change(BY_TIME, RowMap.keyOf(dueMillisOf(row)) + name, null));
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

    /** Returns the changes that give an existing timer another time and request. It keeps its pause. */
    public static List<TableSet.Change> move(TableSet data, String name, byte[] row, long dueMillis, byte[] request) {
        return schedule(data, name, dueMillis, dueMillis + plannedMillisOf(row) - dueMillisOf(row), request);
    }

    /** Returns whether a change stores a job or a repeating command. */
    static boolean storesRecurring(TableSet.Change change) {
        byte[] row = change.value();
        return change.table().equals(BY_NAME) && row != null && notesOf(row).has(NAME);
    }

    /** Returns the request with the JSON of a command and these notes. */
    public static byte[] request(byte[] json, ObjectNode notes) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        if (notes.has(NAME)) {
            out.write(json, 0, json.length - 1);
            out.writeBytes(THIRD_ITEM);
        } else {
            out.writeBytes(json);
        }
        if (!notes.isEmpty()) {
            out.write('\n');
            out.writeBytes(bytesOf(notes));
        }
        return RequestCodec.forLog(OutcomeMachine.COMMAND, out.toByteArray());
    }

    /** Returns JSON as one line. Unlike {@code toString}, it keeps unpaired surrogates. */
    public static byte[] bytesOf(JsonNode json) {
        return BindingScope.TREES.writeValueAsBytes(json);
    }

    /** Returns a copy of the notes in a row or in its request. */
    public static ObjectNode notesOf(byte[] bytes) {
        int end = endOfJson(bytes);
        return end == bytes.length
                ? BindingScope.TREES.createObjectNode()
                : (ObjectNode) BindingScope.parse(bytes, end);
    }

    /** The JSON of a command is an array, and the notes contain no line break. */
    private static int endOfJson(byte[] bytes) {
        if (bytes[bytes.length - 1] != '}') {
            return bytes.length;
        }
        int end = bytes.length - 1;
        while (bytes[end] != '\n') {
            end--;
        }
        return end;
    }

    /** Returns the JSON of the command in a row. */
    public static byte[] jsonOf(byte[] row) {
        return jsonAt(row, HEADER_BYTES + RequestCodec.HEADER_BYTES);
    }

    /** Returns the JSON of the command that starts at this offset of a row or a request. */
    public static byte[] jsonAt(byte[] bytes, int offset) {
        if (!notesOf(bytes).has(NAME)) {
            return Arrays.copyOfRange(bytes, offset, endOfJson(bytes));
        }
        byte[] json = Arrays.copyOfRange(bytes, offset, endOfJson(bytes) - THIRD_ITEM.length + 1);
        json[json.length - 1] = ']';
        return json;
    }

    /** Returns a row with another command, for a migration. It erases the error, which can have dropped values. */
    public static byte[] withJson(byte[] row, byte[] json) {
        ObjectNode notes = notesOf(row);
        notes.remove(ERROR);
        byte[] request = request(json, notes);
        return ByteBuffer.allocate(HEADER_BYTES + request.length)
                .put(row, 0, HEADER_BYTES)
                .put(request)
                .array();
    }

    public static long dueMillisOf(byte[] row) {
        return ByteBuffer.wrap(row).getLong();
    }

    static long plannedMillisOf(byte[] row) {
        return ByteBuffer.wrap(row).getLong(Long.BYTES);
    }

    public static byte[] requestOf(byte[] row) {
        return Arrays.copyOfRange(row, HEADER_BYTES, row.length);
    }
}
