package io.jangada.verify.load;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** An HTTP/2 client that obeys flow control, but none of the rules of a gRPC library. It discards all responses. */
final class RawConnection {
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RESET = 3;
    private static final int SETTINGS = 4;
    private static final int WINDOW_UPDATE = 8;
    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;
    private static final int FIRST_WINDOW = 65_535;

    private final Socket socket;
    private final DataInputStream input;
    private final String token;
    /** The bytes that each stream may send; 0 stands for the connection. */
    private final Map<Integer, Integer> windows = new HashMap<>(Map.of(0, FIRST_WINDOW));

    private final Set<Integer> ended = new HashSet<>();
    private int streamWindow = FIRST_WINDOW;
    private int lastStream = -1;

    /** @param receives whether the server may send more than the first 64 KiB of responses */
    RawConnection(Socket socket, String token, boolean receives) throws IOException {
        this.socket = socket;
        this.input = new DataInputStream(socket.getInputStream());
        this.token = token;
        socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        int window = receives ? 1 << 30 : FIRST_WINDOW;
        frame(SETTINGS, 0, 0, ByteBuffer.allocate(6).putShort((short) 4).putInt(window));
        frame(WINDOW_UPDATE, 0, 0, ByteBuffer.allocate(4).putInt(window));
        readFrame();
    }

    /** Begins a call of a method such as {@code KV/Put}, and returns its stream. */
    int begin(String method) throws IOException {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        String[] texts = {
            ":method",
            "POST",
            ":scheme",
            "http",
            ":path",
            "/etcdserverpb." + method,
            "content-type",
            "application/grpc",
            "token",
            token
        };
        for (int i = 0; i < texts.length; i++) {
            if (i % 2 == 0) {
                block.write(0);
            }
            // Lengths up to 254 need at most two bytes (RFC 7541, 5.1).
            int length = texts[i].length();
            block.writeBytes(length < 127 ? new byte[] {(byte) length} : new byte[] {127, (byte) (length - 127)});
            block.writeBytes(texts[i].getBytes(StandardCharsets.US_ASCII));
        }
        lastStream += 2;
        windows.put(lastStream, streamWindow);
        frame(HEADERS, END_HEADERS, lastStream, ByteBuffer.wrap(block.toByteArray()));
        return lastStream;
    }

    /** Sends bytes, unless the server ends the call before. */
    void send(int stream, byte[] bytes, boolean last) throws IOException {
        int sent = 0;
        while (sent < bytes.length && !ended.contains(stream)) {
            int window = Math.min(windows.getOrDefault(0, 0), windows.getOrDefault(stream, 0));
            int size = Math.min(Math.min(16_384, window), bytes.length - sent);
            if (size == 0 || input.available() > 0) {
                readFrame();
                continue;
            }
            int flags = last && sent + size == bytes.length ? END_STREAM : 0;
            frame(DATA, flags, stream, ByteBuffer.allocate(size).put(bytes, sent, size));
            sent += size;
            windows.merge(0, -size, Integer::sum);
            windows.merge(stream, -size, Integer::sum);
        }
    }

    void cancel(int stream) throws IOException {
        frame(RESET, 0, stream, ByteBuffer.allocate(4).putInt(8));
    }

    /** Waits until the server has ended or reset a call. */
    void awaitEnd(int stream) throws IOException {
        while (!ended.contains(stream)) {
            readFrame();
        }
    }

    private void readFrame() throws IOException {
        int lengthAndType = input.readInt();
        int type = lengthAndType & 0xff;
        int flags = input.readUnsignedByte();
        int stream = input.readInt();
        ByteBuffer content = ByteBuffer.allocate(lengthAndType >>> 8);
        input.readFully(content.array());
        if (type == WINDOW_UPDATE) {
            windows.merge(stream, content.getInt(), Integer::sum);
        } else if (type == SETTINGS && flags == 0) {
            while (content.hasRemaining()) {
                int key = content.getShort();
                int value = content.getInt();
                streamWindow = key == 4 ? value : streamWindow;
            }
            frame(SETTINGS, 1, 0, ByteBuffer.allocate(0));
        } else if (type == RESET || (type <= HEADERS && (flags & END_STREAM) != 0)) {
            ended.add(stream);
        }
    }

    private void frame(int type, int flags, int stream, ByteBuffer content) throws IOException {
        socket.getOutputStream()
                .write(ByteBuffer.allocate(9 + content.capacity())
                        .putInt(content.capacity() << 8 | type)
                        .put((byte) flags)
                        .putInt(stream)
                        .put(content.rewind())
                        .array());
    }
}
