package io.jangada.objects;


import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** The frame of remote requests and of replies: the format {@code '1'}, a letter for the kind, and JSON or text. */
final class RequestCodec {
    static final byte FORMAT = '1';
    static final byte QUERY = 'Q';
    static final int HEADER_BYTES = 2;

    private RequestCodec() {}

    /** Returns the kind of a request, or 0 if it has another format. */
    static byte kindOf(byte[] request) {
        return request.length >= HEADER_BYTES && request[0] == FORMAT ? request[1] : 0;
    }

    static byte[] ofText(byte kind, String text) {
        return framed(kind, text.getBytes(StandardCharsets.UTF_8));
    }

    static String textOf(byte[] request) {
        return new String(request, HEADER_BYTES, request.length - HEADER_BYTES, StandardCharsets.UTF_8);
    }

    static byte[] framed(byte kind, byte[] body) {
        return ByteBuffer.allocate(HEADER_BYTES + body.length)
                .put(FORMAT)
                .put(kind)
                .put(body)
                .array();
    }
}
