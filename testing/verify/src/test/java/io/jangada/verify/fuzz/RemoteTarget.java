package io.jangada.verify.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.api.GroupId;
import io.jangada.api.ReadLevel;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.remote.wire.FailureKind;
import io.jangada.remote.wire.FrameBody;
import io.jangada.remote.wire.FrameReader;
import io.jangada.remote.wire.FrameType;
import io.jangada.remote.wire.FrameWriter;
import io.jangada.remote.wire.Payload;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionCommand;
import io.jangada.session.SessionFormatException;
import io.jangada.session.SessionLimits;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import io.jangada.verify.fuzz.Pieces.Piece;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** The protocol of remote clients in both directions, the session commands in it, and the snapshot of the sessions. */
final class RemoteTarget implements FuzzTarget {
    /** The kind of a piece that is a snapshot. Each other piece is one read from the connection. */
    private static final int SNAPSHOT = 1;

    private static final int MAX_PAYLOAD_BYTES = 64 << 10;

    /** Returns each command as its result. */
    private static final class Echo implements StateMachine<String>, StateSnapshot {
        @Override
        public String apply(long index, long term, byte[] command) {
            return new String(command, UTF_8);
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            return Optional.of(this);
        }

        @Override
        public void restore(long index, long term, InputStream state) {}

        @Override
        public void writeTo(OutputStream out) {}

        @Override
        public void close() {}
    }

    /** Admits frames as a connection does, and applies their commands. */
    private static final class Receiver implements FrameReader.Receiver {
        final SessionStateMachine<String> sessions = new SessionStateMachine<>(new Echo(), ResultCodec.TEXT);
        private long index;

        @Override
        public boolean admit(FrameType type, long request, int bodyBytes) {
            return type.payloadBytes(bodyBytes) <= MAX_PAYLOAD_BYTES;
        }

        @Override
        public void receive(long request, FrameBody message) {
            if (message instanceof FrameBody.Command command) {
                sessions.apply(++index, 1, command.payload().bytes());
            }
        }

        byte[] snapshot() throws IOException {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            try (StateSnapshot state = sessions.snapshot().orElseThrow()) {
                state.writeTo(out);
            }
            return out.toByteArray();
        }
    }

    @Override
    public List<byte[]> startInputs() throws IOException {
        Payload text = new Payload("abc".getBytes(UTF_8));
        byte[] requests = connection(
                new FrameBody.Hello(1, 4, "group"),
                new FrameBody.Ping(),
                command(SessionCommand.open(1)),
                command(SessionCommand.of(1, 1, 0, 2, text.bytes())),
                command(SessionCommand.keepAlive(1, 0, 3)),
                command(SessionCommand.setLimits(SessionLimits.DEFAULT.withMaxSessions(2), 4)),
                command(SessionCommand.close(2, 5)),
                new FrameBody.Query(ReadLevel.boundedStale(Duration.ofSeconds(1)), text));
        byte[] replies = connection(
                new FrameBody.Welcome(1, Samples.ONE, 1_000),
                new FrameBody.Refusal("no"),
                new FrameBody.View(2, Samples.TWO, List.of("a:1", "[::1]:2")),
                new FrameBody.Result(text),
                new FrameBody.SessionStatus(new SessionReply.Opened<>(1, 1_000)),
                new FrameBody.Failure(FailureKind.OVERLOADED, "later"));
        GroupId group = new GroupId(7);
        byte[] ofHosts = connection(
                new FrameBody.Hello(3, 3, "hosts"),
                new FrameBody.Watch(group),
                new FrameBody.Select(group),
                new FrameBody.GroupCommand(9, new FrameBody.Command(1_000, new Payload(SessionCommand.open(1)))),
                new FrameBody.GroupSession(9, new FrameBody.SessionStatus(new SessionReply.Opened<>(1, 1_000))),
                new FrameBody.GroupView(group, Samples.ONE, new FrameBody.View(2, Samples.TWO, List.of("a:1"))),
                new FrameBody.GroupLeft(group));
        Receiver receiver = new Receiver();
        new FrameReader().read(Unpooled.wrappedBuffer(requests), receiver);
        return List.of(
                Pieces.join(Pieces.piece(0, requests)),
                Pieces.join(Pieces.piece(0, ofHosts)),
                Pieces.join(
                        Pieces.piece(0, Arrays.copyOf(replies, 20)),
                        Pieces.piece(0, Arrays.copyOfRange(replies, 20, replies.length))),
                Pieces.join(Pieces.piece(SNAPSHOT, receiver.snapshot()), Pieces.piece(0, requests)));
    }

    private static FrameBody command(byte[] bytes) {
        return new FrameBody.Command(1_000, new Payload(bytes));
    }

    private static byte[] connection(FrameBody... messages) {
        ByteBuf out = FrameWriter.preface(Unpooled.buffer());
        for (FrameBody message : messages) {
            FrameWriter.frame(out, 1, message);
        }
        return ByteBufUtil.getBytes(out);
    }

    @Override
    public boolean accepts(byte[] input) throws Exception {
        Receiver receiver = new Receiver();
        FrameReader reader = new FrameReader();
        for (Piece piece : Pieces.split(input)) {
            boolean accepted = piece.kind() == SNAPSHOT
                    ? Rejection.passes(
                            SessionFormatException.class,
                            () -> receiver.sessions.restore(1, 1, new ByteArrayInputStream(piece.bytes())))
                    : Rejection.passes(
                            ProtocolException.class,
                            () -> reader.read(Unpooled.wrappedBuffer(piece.bytes()), receiver));
            if (!accepted) {
                return false;
            }
        }
        // No command may lead to a state whose snapshot the next start rejects.
        new Receiver().sessions.restore(1, 1, new ByteArrayInputStream(receiver.snapshot()));
        return true;
    }

    /** The largest frame without a payload has 256 KiB. */
    @Override
    public long fixedBytes() {
        return 512 << 10;
    }
}
