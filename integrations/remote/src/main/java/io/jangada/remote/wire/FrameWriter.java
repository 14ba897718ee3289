package io.jangada.remote.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.api.ReadLevel;
import io.jangada.session.SessionReply;
import io.netty.buffer.ByteBuf;
import java.time.Duration;

/** Encodes messages as {@link FrameType} describes. */
public final class FrameWriter {
    /** Longer texts are shortened, so that they fit into a frame in any language. */
    private static final int MAX_TEXT_CHARS = 1_000;

    private static final Duration LONGEST_LAG = Duration.ofNanos(Long.MAX_VALUE);

    private FrameWriter() {}

    /** Appends the bytes that start a connection, and returns the buffer. */
    public static ByteBuf preface(ByteBuf out) {
        return out.writeInt(FrameType.MAGIC);
    }

    /** Appends a frame, and returns the buffer. */
    public static ByteBuf frame(ByteBuf out, long request, FrameBody message) {
        int start = out.writerIndex();
        int body = out.writeByte(0).writeLong(request).writeInt(0).writerIndex();
        FrameType type = body(out, message);
        return out.setByte(start, type.code).setInt(body - Integer.BYTES, out.writerIndex() - body);
    }

    private static FrameType body(ByteBuf out, FrameBody message) {
        if (message instanceof FrameBody.Command command) {
            out.writeInt(command.timeoutMillis()).writeBytes(command.payload().bytes());
            return FrameType.COMMAND;
        } else if (message instanceof FrameBody.GroupCommand bound) {
            body(out.writeLong(bound.identity()), bound.command());
            return FrameType.GROUP_COMMAND;
        } else if (message instanceof FrameBody.Result result) {
            out.writeBytes(result.payload().bytes());
            return FrameType.RESULT;
        } else if (message instanceof FrameBody.Select select) {
            out.writeLong(select.group().value());
            return FrameType.SELECT;
        } else if (message instanceof FrameBody.Query query) {
            level(out, query.level());
            out.writeBytes(query.payload().bytes());
            return FrameType.QUERY;
        } else if (message instanceof FrameBody.SessionStatus status) {
            session(out, status.reply());
            return FrameType.SESSION;
        } else if (message instanceof FrameBody.GroupSession bound) {
            body(out.writeLong(bound.identity()), bound.status());
            return FrameType.GROUP_SESSION;
        } else if (message instanceof FrameBody.Failure failure) {
            text(out.writeByte(failure.kind().code), failure.kind().prefix + failure.reason());
            return FrameType.FAILURE;
        }
        return controlBody(out, message);
    }

    private static FrameType controlBody(ByteBuf out, FrameBody message) {
        if (message instanceof FrameBody.View view) {
            view(out, view);
            return FrameType.VIEW;
        } else if (message instanceof FrameBody.GroupView view) {
            view(out.writeLong(view.group().value()).writeLong(view.node().value()), view.view());
            return FrameType.GROUP_VIEW;
        } else if (message instanceof FrameBody.Watch watch) {
            out.writeLong(watch.group().value());
            return FrameType.WATCH;
        } else if (message instanceof FrameBody.GroupLeft left) {
            out.writeLong(left.group().value());
            return FrameType.GROUP_LEFT;
        } else if (message instanceof FrameBody.Hello hello) {
            text(out.writeByte(hello.lowestVersion()).writeByte(hello.highestVersion()), hello.group());
            return FrameType.HELLO;
        } else if (message instanceof FrameBody.Welcome welcome) {
            out.writeByte(welcome.version()).writeLong(welcome.node().value()).writeInt(welcome.idleTimeoutMillis());
            return FrameType.WELCOME;
        } else if (message instanceof FrameBody.Refusal refusal) {
            text(out, refusal.reason());
            return FrameType.REFUSAL;
        }
        return FrameType.PING;
    }

    private static void view(ByteBuf out, FrameBody.View view) {
        out.writeLong(view.term()).writeLong(view.leader().value());
        out.writeByte(view.addresses().size());
        view.addresses().forEach(address -> text(out, address));
        if (view.identity() != 0) {
            out.writeLong(view.identity());
        }
    }

    private static void level(ByteBuf out, ReadLevel level) {
        if (level instanceof ReadLevel.BoundedStale stale) {
            Duration lag = stale.maxLag();
            out.writeByte(3).writeLong(lag.compareTo(LONGEST_LAG) > 0 ? Long.MAX_VALUE : lag.toNanos());
        } else if (level instanceof ReadLevel.Local) {
            out.writeByte(2).writeLong(0);
        } else {
            out.writeByte(level instanceof ReadLevel.Lease ? 1 : 0).writeLong(0);
        }
    }

    private static void session(ByteBuf out, SessionReply<FrameBody> reply) {
        if (reply instanceof SessionReply.Opened<FrameBody> opened) {
            out.writeByte(0).writeLong(opened.sessionId()).writeLong(opened.timeToLiveMillis());
        } else if (reply instanceof SessionReply.Expired<FrameBody> expired) {
            out.writeByte(3).writeLong(expired.sessionId()).writeLong(0);
        } else {
            out.writeByte(reply instanceof SessionReply.Alive<FrameBody> ? 1 : 2)
                    .writeZero(2 * Long.BYTES);
        }
    }

    private static void text(ByteBuf out, String text) {
        String fitting = text.length() > MAX_TEXT_CHARS ? text.substring(0, MAX_TEXT_CHARS) + "..." : text;
        byte[] bytes = fitting.getBytes(UTF_8);
        out.writeShort(bytes.length).writeBytes(bytes);
    }
}
