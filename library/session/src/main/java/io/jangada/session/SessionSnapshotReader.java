package io.jangada.session;

import io.jangada.api.internal.NoSessionException;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/**
 * Reads the {@link SessionTable} from a {@link SessionSnapshot}. The next byte in the stream then belongs to the
 * wrapped state machine.
 */
final class SessionSnapshotReader {
    static final String NO_TABLE = "The snapshot does not start with a session table. Probably it was taken before the"
            + " state machine was wrapped in a SessionStateMachine. " + NoSessionException.MIGRATION;

    private final SessionLimits initialLimits;
    private final DataInputStream in;

    SessionSnapshotReader(SessionLimits initialLimits, InputStream in) {
        this.initialLimits = initialLimits;
        this.in = new DataInputStream(in);
    }

    SessionTable read() throws IOException {
        try {
            return table();
        } catch (EOFException e) {
            SessionFormatException cut = new SessionFormatException("The snapshot is truncated in its session table");
            cut.initCause(e);
            throw cut;
        }
    }

    private SessionTable table() throws IOException {
        int magic = in.readInt();
        if (magic != SessionSnapshot.MAGIC) {
            throw new SessionFormatException(NO_TABLE);
        }
        byte version = in.readByte();
        if (version < SessionTable.FIRST_VERSION || version > SessionTable.ORDERED_VERSION) {
            throw new SessionFormatException("The session table in the snapshot has version " + version
                    + ", but this program knows only versions up to " + SessionTable.ORDERED_VERSION);
        }
        requireSameStart(limits(), initialLimits);
        SessionLimits limits = limits();
        long logTimeMillis = between("log time", in.readLong(), 0, SessionCommand.MAX_NOW_MILLIS);
        SessionTable table = new SessionTable(limits, logTimeMillis);
        table.keepsOrder = version == SessionTable.ORDERED_VERSION;
        long count = between("number of sessions", in.readInt(), 0, Integer.MAX_VALUE);
        long lastUsedMillis = 0;
        for (long read = 0; read < count; read++) {
            long sessionId = between("session id", in.readLong(), 1, Long.MAX_VALUE);
            lastUsedMillis = between("last use", in.readLong(), lastUsedMillis, logTimeMillis);
            table.add(sessionId, session(lastUsedMillis));
            if (table.size() != read + 1) {
                throw new SessionFormatException(
                        "The session table in the snapshot has session " + sessionId + " twice");
            }
        }
        return table;
    }

    /** Checks that this node has the initial limits of its group. */
    static void requireSameStart(SessionLimits ofGroup, SessionLimits ofNode) throws SessionFormatException {
        if (!ofGroup.equals(ofNode)) {
            throw new SessionFormatException(
                    "The group started with " + ofGroup + ", but the SessionStateMachine of this node with " + ofNode
                            + ". Use the limits of the group on all nodes. To change them, propose"
                            + " SessionCommand.setLimits");
        }
    }

    private SessionState session(long lastUsedMillis) throws IOException {
        long acknowledged = between("acknowledged", in.readLong(), 0, Long.MAX_VALUE);
        SessionState session = new SessionState(lastUsedMillis, acknowledged);
        long previous = acknowledged;
        for (long left = between("number of results", in.readInt(), 0, Integer.MAX_VALUE); left > 0; left--) {
            long sequence = in.readLong();
            if (sequence <= previous) {
                throw new SessionFormatException("The session table in the snapshot has sequence " + sequence
                        + " after " + previous + "; sequences must increase and be greater than the acknowledged one");
            }
            int length = (int) between("length of a result", in.readInt(), 0, Integer.MAX_VALUE);
            byte[] result = in.readNBytes(length); // Allocates only for bytes that exist, even if the length is wrong.
            if (result.length < length) {
                throw new EOFException();
            }
            session.store(sequence, result);
            previous = sequence;
        }
        return session;
    }

    private SessionLimits limits() throws IOException {
        byte[] bytes = new byte[LimitsCodec.BYTES];
        in.readFully(bytes);
        return LimitsCodec.get(ByteBuffer.wrap(bytes));
    }

    private static long between(String name, long value, long least, long most) throws SessionFormatException {
        if (value < least || value > most) {
            throw new SessionFormatException("The session table in the snapshot has " + name + " " + value
                    + "; it must be " + least + " to " + most);
        }
        return value;
    }
}
