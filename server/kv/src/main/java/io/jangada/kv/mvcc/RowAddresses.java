package io.jangada.kv.mvcc;

import io.jangada.kv.index.Moment;
import io.jangada.kv.index.Row;
import java.util.ArrayList;
import java.util.List;

/** A list of the revisions and subs of rows. Each takes a few bytes, as the difference from the previous one. */
final class RowAddresses {
    private static final int CHUNK_BYTES = 1 << 10;

    private final List<byte[]> chunks = new ArrayList<>();
    private long size;
    private long lastRevision;

    void add(Row row) {
        long step = row.mod() - lastRevision;
        lastRevision = row.mod();
        addNumber((step << 1) ^ (step >> 63));
        addNumber(row.sub());
    }

    private void addNumber(long value) {
        long rest = value;
        do {
            if (size % CHUNK_BYTES == 0) {
                chunks.add(new byte[CHUNK_BYTES]);
            }
            int bits = (int) (rest & 0x7F);
            rest >>>= 7;
            chunks.get(chunks.size() - 1)[(int) (size++ % CHUNK_BYTES)] = (byte) (rest == 0 ? bits : bits | 0x80);
        } while (rest != 0);
    }

    long heapBytes() {
        return size;
    }

    Reader reader() {
        return new Reader();
    }

    /** Returns the addresses in the order in which they were added. */
    final class Reader {
        private long position;
        private long revision;

        boolean hasNext() {
            return position < size;
        }

        Moment next() {
            long step = number();
            revision += (step >>> 1) ^ -(step & 1);
            return new Moment(revision, (int) number());
        }

        private long number() {
            long value = 0;
            for (int shift = 0; ; shift += 7) {
                byte bits = chunks.get((int) (position / CHUNK_BYTES))[(int) (position++ % CHUNK_BYTES)];
                value |= (bits & 0x7FL) << shift;
                if (bits >= 0) {
                    return value;
                }
            }
        }
    }
}
