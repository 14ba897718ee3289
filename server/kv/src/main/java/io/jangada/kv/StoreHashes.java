package io.jangada.kv;

import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.KvException;
import io.jangada.kv.mvcc.KeyHash;
import io.jangada.kv.mvcc.Meta;
import io.jangada.kv.mvcc.StateHash;
import io.jangada.kv.mvcc.View;
import java.util.function.LongConsumer;

/**
 * Hashes of a store, to compare nodes. They read much data, which takes seconds for a large store, but need little
 * memory and delay neither reads nor writes. Thread-safe.
 *
 * <p>The parameter {@code progress} receives the size in bytes of each record that was read. An exception that it
 * throws ends the computation.
 */
public final class StoreHashes {
    private final Generations generations;

    StoreHashes(Generations generations) {
        this.generations = generations;
    }

    /**
     * A hash of all keys at one revision. It is equal on all nodes that have the same keys at that revision, whatever
     * they have changed or compacted since.
     *
     * @param revision the revision to which the hash belongs
     * @param compactRevision the oldest revision that this node can read; −1 before the first compaction
     * @param currentRevision the revision of this node at the time of the computation
     */
    public record OfKeys(long hash, long revision, long compactRevision, long currentRevision) {}

    /**
     * Returns the hash of all keys at this revision; 0 stands for the current one.
     *
     * @throws KvException with {@link KvError#COMPACTED} or {@link KvError#FUTURE_REVISION} if that revision cannot be
     *     read
     */
    public OfKeys ofKeys(long revision, LongConsumer progress) {
        try (View view = generations.acquire()) {
            Meta meta = view.meta();
            long at = revision <= 0 ? meta.revision() : revision;
            KeyHash all = KeyHash.of(view, Bytes.EMPTY, at, Long.MAX_VALUE, progress);
            return new OfKeys(all.hash(), at, meta.compactRevision(), meta.revision());
        }
    }

    /**
     * A hash of some keys at the revision of a mark.
     *
     * @param next the first key after them; empty after the last key
     */
    public record OfPart(long hash, Bytes next) {}

    /**
     * Returns the hash of the keys that a mark names. It is equal on all nodes with the same data, also on those of
     * other program versions.
     *
     * @throws KvException with {@link KvError#COMPACTED} if the revision was compacted after the mark
     */
    public OfPart ofPart(StateMark mark, LongConsumer progress) {
        try (View view = generations.acquire()) {
            KeyHash part = KeyHash.of(view, mark.from(), mark.revision(), mark.maxBytes(), progress);
            Bytes next = part.next();
            return new OfPart(part.hash(), next == null ? Bytes.EMPTY : next);
        }
    }

    /**
     * A hash of the whole state: all versions, changes and leases, and the revisions.
     *
     * @param revision the revision of the state
     */
    public record OfState(long hash, long revision) {}

    /** Returns the hash of the current state. It is equal on all nodes that have applied the same commands. */
    public OfState ofState(LongConsumer progress) {
        try (View view = generations.acquire()) {
            return new OfState(StateHash.of(view, progress), view.meta().revision());
        }
    }
}
