package io.jangada.kv.mvcc;

import io.jangada.kv.engine.Batch;
import io.jangada.kv.engine.Engine;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.Keyspace;
import io.jangada.kv.engine.Snapshot;
import io.jangada.kv.model.KvError;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The log position and the revisions of a store. They are written in the same batch as the data that they describe.
 *
 * <p>Program versions without the record {@link RecordKeys#EXACT_TERM} store the term of the last command. The last
 * entry can have a higher term, because a new leader appends an entry without a command. The record contains the
 * applied index for which the stored term is exact. If an older program version opens the store later, it changes the
 * applied index but not this record. The two then differ, and the term counts as a lower bound again.
 *
 * @param appliedIndex the index of the last log entry whose effects are in the data
 * @param appliedTerm the term of that entry; if {@code exactTerm} is false, a lower bound
 * @param exactTerm whether {@code appliedTerm} is the exact term of that entry
 * @param revision the revision of the last change; 1 in an empty store
 * @param compactRevision the oldest revision that can be read; −1 before the first compaction, so that compacting at 0
 *     works once, as in etcd
 */
public record Meta(long appliedIndex, long appliedTerm, boolean exactTerm, long revision, long compactRevision) {
    static final Meta EMPTY = new Meta(0, 0, false, 1, -1);

    /** The format version of the records in the engine. Stores with earlier ones need a {@link Conversion}. */
    static final int FORMAT = 5;

    /** The format version of an engine whose stream has {@link #FORMAT_OF_0_8}. Release 0.7.0 refuses to open it. */
    private static final int NEWEST_FORMAT = 6;
    /** The format version of the stream of a new store. */
    public static final int FIRST_FORMAT = 1;
    /** The format version of the stream since the first lease. */
    public static final int FORMAT_WITH_LEASES = 2;
    /** The format version of the stream since the first alarm. */
    static final int FORMAT_WITH_ALARMS = 3;
    /** The format version of the stream since the first user or role. */
    public static final int FORMAT_WITH_USERS = 4;

    /** The format version of the stream since the first record of release 0.8.0. This code reads no newer one. */
    public static final int FORMAT_OF_0_8 = 5;
    /** Stores with the formats 1 to 4 add these bits to the version if they have a partial batch or periods. */
    private static final int FLAGS = 0x300;

    private static final byte[] MAGIC = {'J', 'K', 'V', 0};
    static final int BYTES = 32;

    /** Returns the same state with a later applied entry that changed nothing else. Term 0 means unknown. */
    Meta applied(long index, long term) {
        if (index == appliedIndex && (term == 0 || term == knownTerm())) {
            return this;
        }
        return new Meta(index, term > 0 ? term : appliedTerm, term > 0, revision, compactRevision);
    }

    /** Returns whether nothing was applied. The first call of the generated {@code equals} would delay the start. */
    boolean isEmpty() {
        return Arrays.equals(encode(), EMPTY.encode()) && !exactTerm;
    }

    /** Returns the same applied entry with other revisions. */
    Meta revised(long newRevision, long newCompactRevision) {
        return new Meta(appliedIndex, appliedTerm, exactTerm, newRevision, newCompactRevision);
    }

    /** Returns why this revision cannot be read, or null if it can. */
    @Nullable
    KvError errorAt(long readRevision) {
        if (readRevision > revision) {
            return KvError.FUTURE_REVISION;
        }
        return readRevision < compactRevision ? KvError.COMPACTED : null;
    }

    /** Returns the term of the last applied entry; 0 if only a lower bound is known. */
    public long knownTerm() {
        return exactTerm ? appliedTerm : 0;
    }

    void writeTo(Batch batch) {
        batch.put(RecordKeys.META, encode());
        if (exactTerm) {
            byte[] index = new byte[8];
            RecordKeys.putLong(index, 0, appliedIndex);
            batch.put(RecordKeys.EXACT_TERM, index);
        }
    }

    byte[] encode() {
        byte[] out = new byte[BYTES];
        RecordKeys.putLong(out, 0, appliedIndex);
        RecordKeys.putLong(out, 8, appliedTerm);
        RecordKeys.putLong(out, 16, revision);
        RecordKeys.putLong(out, 24, compactRevision);
        return out;
    }

    /** Adds the records that describe a new store. */
    void writeFirst(Batch batch, int streamVersion) {
        batch.put(RecordKeys.FORMAT, formatRecord(streamVersion));
        batch.put(RecordKeys.STREAM_VERSION, new byte[] {(byte) streamVersion});
        writeTo(batch);
    }

    private static byte[] formatRecord(int streamVersion) {
        byte[] format = Arrays.copyOf(MAGIC, MAGIC.length + Integer.BYTES);
        RecordKeys.putInt(format, MAGIC.length, streamVersion < FORMAT_OF_0_8 ? FORMAT : NEWEST_FORMAT);
        return format;
    }

    /** Returns the format version of a store. */
    static int formatOf(Keyspace keyspace) {
        byte[] format = keyspace.get(RecordKeys.FORMAT);
        return format == null ? FORMAT : RecordKeys.getInt(format, MAGIC.length) & ~FLAGS;
    }

    /** Decodes the record {@link RecordKeys#STREAM_VERSION}. */
    static int streamVersionOf(byte @Nullable [] record) {
        return record == null ? FIRST_FORMAT : record[0];
    }

    /** Raises the format version of the store's stream if it is lower than this one. */
    static void requireFormat(Overlay overlay, int version) {
        if (streamVersionOf(overlay.get(RecordKeys.STREAM_VERSION)) < version) {
            overlay.put(RecordKeys.STREAM_VERSION, new byte[] {(byte) version});
            overlay.put(RecordKeys.FORMAT, formatRecord(version));
        }
    }

    /**
     * Reads the record of this engine; returns {@link #EMPTY} if the engine has never been written to.
     *
     * @throws EngineException if this version cannot read the data
     */
    static Meta load(Engine engine) {
        try (Snapshot snapshot = engine.snapshot()) {
            byte[] format = snapshot.get(RecordKeys.FORMAT);
            if (format == null) {
                requireEmpty(engine, snapshot);
                return EMPTY;
            }
            checkFormat(engine, format);
            byte[] meta = snapshot.get(RecordKeys.META);
            if (meta == null || meta.length != BYTES) {
                throw EngineException.ofDamage(
                        "the key-value store in " + engine.place()
                                + " is damaged: the record of its applied index is missing or unreadable",
                        "",
                        null);
            }
            Meta stored = decode(meta);
            byte[] exactAt = snapshot.get(RecordKeys.EXACT_TERM);
            boolean exact =
                    exactAt != null && exactAt.length == 8 && RecordKeys.getLong(exactAt, 0) == stored.appliedIndex;
            return exact ? stored.applied(stored.appliedIndex, stored.appliedTerm) : stored;
        }
    }

    /** Returns whether these files contain exactly this state. */
    public boolean matches(Engine.Capture files) throws IOException {
        byte[] meta = files.get(RecordKeys.META);
        return Arrays.equals(meta, encode());
    }

    /**
     * Sets the applied entry of an engine that was created from the files of a snapshot.
     *
     * @throws IOException if the files are not a key-value store
     */
    public static void setApplied(Engine engine, long index, long term) throws IOException {
        Meta meta = load(engine);
        if (meta.equals(EMPTY)) {
            throw new IOException("these files are not the state of a key-value store, or they are damaged");
        }
        Meta updated = meta.applied(index, term);
        if (!updated.equals(meta)) {
            Batch batch = new Batch();
            updated.writeTo(batch);
            engine.write(batch);
        }
    }

    /** Decodes the record {@link RecordKeys#META}, which does not contain whether the term is exact. */
    static Meta decode(byte[] meta) {
        return new Meta(
                RecordKeys.getLong(meta, 0),
                RecordKeys.getLong(meta, 8),
                false,
                RecordKeys.getLong(meta, 16),
                RecordKeys.getLong(meta, 24));
    }

    private static void requireEmpty(Engine engine, Snapshot snapshot) {
        try (var any = snapshot.scan(new byte[0], new byte[] {(byte) 0xFF, (byte) 0xFF})) {
            if (any.next()) {
                throw otherProgram(engine);
            }
        }
    }

    private static void checkFormat(Engine engine, byte[] format) {
        if (format.length != MAGIC.length + Integer.BYTES || Arrays.mismatch(format, MAGIC) != MAGIC.length) {
            throw otherProgram(engine);
        }
        int version = RecordKeys.getInt(format, MAGIC.length) & ~FLAGS;
        if (version < FIRST_FORMAT || version > NEWEST_FORMAT) {
            throw new EngineException("the key-value store in " + engine.place() + " has format version " + version
                    + ", but this program reads only versions up to " + NEWEST_FORMAT
                    + ". Start the newer program that wrote it");
        }
    }

    private static EngineException otherProgram(Engine engine) {
        return new EngineException(engine.place()
                + " contains a database of another program. Choose an empty folder for the key-value store");
    }
}
