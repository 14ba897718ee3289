package io.jangada.session;

import io.jangada.api.StateFile;
import io.jangada.api.StateSnapshot;
import io.jangada.api.internal.SessionFormat;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A copy of the session table, followed by the snapshot of the wrapped state machine.
 *
 * <pre>
 *   offset  size  field
 *        0     4  magic, "JSES"
 *        4     1  version: 2 if the table keeps the order of commands, otherwise 1
 *        5    24  initial limits of the group (encoded as in {@link SessionCommand})
 *       29    24  current limits
 *       53     8  log time in milliseconds
 *       61     4  number of sessions
 *   for each session, longest unused first:
 *        0     8  session id
 *        8     8  log time at its last use
 *       16     8  acknowledged
 *       24     4  number of results
 *     and for each of its results, by sequence:
 *        0     8  sequence
 *        8     4  n, length in bytes
 *       12     n  the result
 *   then, to the end, the output of the wrapped state machine
 * </pre>
 *
 * All numbers are big endian. The encoding has no checksum, because the snapshot store has one.
 *
 * <p>For a folder, and for the files of a {@link DurableStateMachine}, the table is a further file,
 * {@link #TABLE_FILE}. Other snapshots are always streams, because releases before 0.3.0 read only those.
 */
final class SessionSnapshot implements StateSnapshot {
    static final int MAGIC = SessionFormat.TABLE_MAGIC;
    static final String TABLE_FILE = "jangada-sessions";

    private static final int BUFFER_BYTES = 1 << 16;

    private final byte version;
    private final SessionLimits initialLimits;
    private final SessionLimits limits;
    private final long logTimeMillis;
    private final List<SessionTable.Row> sessions;
    private final StateSnapshot inner;
    private final boolean permitsFiles;

    SessionSnapshot(SessionLimits initialLimits, SessionTable table, StateSnapshot inner, boolean permitsFiles) {
        this.permitsFiles = permitsFiles;
        this.initialLimits = initialLimits;
        this.version = table.version();
        this.limits = table.limits();
        this.logTimeMillis = table.logTimeMillis();
        this.sessions = table.copy();
        this.inner = inner;
    }

    @Override
    public boolean isFrozen() {
        return inner.isFrozen();
    }

    @Override
    public List<StateFile> files() throws IOException {
        List<StateFile> files = new ArrayList<>(permitsFiles ? inner.files() : List.of());
        if (files.stream().anyMatch(file -> file.name().equals(TABLE_FILE))) {
            throw new IOException("Cannot add the session table to the snapshot: it has a file named " + TABLE_FILE
                    + ". Give that file another name");
        }
        if (!files.isEmpty()) {
            ByteArrayOutputStream table = new ByteArrayOutputStream();
            writeTable(table);
            files.add(StateFile.of(TABLE_FILE, table.toByteArray()));
        }
        return files;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        writeTable(out);
        WatchedStream state = new WatchedStream(out);
        inner.writeTo(state);
        if (!permitsFiles && !state.hasBytes && !inner.files().isEmpty()) {
            throw new IOException("Cannot take a snapshot with sessions: the state consists of files, and writeTo()"
                    + " writes nothing. Write the state there too, or implement DurableStateMachine");
        }
    }

    private void writeTable(OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(new BufferedOutputStream(out, BUFFER_BYTES));
        data.writeInt(MAGIC);
        data.writeByte(version);
        data.write(bytes(initialLimits));
        data.write(bytes(limits));
        data.writeLong(logTimeMillis);
        data.writeInt(sessions.size());
        for (SessionTable.Row each : sessions) {
            data.writeLong(each.sessionId());
            write(each.session(), data);
        }
        data.flush();
    }

    private static byte[] bytes(SessionLimits limits) {
        ByteBuffer bytes = ByteBuffer.allocate(LimitsCodec.BYTES);
        LimitsCodec.put(limits, bytes);
        return bytes.array();
    }

    private static void write(SessionState session, DataOutputStream data) throws IOException {
        data.writeLong(session.lastUsedMillis());
        data.writeLong(session.acknowledged());
        data.writeInt(session.count());
        for (int position = 0; position < session.count(); position++) {
            byte[] result = session.resultAt(position);
            data.writeLong(session.sequenceAt(position));
            data.writeInt(result.length);
            data.write(result);
        }
    }

    @Override
    public void close() {
        inner.close();
    }

    /** Records whether any byte is written. */
    private static final class WatchedStream extends FilterOutputStream {
        boolean hasBytes;

        WatchedStream(OutputStream out) {
            super(out);
        }

        @Override
        public void write(int value) throws IOException {
            hasBytes = true;
            out.write(value);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            hasBytes |= length > 0;
            out.write(bytes, offset, length);
        }
    }
}
