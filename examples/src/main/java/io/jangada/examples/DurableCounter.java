package io.jangada.examples;

import io.jangada.api.StateSnapshot;
import io.jangada.session.DurableStateMachine;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * A counter that stores its sum and its sessions in one file, so that a restart applies only later commands. A real
 * program would use a transaction of its database in {@link #commit}.
 */
public final class DurableCounter implements DurableStateMachine<String> {
    private final Path file;
    private final Map<String, byte[]> sessions = new TreeMap<>();
    private long sum;
    private long index;
    private long term;

    /** Continues with this file, if it exists. */
    public DurableCounter(Path file) throws IOException {
        this.file = file;
        if (Files.exists(file)) {
            try (DataInputStream in = new DataInputStream(Files.newInputStream(file))) {
                index = in.readLong();
                term = in.readLong();
                sum = in.readLong();
                for (int left = in.readInt(); left > 0; left--) {
                    sessions.put(in.readUTF(), in.readNBytes(in.readInt()));
                }
            }
        }
    }

    /** Adds the first byte of the command. The change is only in memory until the next commit. */
    @Override
    public String apply(long entryIndex, long entryTerm, byte[] command) {
        sum += command.length == 0 ? 0 : command[0];
        return Long.toString(sum);
    }

    @Override
    public long lastApplied() {
        return index;
    }

    @Override
    public long lastAppliedTerm() {
        return term;
    }

    @Override
    public Map<String, byte[]> storedSessions() {
        return sessions;
    }

    @Override
    public void commit(long lastIndex, long lastTerm, Map<String, byte[]> written, Set<String> deleted)
            throws IOException {
        index = lastIndex;
        term = lastTerm;
        deleted.forEach(sessions::remove);
        sessions.putAll(written);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeLong(index);
        out.writeLong(term);
        out.writeLong(sum);
        out.writeInt(sessions.size());
        for (Map.Entry<String, byte[]> record : sessions.entrySet()) {
            out.writeUTF(record.getKey());
            out.writeInt(record.getValue().length);
            out.write(record.getValue());
        }
        // The new file is durable before it gets the name, so a power failure leaves one whole commit.
        Path next = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(next);
        Files.write(next, bytes.toByteArray(), StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public Optional<StateSnapshot> snapshot() {
        return Optional.of(
                StateSnapshot.of(ByteBuffer.allocate(Long.BYTES).putLong(sum).array()));
    }

    @Override
    public void restore(long lastIndex, long lastTerm, InputStream state, Map<String, byte[]> records)
            throws IOException {
        sum = new DataInputStream(state).readLong();
        sessions.clear();
        commit(lastIndex, lastTerm, records, Set.of());
    }
}
