package io.jangada.examples;

import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** One shard of the {@link ShardedStore}: named counters. A command is a name, and adds 1 to that counter. */
public final class CounterShard implements StateMachine<String> {
    private static final int MAX_NAME_BYTES = 1_000;

    private final Map<String, Long> counters = new TreeMap<>();

    /** Returns the new value of the counter. */
    @Override
    public String apply(long index, long term, byte[] command) {
        if (command.length > MAX_NAME_BYTES) {
            return "the name is too long"; // Not an exception: clients can send any bytes.
        }
        return counters.merge(new String(command, StandardCharsets.UTF_8), 1L, Long::sum)
                .toString();
    }

    /** Answers the read of a client: returns the value of the counter with this name. */
    public byte[] query(byte[] name) {
        long value = counters.getOrDefault(new String(name, StandardCharsets.UTF_8), 0L);
        return Long.toString(value).getBytes(StandardCharsets.UTF_8);
    }

    /** Copies the counters. A replica that moves to another host starts from such a snapshot. */
    @Override
    public Optional<StateSnapshot> snapshot() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeInt(counters.size());
            for (Map.Entry<String, Long> counter : counters.entrySet()) {
                out.writeUTF(counter.getKey());
                out.writeLong(counter.getValue());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Optional.of(StateSnapshot.of(bytes.toByteArray()));
    }

    @Override
    public void restore(long index, long term, InputStream state) throws IOException {
        DataInputStream in = new DataInputStream(state);
        counters.clear();
        for (int left = in.readInt(); left > 0; left--) {
            counters.put(in.readUTF(), in.readLong());
        }
    }
}
