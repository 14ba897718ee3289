package io.jangada.storage.format;

import io.jangada.core.model.LogPosition;
import io.jangada.core.model.Promised;
import java.nio.ByteBuffer;

/**
 * Encodes the acknowledged positions of a node: index and term of the last position that it certainly acknowledged,
 * then of the last that it possibly acknowledged.
 */
final class PromisedCodec {
    static final int BYTES = 32;

    private PromisedCodec() {}

    static void encode(Promised promised, ByteBuffer target, int at) {
        target.putLong(at, promised.certain().index())
                .putLong(at + 8, promised.certain().term());
        target.putLong(at + 16, promised.possible().index())
                .putLong(at + 24, promised.possible().term());
    }

    static Promised decode(ByteBuffer source, int at) {
        return new Promised(
                new LogPosition(source.getLong(at), source.getLong(at + 8)),
                new LogPosition(source.getLong(at + 16), source.getLong(at + 24)));
    }

    static boolean isPossible(ByteBuffer source, int at) {
        for (int field = 0; field < BYTES; field += Long.BYTES) {
            if (source.getLong(at + field) < 0) {
                return false;
            }
        }
        LogPosition certain = new LogPosition(source.getLong(at), source.getLong(at + 8));
        return !certain.isAfter(new LogPosition(source.getLong(at + 16), source.getLong(at + 24)));
    }
}
