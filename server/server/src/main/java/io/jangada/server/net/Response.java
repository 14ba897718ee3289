package io.jangada.server.net;

import java.util.Map;

/**
 * A complete response with text.
 *
 * @param headers additional headers, with names in lower case
 */
public record Response(int status, String contentType, String body, Map<String, String> headers) {
    public static final String JSON = "application/json";
    public static final String TEXT = "text/plain; charset=utf-8";

    public static Response json(int status, String body) {
        return new Response(status, JSON, body, Map.of());
    }

    public static Response text(int status, String body) {
        return new Response(status, TEXT, body, Map.of());
    }

    /** Returns the response to a method that the path does not support. */
    public static Response methodNotAllowed(String allowed) {
        return new Response(405, TEXT, "Method Not Allowed\n", Map.of("allow", allowed));
    }
}
