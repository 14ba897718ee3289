package io.jangada.server.api.message;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.jangada.kv.model.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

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
        ArrayFinder finder = new ArrayFinder();
        try {
            UnsafeByteOperations.unsafeWriteTo(bytes, finder);
        } catch (IOException e) {
            throw new UncheckedIOException("writing into memory cannot fail", e);
        }
        return Bytes.wrap(finder.array.length == bytes.size() ? finder.array : bytes.toByteArray());
    }

    /** Finds an immutable array that is completely part of a string. */
    private static final class ArrayFinder extends ByteOutput {
        private byte[] array = Bytes.EMPTY.array();

        @Override
        public void write(byte value) {}

        @Override
        public void write(byte[] value, int offset, int length) {}

        @Override
        public void write(ByteBuffer value) {}

        @Override
        public void writeLazy(ByteBuffer value) {}

        @Override
        public void writeLazy(byte[] value, int offset, int length) {
            if (length == value.length) {
                array = value;
            }
        }
    }
}
