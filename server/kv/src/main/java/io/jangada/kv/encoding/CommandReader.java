package io.jangada.kv.encoding;

import io.jangada.kv.model.Bytes;
import java.util.Arrays;

/** Reads the fields of an encoded command and checks that they end within it. */
public final class CommandReader {
    private final byte[] command;
    private int position;

    public CommandReader(byte[] command) {
        this.command = command;
    }

    public int octet() {
        if (position >= command.length) {
            throw wrong("the command ends too early");
        }
        return command[position++] & 0xFF;
    }

    public int flags(int known) {
        int flags = octet();
        if ((flags & ~known) != 0) {
            throw wrong("unknown flags " + flags);
        }
        return flags;
    }

    public long number() {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            int next = octet();
            if (shift == 63 && next > 1) {
                throw wrong("a number has more than 64 bits");
            }
            value |= (long) (next & 0x7F) << shift;
            if (next < 0x80) {
                return value;
            }
        }
        throw wrong("a number has more than ten bytes");
    }

    /**
     * Reads the number of elements in a list. Each element takes at least one byte, so a corrupt count is rejected
     * before any memory is allocated for it.
     */
    public int count() {
        long count = number();
        int left = command.length - position;
        if (count < 0 || count > left) {
            throw wrong("the count " + Long.toUnsignedString(count) + " is larger than the " + left + " bytes left");
        }
        return (int) count;
    }

    public Bytes bytes() {
        int length = count();
        Bytes bytes = Bytes.wrap(Arrays.copyOfRange(command, position, position + length));
        position += length;
        return bytes;
    }

    public boolean hasMore() {
        return position < command.length;
    }

    public void end() {
        if (position != command.length) {
            throw wrong((command.length - position) + " extra bytes follow the command");
        }
    }

    public IllegalArgumentException wrong(String what) {
        return new IllegalArgumentException(what + " (byte " + position + " of " + command.length + ")");
    }
}
