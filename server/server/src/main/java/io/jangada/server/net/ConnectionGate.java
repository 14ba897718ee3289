package io.jangada.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps gRPC clients away from a member that cannot serve them. Such a client sends calls only over connections on
 * which it has received the server's SETTINGS frame, so a closed gate delays that frame. Thread-safe.
 */
public final class ConnectionGate {
    /**
     * The value of SETTINGS_MAX_HEADER_LIST_SIZE ("JG" in ASCII) with which a client passes a closed gate. It is for
     * clients that ask one member for its state. The client of gRPC can send no setting of its own.
     */
    public static final int DIRECT_HEADER_BYTES = 0x4a47;

    private static final int PREFACE_BYTES = 24;
    private static final int SETTING_BYTES = 6;

    /** A client that waits has sent about a hundred bytes. */
    private static final int MAX_HELD_BYTES = 1 << 10;

    /** The states of a gate. */
    public enum State {
        CLOSED,
        OPEN
    }

    /** The kinds of clients, by the first bytes of HTTP/2. */
    enum Client {
        /** Its first frame is incomplete. */
        UNKNOWN,
        /** Has sent no request, and can use another member. */
        WAITING,
        /** Wants this member, or has sent its request without waiting, as browsers and probes do. */
        DIRECT
    }

    private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();
    private volatile State state;

    public ConnectionGate(State state) {
        this.state = state;
    }

    State state() {
        return state;
    }

    /** Completes the connections that wait, or asks the clients that have passed to use other members. */
    public synchronized void set(State next) {
        if (state != next) {
            state = next;
            listeners.forEach(Runnable::run);
        }
    }

    /** Runs the action on the event loop of a connection after each change. */
    void onChange(Channel channel, Runnable action) {
        Runnable listener = () -> channel.eventLoop().execute(action);
        listeners.add(listener);
        channel.closeFuture().addListener(closed -> listeners.remove(listener));
    }

    /** Classifies a client by all bytes that it has sent (RFC 9113, §3.4, §4.1 and §6.5.1). Consumes none of them. */
    static Client clientOf(ByteBuf received) {
        if (received.readableBytes() > MAX_HELD_BYTES) {
            return Client.DIRECT;
        }
        Client client = Client.UNKNOWN;
        int frame = received.readerIndex() + PREFACE_BYTES;
        while (frame + Http2CodecUtil.FRAME_HEADER_LENGTH <= received.writerIndex()) {
            int payload = frame + Http2CodecUtil.FRAME_HEADER_LENGTH;
            int end = payload + received.getUnsignedMedium(frame);
            if (end > received.writerIndex()) {
                break;
            }
            byte type = received.getByte(frame + 3);
            if (type == Http2FrameTypes.HEADERS
                    || (type == Http2FrameTypes.SETTINGS && isDirect(received, payload, end))) {
                return Client.DIRECT;
            }
            client = Client.WAITING;
            frame = end;
        }
        return client;
    }

    private static boolean isDirect(ByteBuf settings, int start, int end) {
        for (int at = start; at + SETTING_BYTES <= end; at += SETTING_BYTES) {
            if (settings.getChar(at) == Http2CodecUtil.SETTINGS_MAX_HEADER_LIST_SIZE
                    && settings.getInt(at + Character.BYTES) == DIRECT_HEADER_BYTES) {
                return true;
            }
        }
        return false;
    }
}
