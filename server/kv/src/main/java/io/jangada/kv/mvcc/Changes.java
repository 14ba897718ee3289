package io.jangada.kv.mvcc;

import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.DeleteRangeRequest;
import io.jangada.kv.model.KeyValue;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.KvException;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.PutRequest;
import java.util.List;

/**
 * The changes of one request. They share one new revision and are numbered in order. The responses are outlines (see
 * {@link ResponseData}).
 */
final class Changes {
    private final Overlay overlay;
    private final long before;
    private int count;

    Changes(Overlay overlay, long revisionBefore) {
        this.overlay = overlay;
        this.before = revisionBefore;
    }

    /** Returns the revision that reads inside this request see: the new one after the first change. */
    long revision() {
        return count == 0 ? before : before + 1;
    }

    /**
     * Sets a key.
     *
     * @throws KvException with {@link KvError#KEY_NOT_FOUND} if the request keeps the value or lease of a key that does
     *     not exist; nothing has changed then
     */
    KvResponse.Put put(PutRequest request) {
        byte[] recordKey = RecordKeys.current(request.key());
        byte[] old = overlay.get(recordKey);
        if (old == null && (request.ignoreValue() || request.ignoreLease())) {
            throw new KvException(KvError.KEY_NOT_FOUND);
        }
        long revision = before + 1;
        Bytes value = old != null && request.ignoreValue() ? Version.value(old) : request.value();
        long lease = old != null && request.ignoreLease() ? Version.lease(old) : request.lease();
        long create = old == null ? revision : Version.create(old);
        long version = old == null ? 1 : Version.version(old) + 1;
        if (old != null) {
            overlay.append(overlay.history().recordKey(request.key(), revision, count), old);
        }
        overlay.put(recordKey, Version.encode(new KeyValue(request.key(), create, revision, version, value, lease)));
        LeaseTable.move(overlay, request.key(), old == null ? 0 : Version.lease(old), lease);
        record(new KeyChange(false, old != null, request.key()));
        return new KvResponse.Put(revision, null);
    }

    KvResponse.DeleteRange delete(DeleteRangeRequest request) {
        long deleted = 0;
        KeyRange range = KeyRange.of(request.key(), request.rangeEnd());
        // The iteration sees the keys that existed when it started. Deleting them meanwhile does not affect it.
        try (Versions versions = Versions.current(overlay, range)) {
            while (versions.next()) {
                delete(versions.key(), versions.version());
                deleted++;
            }
        }
        return new KvResponse.DeleteRange(revision(), deleted, List.of());
    }

    /** Deletes all keys that are attached to the lease, in order. */
    void deleteKeysOf(long lease) {
        LeaseTable.forEachKey(overlay, lease, key -> {
            byte[] old = overlay.get(RecordKeys.current(key));
            if (old != null) {
                delete(key, old);
            }
        });
    }

    private void delete(Bytes key, byte[] old) {
        overlay.append(overlay.history().recordKey(key, before + 1, count), old);
        overlay.delete(RecordKeys.current(key));
        LeaseTable.move(overlay, key, Version.lease(old), 0);
        record(new KeyChange(true, true, key));
    }

    private void record(KeyChange event) {
        overlay.append(RecordKeys.event(before + 1, count), event.encode());
        count = Math.addExact(count, 1);
        overlay.writeIfLarge();
    }
}
