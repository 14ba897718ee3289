package io.jangada.testkit.state;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Writes bytes as text for messages. */
public final class BytesText {
    private BytesText() {}

    /** Returns printable UTF-8 in quotes, and other bytes in hexadecimal. */
    public static String of(byte[] bytes) {
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
            if (text.codePoints().noneMatch(Character::isISOControl)) {
                return '"' + text + '"';
            }
        } catch (CharacterCodingException e) {
            // Binary, so written in hexadecimal.
        }
        return "0x" + HexFormat.of().formatHex(bytes);
    }
}
