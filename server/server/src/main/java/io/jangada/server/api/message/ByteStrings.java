package io.jangada.server.api.message;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.jangada.kv.model.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Converts between the byte strings of protobuf and those of the store. The array is shared instead of copied if
 * possible; both types are immutable.
 */
public final class ByteStrings {

    private ByteStrings() {}

    public static ByteString of(Bytes bytes) {
        return bytes.isEmpty() ? ByteString.EMPTY : UnsafeByteOperations.unsafeWrap(bytes.array());
    }

    public static Bytes of(ByteString bytes) {
        if (bytes.isEmpty()) {
            return Bytes.EMPTY;
        }
        ArrayCollector collector = new ArrayCollector(bytes.size());
        try {
            UnsafeByteOperations.unsafeWriteTo(bytes, collector);
        } catch (IOException e) {
            throw new UncheckedIOException("writing into memory cannot fail", e);
        }
        return Bytes.wrap(collector.array());
    }

    /** Uses the array of a string directly if the string covers all of it, otherwise copies the bytes. */
    private static final class ArrayCollector extends ByteOutput {
        private final int size;
        private byte @Nullable [] array;
        private int filled;

        ArrayCollector(int size) {
            this.size = size;
        }

        @Override
        public void write(byte value) {
            room()[filled++] = value;
        }

        @Override
        public void write(byte[] value, int offset, int length) {
            System.arraycopy(value, offset, room(), filled, length);
            filled += length;
        }

        @Override
        public void writeLazy(byte[] value, int offset, int length) {
            if (filled == 0 && offset == 0 && length == value.length && length == size) {
                array = value;
                filled = length;
            } else {
                write(value, offset, length);
            }
        }

        @Override
        public void write(ByteBuffer value) {
            int length = value.remaining();
            value.get(room(), filled, length);
            filled += length;
        }

        @Override
        public void writeLazy(ByteBuffer value) {
            write(value);
        }

        private byte[] room() {
            byte[] allocated = array;
            if (allocated == null) {
                allocated = new byte[size];
                array = allocated;
            }
            return allocated;
        }

        byte[] array() {
            return filled == size ? room() : Arrays.copyOf(room(), filled);
        }
    }
}
