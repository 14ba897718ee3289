package io.jangada.server;

import com.google.protobuf.ByteString;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.server.net.Http2Frames;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

/** Badly behaved clients at 127.0.0.2. They send calls as fast as the server reads them, until they are closed. */
final class UnfairClients implements AutoCloseable {
    private static final byte[] ADDRESS = {127, 0, 0, 2};
    private static final int CALLS = 1_000;
    private static final int HALF_OPEN = 100;

    private static final byte[] HALF_A_LINE = "PRI * HT".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] KEY = RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("unfair"))
            .build()
            .toByteArray();
    private static final byte[] PUT = PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("unfair"))
            .build()
            .toByteArray();

    private final List<Socket> sockets = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicLong answerBytes = new AtomicLong();

    /** The calls of a flood. */
    enum Flood {
        READS,
        WRITES,
        CANCELED_WRITES,
        CALLS_WITHOUT_REQUESTS,
        WRITES_WITH_UNREAD_ANSWERS;

        private void addCall(Http2Frames frames, int stream) {
            frames.headers(stream, this == READS ? "KV/Range" : "KV/Put");
            if (this != CALLS_WITHOUT_REQUESTS) {
                frames.request(stream, this == READS ? KEY : PUT);
            }
            if (this == CANCELED_WRITES) {
                frames.cancel(stream);
            }
        }
    }

    /** Opens a connection for each flood, and many others with half a line. */
    UnfairClients(int port, List<Flood> floods) throws IOException {
        for (Flood flood : floods) {
            Socket socket = connect(port);
            // Without a reset, the server would still read megabytes of calls after the end.
            socket.setSoLinger(true, 0);
            threads.submit(() -> send(flood, socket.getOutputStream()));
            if (flood != Flood.WRITES_WITH_UNREAD_ANSWERS) {
                threads.submit(() -> read(socket.getInputStream()));
            }
        }
        for (int i = 0; i < HALF_OPEN; i++) {
            connect(port).getOutputStream().write(HALF_A_LINE);
        }
    }

    private static Void send(Flood flood, OutputStream output) throws IOException {
        output.write(new Http2Frames().begin().toByteArray());
        for (int first = 0; ; first += CALLS) {
            Http2Frames frames = new Http2Frames();
            for (int call = first; call < first + CALLS; call++) {
                flood.addCall(frames, 2 * call + 1);
            }
            output.write(frames.toByteArray());
        }
    }

    private long read(InputStream input) throws IOException {
        byte[] buffer = new byte[64 << 10];
        for (int count = input.read(buffer); count > 0; count = input.read(buffer)) {
            answerBytes.addAndGet(count);
        }
        return answerBytes.get();
    }

    /** Returns the size of the answers so far. */
    long answerBytes() {
        return answerBytes.get();
    }

    private Socket connect(int port) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port, InetAddress.getByAddress(ADDRESS), 0);
        sockets.add(socket);
        return socket;
    }

    @Override
    public void close() throws IOException {
        threads.shutdown();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
