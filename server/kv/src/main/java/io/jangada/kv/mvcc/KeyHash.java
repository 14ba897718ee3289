package io.jangada.kv.mvcc;

import io.jangada.kv.index.KeyRange;
import io.jangada.kv.index.Moment;
import io.jangada.kv.index.Row;
import io.jangada.kv.index.RowCursor;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KvException;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A hash of one revision and the keys that were visible at it, with their values, revisions, versions and leases.
 *
 * <p>Unlike {@link StateHash}, it does not depend on later changes or on compactions. So nodes can compare a revision
 * while they apply commands, as long as each of them can still read that revision. The algorithm must never change,
 * because members of different program versions compare their hashes.
 *
 * @param hash the hash
 * @param next the first key that is not in the hash; null after the last key
 */
public record KeyHash(long hash, @Nullable Bytes next) {
    private static final Bytes NO_END = Bytes.wrap(new byte[1]);

    /**
     * Returns the hash of the keys from {@code from} on. Keeps one version in memory.
     *
     * @param maxBytes the hash ends with the key that reaches this size; the same on every node
     * @param progress receives the size in bytes of each key with its version; an exception that it throws ends the
     *     computation
     * @throws KvException if this revision cannot be read
     */
    public static KeyHash of(View view, Bytes from, long revision, long maxBytes, LongConsumer progress) {
        KvException.throwIf(view.meta().errorAt(revision));
        Hasher hasher = new Hasher();
        hasher.add(revision);
        long left = maxBytes;
        RowCursor versions = view.index().versions(KeyRange.of(from, NO_END), Moment.after(revision));
        for (Row row = versions.next(); row != null; row = versions.next()) {
            if (left <= 0) {
                return new KeyHash(hasher.value(), row.key());
            }
            byte[] version = Version.encode(view.keyValue(row));
            hasher.add(row.key().array());
            hasher.add(version);
            long size = (long) row.key().length() + version.length;
            left -= size;
            progress.accept(size);
        }
        return new KeyHash(hasher.value(), null);
    }
}
