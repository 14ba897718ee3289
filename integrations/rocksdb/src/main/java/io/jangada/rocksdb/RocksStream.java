package io.jangada.rocksdb;

import io.jangada.api.StateSnapshot;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A state as a stream: "JRD1", then the length and the bytes of each key and value, then −1, in 4 bytes each. */
record RocksStream(Iterable<? extends Map.Entry<byte[], byte[]>> entries) implements StateSnapshot {
    private static final int MAGIC = 0x4A524431;
    private static final int END = -1;
    private static final long BATCH_BYTES = 1 << 20;

    @Override
    public void writeTo(OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(new BufferedOutputStream(out));
        data.writeInt(MAGIC);
        for (Map.Entry<byte[], byte[]> entry : entries) {
            for (byte[] part : List.of(entry.getKey(), entry.getValue())) {
                data.writeInt(part.length);
                data.write(part);
            }
        }
        data.writeInt(END);
        data.flush();
    }

    /** Writes the entries of a stream to a database that is not in use yet. */
    static void read(InputStream state, RocksGeneration target) throws IOException {
        DataInputStream in = new DataInputStream(new BufferedInputStream(state));
        if (in.readInt() != MAGIC) {
            throw new IOException("Cannot restore the state: it is not from RocksStore.stateOf,"
                    + " or it has sessions and this group has none");
        }
        long bytes = 0;
        for (int length = in.readInt(); length != END; length = in.readInt()) {
            byte[] key = read(in, length);
            byte[] value = read(in, in.readInt());
            target.set(RocksGeneration.key(RocksGeneration.DATA, key), value);
            bytes += 2L * Integer.BYTES + key.length + value.length;
            if (bytes > BATCH_BYTES) {
                target.commit(0, 0, Map.of(), Set.of());
                bytes = 0;
            }
        }
    }

    private static byte[] read(InputStream in, int length) throws IOException {
        byte[] bytes = in.readNBytes(Math.max(0, length));
        if (bytes.length != length) {
            throw new IOException("Cannot restore the state: it is truncated or damaged. Use another copy");
        }
        return bytes;
    }

    @Override
    public void close() {}
}
