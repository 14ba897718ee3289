package io.jangada.server.net;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Encodes the HTTP/2 frames of gRPC calls, for clients that break the rules of a gRPC library. */
public final class Http2Frames {
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int PRIORITY = 2;
    private static final int RESET = 3;
    private static final int SETTINGS = 4;
    private static final int GOAWAY = 7;
    private static final int WINDOW_UPDATE = 8;
    private static final int CONTINUATION = 9;

    private static final int MAX_FRAME_BYTES = 16_384;

    private static final int ACK = 1;
    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;
    private static final int CANCEL = 8;

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    /** Adds the start of a connection. The server may send 2 GiB before the client confirms any of it. */
    public Http2Frames begin() {
        return preface().window(0, Integer.MAX_VALUE - 65_535);
    }

    /** Adds the start of a connection with the default window. */
    Http2Frames preface() {
        bytes.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        return frame(SETTINGS, 0, 0, new byte[0]);
    }

    Http2Frames window(int stream, int moreBytes) {
        return frame(WINDOW_UPDATE, 0, stream, number(moreBytes));
    }

    Http2Frames confirmSettings() {
        return frame(SETTINGS, ACK, 0, new byte[0]);
    }

    Http2Frames goAway() {
        return frame(GOAWAY, 0, 0, new byte[8]);
    }

    /** Makes a stream the only child of another one. */
    Http2Frames priority(int stream, int parent) {
        return frame(
                PRIORITY,
                0,
                stream,
                ByteBuffer.allocate(5).putInt(1 << 31 | parent).array());
    }

    public Http2Frames setting(char key, int value) {
        return frame(
                SETTINGS,
                0,
                0,
                ByteBuffer.allocate(6).putChar(key).putInt(value).array());
    }

    /** Adds the headers of a call, without its request. The method is a path, or a name such as {@code KV/Put}. */
    public Http2Frames headers(int stream, String method) {
        return frame(HEADERS, END_HEADERS, stream, block(method).toByteArray());
    }

    /** Adds the headers of a call and one more. */
    public Http2Frames headers(int stream, String method, String name, String value) {
        ByteArrayOutputStream block = block(method);
        block.write(0);
        text(block, name);
        text(block, value);
        return headerFrames(stream, block, 0);
    }

    /** Adds the headers of a request with the method POST, without its body. */
    public Http2Frames beginPost(int stream, String path) {
        return plainHeaders(stream, 0x83, path, 0);
    }

    /** Adds a whole request with the method GET. */
    public Http2Frames get(int stream, String path) {
        return plainHeaders(stream, 0x82, path, END_STREAM);
    }

    /** Adds a whole request with the method POST and an empty body. */
    Http2Frames post(int stream, String path) {
        return plainHeaders(stream, 0x83, path, END_STREAM);
    }

    /** Adds a whole request with the method POST and a body that fits into one frame. */
    Http2Frames post(int stream, String path, String body) {
        return beginPost(stream, path).frame(DATA, END_STREAM, stream, body.getBytes(StandardCharsets.UTF_8));
    }

    private Http2Frames plainHeaders(int stream, int method, String path, int flags) {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        block.writeBytes(new byte[] {(byte) method, (byte) 0x86, 0x04});
        text(block, path);
        return headerFrames(stream, block, flags);
    }

    /** Adds a call with this many more headers of more than 100 bytes. */
    public Http2Frames manyHeaders(int stream, int count) {
        ByteArrayOutputStream block = block("KV/Put");
        for (int i = 0; i < count; i++) {
            block.write(0);
            text(block, "name" + i);
            text(block, "a".repeat(100));
        }
        return headerFrames(stream, block, 0);
    }

    private Http2Frames headerFrames(int stream, ByteArrayOutputStream block, int flags) {
        byte[] all = block.toByteArray();
        for (int from = 0; from < all.length; from += MAX_FRAME_BYTES) {
            int to = Math.min(all.length, from + MAX_FRAME_BYTES);
            frame(
                    from == 0 ? HEADERS : CONTINUATION,
                    (from == 0 ? flags : 0) | (to == all.length ? END_HEADERS : 0),
                    stream,
                    Arrays.copyOfRange(all, from, to));
        }
        return this;
    }

    private static ByteArrayOutputStream block(String method) {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        // POST and http are entries 3 and 6 of the static table of RFC 7541; the names are entries 4 and 31.
        block.write(0x83);
        block.write(0x86);
        block.write(0x04);
        text(block, method.startsWith("/") ? method : "/etcdserverpb." + method);
        block.write(0x0f);
        block.write(31 - 15);
        text(block, "application/grpc");
        return block;
    }

    private static void text(ByteArrayOutputStream block, String text) {
        // The length is an integer with a prefix of 7 bits (RFC 7541, §5.1).
        block.write(Math.min(127, text.length()));
        for (int rest = text.length() - 127; rest >= 0; rest = rest < 128 ? -1 : rest >> 7) {
            block.write(rest < 128 ? rest : rest | 128);
        }
        block.writeBytes(text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Adds the request of a call. */
    public Http2Frames request(int stream, byte[] message) {
        byte[] prefixed = ByteBuffer.allocate(5 + message.length)
                .put((byte) 0)
                .putInt(message.length)
                .put(message)
                .array();
        return frame(DATA, END_STREAM, stream, prefixed);
    }

    /** Adds requests of a stream with their prefixes, in one frame. */
    public Http2Frames data(int stream, byte[] content) {
        return frame(DATA, 0, stream, content);
    }

    public Http2Frames cancel(int stream) {
        return frame(RESET, 0, stream, number(CANCEL));
    }

    private static byte[] number(int value) {
        return ByteBuffer.allocate(4).putInt(value).array();
    }

    private Http2Frames frame(int type, int flags, int stream, byte[] content) {
        bytes.writeBytes(ByteBuffer.allocate(9 + content.length)
                .putInt(content.length << 8 | type)
                .put((byte) flags)
                .putInt(stream)
                .put(content)
                .array());
        return this;
    }

    public byte[] toByteArray() {
        return bytes.toByteArray();
    }
}
