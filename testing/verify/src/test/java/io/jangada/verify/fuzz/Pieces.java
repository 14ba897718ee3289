package io.jangada.verify.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.jangada.storage.format.Checksum;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Splits an input into pieces, such as frames or records. A separator marks the boundaries instead of a length, so that
 * the fuzzer can insert and remove bytes in one piece without destroying the others.
 */
final class Pieces {
    private static final String SEPARATOR = "\u00a7|#\u00b6";

    private Pieces() {}

    /**
     * A piece of an input.
     *
     * @param kind its first byte, which tells the target how to use the others
     */
    record Piece(int kind, ByteBuffer content) {
        /** Returns a copy of the content. */
        byte[] bytes() {
            byte[] bytes = new byte[length()];
            content.get(0, bytes);
            return bytes;
        }

        int length() {
            return content.capacity();
        }

        boolean has(int flag) {
            return (kind & flag) != 0;
        }
    }

    static List<Piece> split(byte[] input) {
        String text = new String(input, ISO_8859_1);
        List<Piece> pieces = new ArrayList<>();
        int from = 0;
        while (from < input.length) {
            int found = text.indexOf(SEPARATOR, from + 1);
            int to = found < 0 ? input.length : found;
            pieces.add(piece(input[from] & 0xff, Arrays.copyOfRange(input, from + 1, to)));
            from = to + SEPARATOR.length();
        }
        return pieces;
    }

    /** Returns the whole input as one piece. */
    static Piece whole(byte[] input) {
        return input.length == 0 ? piece(0, input) : piece(input[0] & 0xff, Arrays.copyOfRange(input, 1, input.length));
    }

    static Piece piece(int kind, byte[] bytes) {
        return new Piece(kind, ByteBuffer.wrap(bytes));
    }

    static byte[] join(Piece... pieces) {
        return join(List.of(pieces));
    }

    static byte[] join(List<Piece> pieces) {
        return pieces.stream()
                .map(piece -> (char) piece.kind() + new String(piece.bytes(), ISO_8859_1))
                .collect(Collectors.joining(SEPARATOR))
                .getBytes(ISO_8859_1);
    }

    /** Replaces the last four bytes with the CRC-32C of all others, and returns the array. */
    static byte[] withChecksum(byte[] bytes) {
        int end = bytes.length - Integer.BYTES;
        if (end >= 0) {
            ByteBuffer buffer = ByteBuffer.wrap(bytes);
            buffer.putInt(end, Checksum.of(buffer, 0, end));
        }
        return bytes;
    }
}
