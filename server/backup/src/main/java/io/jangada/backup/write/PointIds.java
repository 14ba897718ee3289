package io.jangada.backup.write;

import io.jangada.backup.format.RecordedHashes;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.StoreHashes;
import io.jangada.kv.model.Bytes;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Computes the ids of points with HMAC-SHA256. Its key is a secret of the cluster, because names are not encrypted and
 * must not confirm a guess of a value. Not thread-safe.
 */
final class PointIds {
    private static final String ALGORITHM = "HmacSHA256";

    private final Mac mac;
    private final ByteBuffer number = ByteBuffer.allocate(Long.BYTES);

    /** Starts an id that depends on these numbers. */
    PointIds(long secret, long... numbers) {
        try {
            mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(number.putLong(0, secret).array(), ALGORITHM));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has " + ALGORITHM, e);
        }
        for (long each : numbers) {
            add(each);
        }
    }

    /** Returns the id of the start of a chain; null if this revision is compacted. */
    static @Nullable Long ofStart(long secret, KeyValueStore store, long index, long revision) {
        StoreHashes.OfPart sample = RecordedHashes.ofSample(store, revision, Bytes.EMPTY);
        return sample == null ? null : new PointIds(secret, index, sample.hash()).finish();
    }

    void add(long value) {
        mac.update(number.putLong(0, value).array());
    }

    long finish() {
        return ByteBuffer.wrap(mac.doFinal()).getLong();
    }
}
