package io.jangada.kv.mvcc;

import io.jangada.kv.index.KeyRange;
import io.jangada.kv.index.Moment;
import io.jangada.kv.index.Row;
import io.jangada.kv.index.RowCursor;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.DeleteRangeRequest;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.KvException;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.PutRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one request. They share one new revision and are numbered in order. The responses are outlines (see
 * {@link ResponseData}).
 */
final class Changes {
    private final Draft draft;
    private final long before;
    private int count;

    Changes(Draft draft, long revisionBefore) {
        this.draft = draft;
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
        Row old = draft.index().get(request.key(), Moment.NOW);
        if (old == null && (request.ignoreValue() || request.ignoreLease())) {
            throw new KvException(KvError.KEY_NOT_FOUND);
        }
        long revision = before + 1;
        int sub = nextSub();
        Row row = Row.version(
                request.key().array(),
                new Row.Place(revision, sub, sub),
                old == null ? revision : old.create(),
                old == null ? 1 : old.version() + 1,
                old != null && request.ignoreLease() ? old.lease() : request.lease(),
                old != null && request.ignoreValue()
                        ? old.valueBytes()
                        : request.value().length());
        if (old != null && request.ignoreValue()) {
            draft.addWithValueOf(row, old);
        } else {
            draft.add(row, request.value());
        }
        return new KvResponse.Put(revision, null);
    }

    KvResponse.DeleteRange delete(DeleteRangeRequest request) {
        int first = count;
        RowCursor versions = draft.index().versions(KeyRange.of(request.key(), request.rangeEnd()), Moment.NOW);
        for (Row row = versions.next(); row != null; row = versions.next()) {
            delete(row);
        }
        return new KvResponse.DeleteRange(revision(), count - first, List.of());
    }

    /** Deletes all keys that are attached to the lease, in order. */
    void deleteKeysOf(long lease) {
        for (Row row = firstKeyOf(lease); row != null; row = firstKeyOf(lease)) {
            delete(row);
        }
    }

    private @Nullable Row firstKeyOf(long lease) {
        return draft.index().ofLease(lease).next();
    }

    private void delete(Row version) {
        draft.add(Row.deletion(version.key().array(), before + 1, nextSub()), Bytes.EMPTY);
    }

    private int nextSub() {
        count = Math.addExact(count, 1);
        return count - 1;
    }
}
