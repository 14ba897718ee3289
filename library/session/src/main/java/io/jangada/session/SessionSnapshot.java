package io.jangada.session;

import io.jangada.api.StateSnapshot;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A copy of the session table, followed by the snapshot of the wrapped state machine.
 *
 * <pre>
 *   offset  size  field
 *        0     4  magic, "JSES"
 *        4     1  version, 1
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
 */
final class SessionSnapshot implements StateSnapshot {
    static final int MAGIC = 0x4A534553;
    static final byte VERSION = 1;

    private static final int BUFFER_BYTES = 1 << 16;

    private final SessionLimits initialLimits;
    private final SessionLimits limits;
    private final long logTimeMillis;
    private final List<SessionTable.Row> sessions;
    private final StateSnapshot inner;

    SessionSnapshot(SessionLimits initialLimits, SessionTable table, StateSnapshot inner) {
        this.initialLimits = initialLimits;
        this.limits = table.limits();
        this.logTimeMillis = table.logTimeMillis();
        this.sessions = table.copy();
        this.inner = inner;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(new BufferedOutputStream(out, BUFFER_BYTES));
        data.writeInt(MAGIC);
        data.writeByte(VERSION);
        data.write(bytes(initialLimits));
        data.write(bytes(limits));
        data.writeLong(logTimeMillis);
        data.writeInt(sessions.size());
        for (SessionTable.Row each : sessions) {
            data.writeLong(each.sessionId());
            write(each.session(), data);
        }
        data.flush();
        inner.writeTo(out);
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
}
