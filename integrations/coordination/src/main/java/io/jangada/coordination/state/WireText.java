package io.jangada.coordination.state;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** Texts in requests, answers and snapshots. Modified UTF-8 keeps unpaired surrogates, so distinct names stay so. */
final class WireText {
    interface Content {
        void writeTo(DataOutputStream out) throws IOException;
    }

    private WireText() {}

    static byte[] bytes(Content content) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(64);
        try {
            content.writeTo(new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    static void writeOptional(DataOutputStream out, @Nullable String text) throws IOException {
        out.writeBoolean(text != null);
        if (text != null) {
            out.writeUTF(text);
        }
    }

    static @Nullable String readOptional(DataInputStream in) throws IOException {
        return in.readBoolean() ? read(in, StateLimits.VALUE_CHARS) : null;
    }

    static String readName(DataInputStream in) throws IOException {
        return read(in, StateLimits.TEXT_CHARS);
    }

    private static String read(DataInputStream in, int mostChars) throws IOException {
        String text = in.readUTF();
        if (text.length() > mostChars) {
            throw new IOException("a text has " + text.length() + " characters, and the limit is " + mostChars);
        }
        return text;
    }
}
