package io.jangada.server.measure;

import java.time.Instant;
import java.util.HexFormat;

/**
 * A call that took longer than the setting {@code slow-request}. It contains no values. Its texts come from the client,
 * so escape them for display.
 *
 * @param end the time of the response
 * @param key the key or the start of the range, as {@linkplain #textOf text}; empty if the call has no key. A
 *     transaction has the first one that it names
 * @param rangeEnd the end of the range; empty for a single key
 * @param user empty without authentication
 * @param address the address and port of the client
 * @param stage the longest stage
 * @param outcome {@code ok}, or the error
 */
public record SlowRequest(
        Instant end,
        String call,
        long tookMillis,
        String key,
        String rangeEnd,
        String user,
        String address,
        long requestBytes,
        long responseBytes,
        CallStage stage,
        long stageMillis,
        String outcome) {
    private static final int MAX_TEXT_BYTES = 256;

    /** Returns the start of a key or name, with {@code \xNN} for quotes, backslashes and bytes that are not ASCII. */
    public static String textOf(byte[] bytes) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < Math.min(bytes.length, MAX_TEXT_BYTES); i++) {
            byte next = bytes[i];
            if (next < ' ' || next > '~' || next == '"' || next == '\\') {
                text.append("\\x").append(HexFormat.of().toHexDigits(next));
            } else {
                text.append((char) next);
            }
        }
        return bytes.length > MAX_TEXT_BYTES ? text + "..." : text.toString();
    }

    /** Returns the text for the log. */
    @Override
    public String toString() {
        return call + " took " + tookMillis + " ms, " + stageMillis + " ms in the stage " + stage.label() + ":"
                + quoted("key", key) + quoted("range_end", rangeEnd) + quoted("user", user) + " address=" + address
                + " request_bytes=" + requestBytes + " response_bytes=" + responseBytes + quoted("outcome", outcome);
    }

    private static String quoted(String name, String text) {
        return text.isEmpty() ? "" : " " + name + "=\"" + text + '"';
    }
}
