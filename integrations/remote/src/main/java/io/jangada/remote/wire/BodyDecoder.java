package io.jangada.remote.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.api.GroupId;
import io.jangada.api.ReadLevel;
import io.jangada.core.model.NodeId;
import io.jangada.session.SessionReply;
import io.jangada.transport.AddressReader;
import java.net.ProtocolException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Decodes the bodies of frames, which can contain any bytes. */
final class BodyDecoder {

    private BodyDecoder() {}

    static FrameBody decode(FrameType type, ByteBuffer in) throws ProtocolException {
        FrameBody message;
        try {
            message = fields(type, in);
        } catch (BufferUnderflowException e) {
            throw new ProtocolException("it sent a frame " + type + " that ends after " + in.limit() + " bytes");
        }
        if (in.hasRemaining()) {
            throw new ProtocolException("it sent a frame " + type + " with " + in.remaining() + " extra bytes");
        }
        return message;
    }

    private static FrameBody fields(FrameType type, ByteBuffer in) throws ProtocolException {
        return switch (type) {
            case HELLO -> new FrameBody.Hello(unsigned(in), unsigned(in), text(in));
            case PING -> new FrameBody.Ping();
            case COMMAND -> command(in);
            case QUERY -> new FrameBody.Query(level(in.get(), in.getLong()), rest(in));
            case WELCOME ->
                new FrameBody.Welcome(unsigned(in), new NodeId(in.getLong()), (int) positive("timeout", in.getInt()));
            case REFUSAL -> new FrameBody.Refusal(text(in));
            case VIEW -> view(in);
            case RESULT -> new FrameBody.Result(rest(in));
            case SESSION -> status(in);
            case FAILURE -> FailureKind.decode(in.get(), text(in));
            case SELECT -> new FrameBody.Select(new GroupId(in.getLong()));
            case WATCH -> new FrameBody.Watch(new GroupId(in.getLong()));
            case GROUP_VIEW -> new FrameBody.GroupView(new GroupId(in.getLong()), new NodeId(in.getLong()), view(in));
            case GROUP_LEFT -> new FrameBody.GroupLeft(new GroupId(in.getLong()));
            case GROUP_COMMAND -> new FrameBody.GroupCommand(in.getLong(), command(in));
            case GROUP_SESSION -> new FrameBody.GroupSession(in.getLong(), status(in));
        };
    }

    private static FrameBody.Command command(ByteBuffer in) throws ProtocolException {
        return new FrameBody.Command((int) positive("timeout", in.getInt()), rest(in));
    }

    private static FrameBody.SessionStatus status(ByteBuffer in) throws ProtocolException {
        return new FrameBody.SessionStatus(session(in.get(), in.getLong(), in.getLong()));
    }

    private static FrameBody.View view(ByteBuffer in) throws ProtocolException {
        return new FrameBody.View(
                in.getLong(), new NodeId(in.getLong()), addresses(in), in.remaining() >= Long.BYTES ? in.getLong() : 0);
    }

    private static ReadLevel level(int code, long lagNanos) throws ProtocolException {
        return switch (code) {
            case 0 -> ReadLevel.LINEARIZABLE;
            case 1 -> ReadLevel.LEASE;
            case 2 -> ReadLevel.LOCAL;
            case 3 -> ReadLevel.boundedStale(Duration.ofNanos(positive("lag", lagNanos)));
            default -> throw new ProtocolException("it sent the unknown read level " + code);
        };
    }

    private static SessionReply<FrameBody> session(int code, long id, long timeToLiveMillis) throws ProtocolException {
        return switch (code) {
            case 0 -> new SessionReply.Opened<>(positive("session", id), positive("time to live", timeToLiveMillis));
            case 1 -> new SessionReply.Alive<>();
            case 2 -> new SessionReply.Closed<>();
            case 3 -> new SessionReply.Expired<>(id);
            default -> throw new ProtocolException("it sent the unknown session state " + code);
        };
    }

    private static List<String> addresses(ByteBuffer in) throws ProtocolException {
        List<String> addresses = new ArrayList<>();
        for (int left = unsigned(in); left > 0; left--) {
            String address = text(in);
            if (AddressReader.HOST_AND_PORT.read(address) == null) {
                throw new ProtocolException("it sent an address that is not host:port");
            }
            addresses.add(address);
        }
        return addresses;
    }

    private static long positive(String name, long value) throws ProtocolException {
        if (value < 1) {
            throw new ProtocolException("it sent the " + name + " " + value + ", which must be positive");
        }
        return value;
    }

    private static int unsigned(ByteBuffer in) {
        return Byte.toUnsignedInt(in.get());
    }

    private static String text(ByteBuffer in) {
        byte[] bytes = new byte[Short.toUnsignedInt(in.getShort())];
        in.get(bytes);
        return new String(bytes, UTF_8);
    }

    private static Payload rest(ByteBuffer in) {
        byte[] bytes = new byte[in.remaining()];
        in.get(bytes);
        return new Payload(bytes);
    }
}
