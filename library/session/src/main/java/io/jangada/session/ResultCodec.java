package io.jangada.session;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Converts results of commands to bytes and back. The nodes store these bytes, to return the result again if a command
 * is repeated.
 *
 * <p>Called by the thread that applies commands. Equal results must give equal bytes on all nodes. If the codec fails,
 * a repeated command gets {@link SessionReply.ResultLost}. It need not support the result null.
 *
 * @param <R> the result of a command
 */
public interface ResultCodec<R extends @Nullable Object> {

    /** Converts strings to UTF-8. */
    ResultCodec<String> TEXT = new ResultCodec<>() {
        @Override
        public byte[] encode(String result) {
            return result.getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public String decode(byte[] bytes) {
            return new String(bytes, StandardCharsets.UTF_8);
        }
    };

    /** Stores byte arrays without copying them. Do not modify a result after it has been returned. */
    ResultCodec<byte[]> BYTES = new ResultCodec<>() {
        @Override
        public byte[] encode(byte[] result) {
            return result;
        }

        @Override
        public byte[] decode(byte[] bytes) {
            return bytes;
        }
    };

    /** Returns the bytes of a result. The array is stored without a copy: do not modify it later. */
    byte[] encode(R result);

    /**
     * Returns the result for bytes that {@link #encode} has returned, possibly on another node or in an older version
     * of your program.
     */
    R decode(byte[] bytes);
}
