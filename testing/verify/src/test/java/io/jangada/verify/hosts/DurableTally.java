package io.jangada.verify.hosts;

import io.jangada.session.DurableStateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** A tally with its sessions in a file. Only some commits reach the file, so a restart finds an earlier state. */
final class DurableTally extends Tally implements DurableStateMachine<String> {
    private static final int COMMITS_PER_WRITE = 25;

    private final Path file;
    private final Map<String, byte[]> records = new HashMap<>();
    private long index;
    private long term;
    private long commits;

    DurableTally(Path file) throws IOException {
        this.file = file;
        if (Files.exists(file)) {
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(Files.readAllBytes(file)));
            index = in.readLong();
            term = in.readLong();
            decode(in);
            for (int left = in.readInt(); left > 0; left--) {
                records.put(in.readUTF(), in.readNBytes(in.readInt()));
            }
        }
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
        return records;
    }

    @Override
    public void commit(long lastIndex, long lastTerm, Map<String, byte[]> written, Set<String> deleted)
            throws IOException {
        index = lastIndex;
        term = lastTerm;
        deleted.forEach(records::remove);
        records.putAll(written);
        if (commits++ % COMMITS_PER_WRITE == 0) {
            write();
        }
    }

    @Override
    public void restore(long lastIndex, long lastTerm, InputStream state, Map<String, byte[]> sessions)
            throws IOException {
        decode(state);
        records.clear();
        commits = 0;
        commit(lastIndex, lastTerm, sessions, Set.of());
    }

    private void write() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeLong(index);
        out.writeLong(term);
        out.write(encode());
        out.writeInt(records.size());
        for (Map.Entry<String, byte[]> record : records.entrySet()) {
            out.writeUTF(record.getKey());
            out.writeInt(record.getValue().length);
            out.write(record.getValue());
        }
        Path next = Files.write(file.resolveSibling(file.getFileName() + ".new"), bytes.toByteArray());
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
