package io.jangada.verify.history;

import io.jangada.kv.model.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request of a client that changes keys.
 *
 * @param answeredNanos the time of the response
 * @param revision the revision of the response; {@link #UNKNOWN} if there was none, so that the request may have taken
 *     effect at any time, or never
 * @param changes all changes of the request
 */
record Write(long answeredNanos, long revision, List<Change> changes) {
    static final long UNKNOWN = 0;

    Write {
        changes = List.copyOf(changes);
    }

    /**
     * The change of one key.
     *
     * @param value the new value; null after a deletion
     * @param lease the lease to which the key is attached; 0 for none
     */
    record Change(Bytes key, @Nullable Bytes value, long lease) {
        static Change put(Bytes key, Bytes value, long lease) {
            return new Change(key, value, lease);
        }

        static Change delete(Bytes key) {
            return new Change(key, null, 0);
        }

        @Override
        public String toString() {
            return value == null ? "delete " + key : "put " + key + "=" + value + (lease == 0 ? "" : " lease " + lease);
        }
    }

    static Write unknown(List<Change> changes) {
        return new Write(0, UNKNOWN, changes);
    }

    boolean isKnown() {
        return revision != UNKNOWN;
    }
}
