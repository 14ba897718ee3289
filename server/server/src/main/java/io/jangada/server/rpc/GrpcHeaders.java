package io.jangada.server.rpc;

import io.grpc.Status;
import io.jangada.api.internal.SafeText;
import io.jangada.server.net.Http2Exchange;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Reads and creates the headers and trailers of gRPC calls. */
final class GrpcHeaders {
    private static final AsciiString CONTENT_TYPE = AsciiString.cached("content-type");
    private static final AsciiString GRPC = AsciiString.cached("application/grpc");
    private static final AsciiString STATUS = AsciiString.cached("grpc-status");
    private static final AsciiString MESSAGE = AsciiString.cached("grpc-message");
    static final AsciiString TIMEOUT = AsciiString.cached("grpc-timeout");
    private static final AsciiString ACCEPT_ENCODING = AsciiString.cached("grpc-accept-encoding");
    private static final AsciiString GZIP = AsciiString.cached("gzip");
    private static final AsciiString HTTP_OK = AsciiString.cached("200");
    static final AsciiString HAS_LEADER = AsciiString.cached("hasleader");

    /** Clients accept 8 KiB of headers, and a character can need nine bytes. */
    private static final int MAX_MESSAGE_CHARS = 800;

    /** The start of a response with messages. */
    static final Http2Headers RESPONSE =
            ReadOnlyHttp2Headers.serverHeaders(false, HTTP_OK, CONTENT_TYPE, GRPC, ACCEPT_ENCODING, GZIP);

    private static final Http2Headers SUCCESS = ReadOnlyHttp2Headers.trailers(false, STATUS, AsciiString.cached("0"));

    private GrpcHeaders() {}

    /** Ends a call without a message. */
    static void reject(Http2Exchange exchange, Status status) {
        exchange.write(withoutMessages(status), true);
    }

    /** Returns the headers of a response that consists of a status. */
    static Http2Headers withoutMessages(Status status) {
        return ReadOnlyHttp2Headers.serverHeaders(
                false,
                HTTP_OK,
                CONTENT_TYPE,
                GRPC,
                ACCEPT_ENCODING,
                GZIP,
                STATUS,
                code(status),
                MESSAGE,
                message(status));
    }

    /** Returns the end of a response with messages. */
    static Http2Headers trailers(Status status) {
        return status.isOk()
                ? SUCCESS
                : ReadOnlyHttp2Headers.trailers(false, STATUS, code(status), MESSAGE, message(status));
    }

    private static AsciiString code(Status status) {
        return AsciiString.of(Integer.toString(status.getCode().value()));
    }

    /** Returns the description with all special characters as {@code %XX}. */
    private static AsciiString message(Status status) {
        String text = status.getDescription() == null ? "" : status.getDescription();
        if (text.length() > MAX_MESSAGE_CHARS) {
            text = text.substring(0, MAX_MESSAGE_CHARS) + "...";
        }
        StringBuilder escaped = new StringBuilder();
        for (byte character : SafeText.escape(text).getBytes(StandardCharsets.UTF_8)) {
            if (character >= ' ' && character <= '~' && character != '%') {
                escaped.append((char) character);
            } else {
                escaped.append('%').append(HexFormat.of().withUpperCase().toHexDigits(character));
            }
        }
        return new AsciiString(escaped);
    }

    /** Returns whether this is a call whose messages are encoded with Protocol Buffers, which is the default. */
    static boolean isCall(Http2Headers headers) {
        String type = String.valueOf(headers.get(CONTENT_TYPE));
        return type.equals(GRPC.toString())
                || type.startsWith("application/grpc+proto")
                || type.startsWith("application/grpc;");
    }

    /** Returns the time in the value of the header {@link #TIMEOUT}; 0 if there is no valid one. */
    static long timeoutMillis(@Nullable CharSequence text) {
        int digits = text == null ? 0 : text.length() - 1;
        if (text == null || digits < 1 || digits > 8) {
            return 0;
        }
        TimeUnit unit = unit(text.charAt(digits));
        try {
            long count = Long.parseLong(text, 0, digits, 10);
            return unit == null ? 0 : Math.max(1, unit.toMillis(count));
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    private static @Nullable TimeUnit unit(char letter) {
        return switch (letter) {
            case 'H' -> TimeUnit.HOURS;
            case 'M' -> TimeUnit.MINUTES;
            case 'S' -> TimeUnit.SECONDS;
            case 'm' -> TimeUnit.MILLISECONDS;
            case 'u' -> TimeUnit.MICROSECONDS;
            case 'n' -> TimeUnit.NANOSECONDS;
            default -> null;
        };
    }
}
