package io.jangada.backup.format;

import io.jangada.kv.BackupState;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.StateMark;
import io.jangada.kv.StoreHashes;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KvException;
import io.jangada.storage.Fingerprint;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/** The hashes that a member records in the archive, and that a replay must reproduce. */
public final class RecordedHashes {
    private static final long SAMPLE_BYTES = 256 << 10;

    private RecordedHashes() {}

    /**
     * Returns the hash of all keys, versions, leases, alarms, users and roles. It stops if the thread is interrupted.
     */
    public static long ofState(BackupState state) throws IOException {
        Fingerprint hash = new Fingerprint();
        ByteBuffer numbers = ByteBuffer.allocate(2 * Long.BYTES);
        hash.update(numbers.putLong(0, state.revision()).putLong(Long.BYTES, state.compactRevision()));
        state.forEachRecord((key, value) -> {
            if (Thread.currentThread().isInterrupted()) {
                throw new CancellationException("the server stops");
            }
            hash.update(numbers.putLong(0, key.length).putLong(Long.BYTES, value.length));
            hash.update(ByteBuffer.wrap(key));
            hash.update(ByteBuffer.wrap(value));
        });
        return hash.value();
    }

    /** Returns the hash of the next 256 KiB of keys and values at a revision; null if that is compacted. */
    public static StoreHashes.@Nullable OfPart ofSample(KeyValueStore store, long revision, Bytes from) {
        try {
            return store.hashes().ofPart(new StateMark(0, revision, from, SAMPLE_BYTES, Map.of()), _ -> {});
        } catch (KvException e) {
            return null;
        }
    }
}
