package io.jangada.kv.mvcc;

import io.jangada.kv.engine.Engine;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads and checks the stream that {@link StateWriter} writes, and either fills an empty engine with it or only counts
 * the keys. A check needs little memory.
 */
public final class StateReader {
    private static final int BUFFER_BYTES = 64 << 10;
    /** The maximum length of a key or value. A record that claims more is damaged. */
    private static final int MAX_BYTES = 256 << 20;

    private final DataInputStream in;
    /** Creates the import for the state; null for a check. */
    private final @Nullable Function<Meta, RecordImport> target;

    private byte[] previous = {};
    private long records;
    private long keys;
    private String members = "";

    private StateReader(InputStream source, @Nullable Function<Meta, RecordImport> target) {
        this.in = new DataInputStream(new BufferedInputStream(source, BUFFER_BYTES));
        this.target = target;
    }

    /** The result of a check: the log position and revisions, the number of keys that have a value, and the voters. */
    public record Contents(Meta meta, long keys, String members) {}

    /**
     * Fills the engine with the state in the stream and reads the stream to its end.
     *
     * @param index the index of the last entry in the state, which becomes the applied index
     * @param term the term of that entry
     * @throws IOException if the stream fails or is not a valid state; the message says why
     */
    public static void read(InputStream source, long index, long term, Engine engine, IndexRoom room)
            throws IOException {
        new StateReader(source, meta -> new RecordImport(engine, meta.applied(index, term), room))
                .fill((key, value) -> {});
    }

    /** Checks the state in the stream as {@link #read} does, and passes its records on instead of storing them. */
    public static Contents check(InputStream source, BiConsumer<byte[], byte[]> receiver) throws IOException {
        StateReader reader = new StateReader(source, null);
        Meta meta = reader.fill(receiver);
        return new Contents(meta, reader.keys, reader.members);
    }

    private Meta fill(BiConsumer<byte[], byte[]> receiver) throws IOException {
        try {
            int format = start();
            byte[] position = new byte[Meta.BYTES];
            in.readFully(position);
            Meta meta = Meta.decode(position);
            if (meta.revision() < 1 || meta.compactRevision() < -1 || meta.compactRevision() > meta.revision()) {
                throw damaged("it has revision " + meta.revision() + " and compact revision " + meta.compactRevision());
            }
            if (target == null) {
                EventCheck events = new EventCheck(meta);
                records(receiver.andThen(events::add));
                if (!events.passes()) {
                    throw damaged("its events and its versions contradict each other");
                }
            } else {
                RecordImport imported = target.apply(meta);
                records(imported::add);
                imported.finish(format);
            }
            return meta;
        } catch (EOFException e) {
            throw new IOException(
                    damaged("it ends too early, after " + records + " records").getMessage(), e);
        }
    }

    /** Returns the format version. */
    private int start() throws IOException {
        byte[] magic = new byte[StateWriter.MAGIC.length];
        in.readFully(magic);
        if (!Arrays.equals(magic, StateWriter.MAGIC)) {
            throw damaged("it does not start with the marker of such a snapshot");
        }
        int version = in.readInt();
        if (version < Meta.FIRST_FORMAT || version > Meta.FORMAT_OF_0_8) {
            throw new IOException("the snapshot of the key-value store has format version " + version
                    + ", but this program reads only versions up to " + Meta.FORMAT_OF_0_8
                    + ". Start the newer program that wrote it");
        }
        return version;
    }

    private void records(BiConsumer<byte[], byte[]> receiver) throws IOException {
        while (true) {
            int shared = number();
            int rest = number();
            if (rest == 0) {
                break;
            }
            byte[] key = key(shared, rest);
            byte[] value = bytes(number());
            try {
                RecordCheck.require(key, value);
                receiver.accept(key, value);
            } catch (IllegalArgumentException e) {
                throw new IOException(
                        damaged("record " + records + " is invalid: " + e.getMessage())
                                .getMessage(),
                        e);
            }
            previous = key;
            records++;
            keys += key[0] == RecordKeys.CURRENT ? 1 : 0;
            members = key[0] == RecordKeys.RESTORE ? RestoreTable.decode(value).members() : members;
        }
        long expected = in.readLong();
        if (expected != records) {
            throw damaged("it contains " + records + " records, but should have " + expected);
        }
        if (in.read() >= 0) {
            throw damaged("more data follows its end");
        }
    }

    private byte[] key(int shared, int rest) throws IOException {
        if (shared > previous.length) {
            throw damaged("record " + records + " shares more bytes with the previous key than that key has");
        }
        byte[] end = bytes(rest);
        byte[] key = Arrays.copyOf(previous, shared + rest);
        System.arraycopy(end, 0, key, shared, rest);
        if (Arrays.compareUnsigned(previous, key) >= 0 || !RecordKeys.isData(key)) {
            throw damaged("record " + records + " is out of order or of an unknown type");
        }
        return key;
    }

    private byte[] bytes(int count) throws IOException {
        if (count > MAX_BYTES) {
            throw damaged("record " + records + " has an impossible length, " + count + " bytes");
        }
        byte[] out = in.readNBytes(count);
        if (out.length < count) {
            throw new EOFException("a record is incomplete");
        }
        return out;
    }

    private int number() throws IOException {
        int value = 0;
        for (int shift = 0; shift < 35; shift += 7) {
            int next = in.readUnsignedByte();
            value |= (next & 0x7F) << shift;
            if (next < 0x80) {
                if (value < 0) {
                    break;
                }
                return value;
            }
        }
        throw damaged("record " + records + " has an invalid length");
    }

    private static IOException damaged(String why) {
        return new IOException("this is not a snapshot of a key-value store, or it is damaged: " + why);
    }
}
