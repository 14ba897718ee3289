package io.jangada.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.server.net.Http2Frames;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** An HTTP/2 connection to a test port, on which the test controls each frame and the window for responses. */
final class FrameClient implements AutoCloseable {
    static final int OPEN_WINDOW = 1 << 30;

    private static final char INITIAL_WINDOW = 4;
    private static final int DATA = 0;

    private final TestPort port;
    private final Socket socket;
    private final DataInputStream input;
    private final Map<Integer, ByteString> received = new HashMap<>();
    private int lastStream = -1;

    FrameClient(TestPort port) throws IOException {
        this.port = port;
        int number = URI.create("http://" + port.authority()).getPort();
        this.socket = new Socket(InetAddress.getLoopbackAddress(), number);
        socket.setSoTimeout(60_000);
        socket.setTcpNoDelay(true);
        this.input = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        send(new Http2Frames().begin());
    }

    void send(Http2Frames frames) throws IOException {
        socket.getOutputStream().write(frames.toByteArray());
    }

    /** Sends a request of a stream. It must fit into one frame. */
    void send(int stream, MessageLite request) throws IOException {
        byte[] content = request.toByteArray();
        ByteBuffer prefixed = ByteBuffer.allocate(5 + content.length).put((byte) 0);
        send(new Http2Frames()
                .data(stream, prefixed.putInt(content.length).put(content).array()));
    }

    int newStream() {
        lastStream += 2;
        return lastStream;
    }

    /** Sends the headers of a call, and returns its stream. */
    int open(String method) throws IOException {
        send(new Http2Frames().headers(newStream(), method));
        return lastStream;
    }

    /** Starts a call with one request, and returns its stream. */
    int call(String method, MessageLite request) throws IOException {
        send(new Http2Frames().request(open(method), request.toByteArray()));
        return lastStream;
    }

    /** Sets how many bytes the server may send on each stream in total. */
    void setWindow(int bytes) throws IOException {
        send(new Http2Frames().setting(INITIAL_WINDOW, bytes));
    }

    /** Waits until the server has read all previous frames. */
    void awaitServer() throws IOException {
        long before = port.store().revision();
        PutRequest.Builder put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("~"));
        call("KV/Put", put.build());
        await(() -> port.store().revision() > before);
    }

    static void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime() - deadline).as("the wait").isNegative();
            LockSupport.parkNanos(5_000_000);
        }
    }

    /** Reads until content arrives, and returns its stream. */
    int readContent() throws IOException {
        while (true) {
            int lengthAndType = input.readInt();
            input.skipNBytes(1);
            int stream = input.readInt();
            byte[] content = input.readNBytes(lengthAndType >>> 8);
            if ((lengthAndType & 0xff) == DATA) {
                received.merge(stream, ByteString.copyFrom(content), ByteString::concat);
                return stream;
            }
        }
    }

    /** Returns the next response of a stream. */
    ByteString next(int stream) throws IOException {
        return take(stream, take(stream, 5).asReadOnlyByteBuffer().getInt(1));
    }

    private ByteString take(int stream, int count) throws IOException {
        while (received.getOrDefault(stream, ByteString.EMPTY).size() < count) {
            readContent();
        }
        ByteString all = received.getOrDefault(stream, ByteString.EMPTY);
        received.put(stream, all.substring(count));
        return ByteString.copyFrom(all.substring(0, count).toByteArray());
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
