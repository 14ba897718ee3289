package io.jangada.api.internal;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Escapes text from clients, peers and certificates for logs, error messages and terminals, so that it cannot start a
 * line, send terminal codes or reorder other text.
 *
 * <p>The escape sequences are those of JSON, so a line of JSON keeps its meaning. A backslash is not escaped, so
 * escaping twice changes nothing.
 */
public final class SafeText {

    private SafeText() {}

    /** Returns the value as one line, in which each {@linkplain #isUnsafe unsafe} character is an escape sequence. */
    public static String escape(@Nullable Object value) {
        String text = String.valueOf(value);
        StringBuilder escaped = null;
        for (int i = 0; i < text.length(); ) {
            int character = text.codePointAt(i);
            if (isUnsafe(character)) {
                if (escaped == null) {
                    escaped = new StringBuilder(text.length() + 16).append(text, 0, i);
                }
                escaped.append(sequence(character));
            } else if (escaped != null) {
                escaped.appendCodePoint(character);
            }
            i += Character.charCount(character);
        }
        return escaped == null ? text : escaped.toString();
    }

    /** Escapes the first {@code maxChars} characters of the value, and marks if there are more. */
    public static String escape(@Nullable Object value, int maxChars) {
        String text = String.valueOf(value);
        if (text.length() <= maxChars) {
            return escape(text);
        }
        int end = Character.isLowSurrogate(text.charAt(maxChars)) ? maxChars - 1 : maxChars;
        return escape(text.substring(0, end)) + "…";
    }

    /**
     * Returns whether the code point is a control character (C0, DEL or C1), a line or paragraph separator, a control
     * of bidirectional text, or half of a surrogate pair. The joiners of scripts and emoji are safe.
     */
    public static boolean isUnsafe(int character) {
        return Character.isISOControl(character)
                || character == 0x061C
                || character == 0x200E
                || character == 0x200F
                || (character >= 0x2028 && character <= 0x202E)
                || (character >= 0x2066 && character <= 0x2069)
                || (character >= Character.MIN_SURROGATE && character <= Character.MAX_SURROGATE);
    }

    private static String sequence(int character) {
        return switch (character) {
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            case '\t' -> "\\t";
            default -> "\\u" + HexFormat.of().toHexDigits((char) character);
        };
    }
}
