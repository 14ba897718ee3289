package io.jangada.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.remote.wire.FrameBody;
import io.jangada.remote.wire.FrameReader;
import io.jangada.remote.wire.FrameType;
import io.jangada.remote.wire.FrameWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A socket that sends any frames to a server of a test. */
final class RawClient implements AutoCloseable, FrameReader.Receiver {
    private final Socket socket = new Socket();
    private final FrameReader reader = new FrameReader();
    private final List<FrameBody> received = new ArrayList<>();

    RawClient(InetSocketAddress server) throws IOException {
        socket.setSoTimeout(60_000);
        socket.setTcpNoDelay(true);
        socket.connect(server);
        write(FrameWriter.preface(Unpooled.buffer()));
    }

    RawClient greet() throws IOException {
        assertThat(ask(new FrameBody.Hello(1, 4, "default")))
                .isInstanceOfSatisfying(
                        FrameBody.Welcome.class,
                        welcome -> assertThat(welcome.version()).isEqualTo(4));
        return this;
    }

    static ByteBuf frame(FrameBody message) {
        return FrameWriter.frame(Unpooled.buffer(), 1, message);
    }

    void write(ByteBuf bytes) throws IOException {
        socket.getOutputStream().write(ByteBufUtil.getBytes(bytes));
    }

    @Nullable
    FrameBody ask(FrameBody message) throws IOException {
        write(frame(message));
        return next();
    }

    /** Returns the next message except views, or null at the end of the connection. */
    @Nullable
    FrameBody next() throws IOException {
        byte[] bytes = new byte[1 << 16];
        while (received.isEmpty()) {
            int count = socket.getInputStream().read(bytes);
            if (count < 0) {
                return null;
            }
            reader.read(Unpooled.wrappedBuffer(bytes, 0, count), this);
        }
        return received.remove(0);
    }

    /** Stops sending, and waits until the server has closed the connection. */
    void disconnect() throws IOException {
        socket.shutdownOutput();
        assertThat(next()).isNull();
    }

    @Override
    public boolean admit(FrameType type, long request, int bodyBytes) {
        return type != FrameType.VIEW;
    }

    @Override
    public void receive(long request, FrameBody message) {
        received.add(message);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
