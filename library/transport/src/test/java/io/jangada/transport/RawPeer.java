package io.jangada.transport;

import io.jangada.api.ClusterId;
import io.jangada.core.model.NodeId;
import io.jangada.transport.wire.Announcement;
import io.jangada.transport.wire.Greeting;
import io.jangada.transport.wire.GreetingAnswer;
import io.jangada.transport.wire.MalformedFrameException;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.Map;

/** The other end of a connection, controlled by the test byte by byte. Each operation waits at most 10 s. */
final class RawPeer implements Closeable {
    private final Socket socket;

    RawPeer(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(60_000);
        socket.setTcpNoDelay(true);
    }

    static RawPeer connect(InetSocketAddress address) throws IOException {
        Socket socket = new Socket();
        socket.connect(address, 10_000);
        return new RawPeer(socket);
    }

    /** Returns a greeting without an address and incarnation. */
    static byte[] greeting(int kind, long cluster, NodeId sender, NodeId receiver) {
        return new Greeting(kind, new ClusterId(cluster), sender, receiver, 0, "").encode();
    }

    /** Accepts the connection as a node without an incarnation and groups. */
    void acceptGreeting() throws IOException {
        send(GreetingAnswer.accepted(0, Announcement.ofThisVersion(Map.of())).encode());
    }

    Greeting readGreeting() throws IOException, MalformedFrameException {
        byte[] head = readExactly(Greeting.MIN_BYTES);
        byte[] rest = readExactly(Greeting.sizeOf(ByteBuffer.wrap(head)) - Greeting.MIN_BYTES);
        return Greeting.decode(ByteBuffer.allocate(head.length + rest.length)
                .put(head)
                .put(rest)
                .flip());
    }

    RawPeer send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
        return this;
    }

    /** Sends bytes during which the other side may close the connection. */
    void sendAndFinish(byte[] bytes) {
        try {
            socket.getOutputStream().write(bytes);
            socket.shutdownOutput();
        } catch (IOException closedByPeer) {
            // The other side has closed the connection. The test checks the reason elsewhere.
        }
    }

    GreetingAnswer reply() throws IOException, MalformedFrameException {
        byte[] head = readExactly(GreetingAnswer.MIN_BYTES);
        byte[] rest = readExactly(GreetingAnswer.sizeOf(ByteBuffer.wrap(head)) - GreetingAnswer.MIN_BYTES);
        return GreetingAnswer.decode(ByteBuffer.allocate(head.length + rest.length)
                .put(head)
                .put(rest)
                .flip());
    }

    byte[] readExactly(int count) throws IOException {
        byte[] bytes = socket.getInputStream().readNBytes(count);
        if (bytes.length < count) {
            throw new IOException("connection ended after " + bytes.length + " of " + count + " bytes");
        }
        return bytes;
    }

    /** Waits until the other side closes the connection. Returns the number of bytes before that. */
    int awaitEnd() throws IOException {
        try {
            return socket.getInputStream().readAllBytes().length;
        } catch (SocketException reset) {
            return 0;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
