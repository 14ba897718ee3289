package io.jangada.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;

/** Answers for connections that are closed before their first request has been read. */
final class EarlyAnswer {
    private EarlyAnswer() {}

    /** Returns the answer to a client that has sent only a part of its headers. */
    static ByteBuf late() {
        return of("408 Request Timeout", "The client took too long to send a whole request");
    }

    /** Returns an HTTP/1.1 response with this status, such as "400 Bad Request", and this line of text. */
    static ByteBuf of(String status, String text) {
        String head = "HTTP/1.1 " + status + "\r\nContent-Type: text/plain\r\nConnection: close\r\nContent-Length: "
                + (text.length() + 1) + "\r\n\r\n";
        return Unpooled.copiedBuffer(head + text + "\n", StandardCharsets.US_ASCII);
    }
}
