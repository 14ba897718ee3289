package io.jangada.kv.encoding;

import io.jangada.kv.model.Bytes;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes the fields of an encoded command. */
public final class CommandWriter {
    /** Null while the fields are only measured. */
    private byte @Nullable [] buffer;

    private int length;

    private CommandWriter() {}

    /** Returns the fields that an action writes. The action runs twice, so that each value is copied only once. */
    public static byte[] encode(Consumer<CommandWriter> fields) {
        CommandWriter out = new CommandWriter();
        fields.accept(out);
        byte[] encoded = new byte[out.length];
        out.buffer = encoded;
        out.length = 0;
        fields.accept(out);
        return encoded;
    }

    public void octet(int value) {
        if (buffer != null) {
            buffer[length] = (byte) value;
        }
        length++;
    }

    /**
     * Writes seven bits in each byte, the lowest first; the top bit is set in all bytes but the last. Negative numbers
     * take ten bytes.
     */
    public void number(long value) {
        long rest = value;
        for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
            octet((int) rest | 0x80);
        }
        octet((int) rest);
    }

    public void bytes(Bytes value) {
        number(value.length());
        if (buffer != null) {
            System.arraycopy(value.array(), 0, buffer, length, value.length());
        }
        length = Math.addExact(length, value.length());
    }
}
