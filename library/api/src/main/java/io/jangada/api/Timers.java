package io.jangada.api;

import static java.util.Objects.requireNonNull;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Commands that wait for a time, as a part of the state of a {@link StateMachine}.
 *
 * <pre>{@code
 * public long nextTimerMillis() {
 *     return timers.nextMillis();
 * }
 *
 * public void timeReached(long index, long term, long epochMillis) {
 *     timers.runDue(epochMillis, command -> apply(index, term, command));
 * }
 * }</pre>
 *
 * <p>Change the timers only while an entry is applied, and include {@link #toBytes} in each snapshot. Each timer then
 * takes effect exactly once. All times are in milliseconds since 1970. Not thread-safe.
 */
public final class Timers {
    /** The time of the next timer if there is none. */
    public static final long NEVER = Long.MAX_VALUE;

    private static final int VERSION = 1;

    private record Due(long epochMillis, String key) {}

    private final Map<String, Due> byKey = new TreeMap<>();
    private final SortedMap<Due, byte[]> commands =
            new TreeMap<>(Comparator.comparingLong(Due::epochMillis).thenComparing(Due::key));

    /** Creates an empty set of timers. */
    public Timers() {}

    /**
     * Sets a timer, and replaces the one with the same key.
     *
     * @param epochMillis the time. Compute it from the command or from {@link StateMachine#timeReached}, never from a
     *     clock
     * @param command the bytes for the action of {@link #runDue}, which are copied
     */
    public void schedule(String key, long epochMillis, byte[] command) {
        byte[] copy = requireNonNull(command, "command").clone();
        cancel(key);
        Due due = new Due(epochMillis, key);
        byKey.put(key, due);
        commands.put(due, copy);
    }

    /** Removes the timer with this key. Returns whether there was one. */
    public boolean cancel(String key) {
        Due due = byKey.remove(requireNonNull(key, "key"));
        return due != null && commands.remove(due) != null;
    }

    /** Returns the number of timers. */
    public int size() {
        return byKey.size();
    }

    /** Returns the time of the earliest timer, or {@link #NEVER}. */
    public long nextMillis() {
        return commands.isEmpty() ? NEVER : commands.firstKey().epochMillis();
    }

    /**
     * Removes each timer up to this time and passes its command to the action, in order of time and then of key. The
     * action may set and cancel timers. Each key runs at most once in a call.
     */
    public void runDue(long epochMillis, Consumer<byte[]> action) {
        requireNonNull(action, "action");
        List<Due> all = new ArrayList<>();
        for (Due due : commands.keySet()) {
            if (due.epochMillis() > epochMillis) {
                break;
            }
            all.add(due);
        }
        for (Due due : all) {
            byte[] command = commands.remove(due);
            if (command != null) {
                byKey.remove(due.key());
                action.accept(command);
            }
        }
    }

    /** Returns all timers for a snapshot. Equal timers have equal bytes. */
    public byte[] toBytes() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(VERSION);
            out.writeInt(commands.size());
            for (Map.Entry<Due, byte[]> timer : commands.entrySet()) {
                out.writeLong(timer.getKey().epochMillis());
                // Not UTF-8, which would change a key with an unpaired surrogate.
                out.writeInt(timer.getKey().key().length() * Character.BYTES);
                out.writeChars(timer.getKey().key());
                out.writeInt(timer.getValue().length);
                out.write(timer.getValue());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Reads the result of {@link #toBytes}, and no further byte. */
    public static Timers readFrom(InputStream state) throws IOException {
        DataInputStream in = new DataInputStream(requireNonNull(state, "state"));
        int version = in.readUnsignedByte();
        int count = in.readInt();
        if (version != VERSION || count < 0) {
            throw malformed("version " + version + " with " + count + " timers");
        }
        Timers timers = new Timers();
        for (int i = 0; i < count; i++) {
            long epochMillis = in.readLong();
            String key = ByteBuffer.wrap(readField(in)).asCharBuffer().toString();
            timers.schedule(key, epochMillis, readField(in));
        }
        return timers;
    }

    private static byte[] readField(DataInputStream in) throws IOException {
        int length = in.readInt();
        byte[] field = in.readNBytes(Math.max(0, length));
        if (field.length != length) {
            throw malformed("a field of " + length + " bytes");
        }
        return field;
    }

    private static IOException malformed(String found) {
        return new IOException("Cannot read timers: " + found + " is not a result of Timers.toBytes. Read the parts of"
                + " a snapshot in the order in which they were written");
    }
}
