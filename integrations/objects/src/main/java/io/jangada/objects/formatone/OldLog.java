package io.jangada.objects.formatone;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.objects.outcome.ObjectVersion;
import io.jangada.objects.outcome.RequestCodec;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionStateMachine;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A snapshot of format 1, and its tail: the requests that the sessions have passed after it. It runs no code of the
 * user, so all members can apply the old entries.
 */
final class OldLog implements StateMachine<byte[]> {
    static final byte FORMAT = '1';
    static final int IDS_PER_MILLI = 1_000;

    private static final byte[] UNKNOWN =
            RequestCodec.Reply.UNKNOWN.withText("The data is being moved, and the result is not known");

    /** The content of a snapshot. The state is empty if the schema is. */
    static final class Base {
        String schema = "";
        long lastEventId;
        long eventChecksum;
        final NavigableMap<Long, byte[]> events = new TreeMap<>();
        long checkedBytes;
        String checkedCommands = "";
        byte[] state = {};
    }

    record Request(long index, long timeMillis, char kind, String text) {}

    final SessionStateMachine<byte[]> sessions = new SessionStateMachine<>(this, ResultCodec.BYTES);
    final Base base = new Base();
    final List<Request> tail = new ArrayList<>();

    /** True if the snapshot or a request has format 1. */
    boolean exists;

    @Override
    public byte[] apply(long index, long term, byte[] request) {
        if (request.length >= 2 && request[0] == FORMAT) {
            exists = true;
            String text = new String(request, 2, request.length - 2, UTF_8);
            tail.add(new Request(index, sessions.logTimeMillis(), (char) request[1], text));
        }
        return UNKNOWN;
    }

    @Override
    public void epochStarted(long index, long term, long start) {
        long used = Math.max(base.lastEventId, sessions.logTimeMillis() * IDS_PER_MILLI);
        base.lastEventId = ObjectVersion.numberInEpoch(used, start);
    }

    /** Ignores a snapshot of another format. */
    @Override
    public void restore(long index, long term, InputStream snapshot) throws IOException {
        DataInputStream in = new DataInputStream(snapshot);
        exists = in.readInt() == ObjectVersion.MAGIC && in.readByte() == FORMAT;
        if (exists) {
            base.schema = new String(in.readNBytes(in.readInt()), UTF_8);
            base.lastEventId = in.readLong();
            base.eventChecksum = in.readLong();
            for (int left = in.readInt(); left > 0; left--) {
                base.events.put(in.readLong(), in.readNBytes(in.readInt()));
            }
            base.checkedBytes = in.readLong();
            base.checkedCommands = new String(in.readNBytes(in.readInt()), UTF_8);
            base.state = in.readNBytes(in.readInt());
            // The checksum of a stream is verified at its end.
            if (in.read() >= 0) {
                throw new IOException("The snapshot continues after its state. Use an intact copy");
            }
        }
    }

    /** Writes format 1 again, which the start from a backup needs. That format has no place for a tail. */
    @Override
    public Optional<StateSnapshot> snapshot() {
        if (!tail.isEmpty()) {
            throw new IllegalStateException(MovingNode.WAITS);
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeInt(ObjectVersion.MAGIC);
            out.writeByte(FORMAT);
            writeBlock(out, base.schema.getBytes(UTF_8));
            out.writeLong(base.lastEventId);
            out.writeLong(base.eventChecksum);
            out.writeInt(base.events.size());
            for (Map.Entry<Long, byte[]> event : base.events.entrySet()) {
                out.writeLong(event.getKey());
                writeBlock(out, event.getValue());
            }
            out.writeLong(base.checkedBytes);
            writeBlock(out, base.checkedCommands.getBytes(UTF_8));
            writeBlock(out, base.state);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        return Optional.of(StateSnapshot.of(bytes.toByteArray()));
    }

    private static void writeBlock(DataOutputStream out, byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    /** The members have different snapshots, so only their sessions can be compared. */
    @Override
    public Optional<StateSnapshot> stateForDigest() {
        return Optional.of(StateSnapshot.of(new byte[] {FORMAT}));
    }
}
