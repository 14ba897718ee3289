package io.jangada.kv.mvcc;

import io.jangada.kv.engine.Keyspace;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.DeleteRangeRequest;
import io.jangada.kv.model.KeyValue;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.KvException;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.RangeRequest;
import io.jangada.kv.model.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.LongConsumer;

/**
 * Adds the data to the outline of one response.
 *
 * <p>Applying a request produces only an outline: revisions, chosen branches and numbers of deleted keys. Its ranges
 * are empty, and it has no previous versions. The outline determines the position of each operation among the events,
 * so the data can be read from any later state that still has the history.
 */
public final class ResponseData {
    private final Keyspace keyspace;
    private final long storeRevision;
    private final long oldestRevision;
    private final LongConsumer sizeListener;
    private final NavigableSet<Bytes> ownKeys = new TreeSet<>();
    /** The number of events of the operations so far. */
    private int sub;

    /**
     * Prepares to read from a state at or after the request.
     *
     * @param storeRevision the revision of that state
     * @param oldestRevision the oldest revision whose history the state has
     * @param sizeListener as in {@link RangeRead#read}; it also receives 0 for each operation of a transaction
     */
    public ResponseData(Keyspace keyspace, long storeRevision, long oldestRevision, LongConsumer sizeListener) {
        this.keyspace = keyspace;
        this.storeRevision = storeRevision;
        this.oldestRevision = oldestRevision;
        this.sizeListener = sizeListener;
    }

    /** Returns the operations of the chosen branch. */
    public static List<KvRequest> branch(TxnRequest request, KvResponse.Txn outline) {
        return outline.succeeded() ? request.success() : request.failure();
    }

    /**
     * Returns the complete response. Call this once.
     *
     * @throws KvException with {@link KvError#COMPACTED} if the state lacks the history
     */
    public KvResponse addTo(KvResponse outline, KvRequest request) {
        if (request instanceof TxnRequest txn && outline instanceof KvResponse.Txn done) {
            List<KvRequest> steps = branch(txn, done);
            List<KvResponse> responses = new ArrayList<>(steps.size());
            for (int i = 0; i < steps.size(); i++) {
                sizeListener.accept(0);
                responses.add(addTo(done.responses().get(i), steps.get(i)));
            }
            return new KvResponse.Txn(done.revision(), done.succeeded(), responses);
        }
        if (request instanceof PutRequest put && outline instanceof KvResponse.Put done) {
            return put(put, done);
        }
        if (request instanceof DeleteRangeRequest delete && outline instanceof KvResponse.DeleteRange done) {
            return delete(delete, done);
        }
        if (request instanceof RangeRequest range && outline instanceof KvResponse.Range) {
            try (Versions versions = versions(range, outline.revision())) {
                return RangeRead.read(versions, outline.revision(), range, sizeListener);
            }
        }
        return outline;
    }

    private KvResponse put(PutRequest request, KvResponse.Put outline) {
        ownKeys.add(request.key());
        int event = sub++;
        if (!request.prevKv()) {
            return outline;
        }
        long revision = outline.revision();
        requireHistory(revision - 1);
        byte[] replaced = keyspace.get(HistoryLayout.of(keyspace).recordKey(request.key(), revision, event));
        return replaced == null ? outline : new KvResponse.Put(revision, decode(request.key(), replaced));
    }

    private KvResponse delete(DeleteRangeRequest request, KvResponse.DeleteRange outline) {
        KeyRange range = KeyRange.of(request.key(), request.rangeEnd());
        for (Bytes key = ownKeys.ceiling(range.start());
                key != null && range.contains(key);
                key = ownKeys.higher(key)) {
            ownKeys.remove(key);
        }
        int first = sub;
        sub += (int) outline.deleted();
        if (!request.prevKv() || first == sub) {
            return outline;
        }
        long revision = outline.revision();
        requireHistory(revision - 1);
        List<KeyValue> previous = new ArrayList<>();
        for (int event = first; event < sub; event++) {
            Bytes key = range.single() ? range.start() : keyOfEvent(revision, event);
            previous.add(decode(key, HistoryLayout.replacedBy(keyspace, key, revision, event)));
        }
        return new KvResponse.DeleteRange(revision, outline.deleted(), previous);
    }

    private Bytes keyOfEvent(long revision, int event) {
        byte[] record = keyspace.get(RecordKeys.event(revision, event));
        if (record == null) {
            throw new KvException(KvError.COMPACTED);
        }
        return KeyChange.decode(record).key();
    }

    /** Opens the versions that a range saw when the store had this revision. */
    private Versions versions(RangeRequest request, long revision) {
        KeyRange range = KeyRange.of(request.key(), request.rangeEnd());
        if (request.revision() > 0) {
            requireHistory(request.revision());
            return Versions.open(keyspace, range, request.revision(), storeRevision);
        }
        Moment moment = sub == 0 ? Moment.after(revision) : new Moment(revision, sub, ownKeys);
        requireHistory(moment.revision() - 1);
        if (moment.revision() > storeRevision || range.isEmpty()) {
            return Versions.current(keyspace, range);
        }
        return range.single()
                ? Versions.single(keyspace, range.start(), moment)
                : RecentHistory.versions(keyspace, range, moment);
    }

    private void requireHistory(long revision) {
        KvException.throwIf(revision < oldestRevision ? KvError.COMPACTED : null);
    }

    private KeyValue decode(Bytes key, byte[] version) {
        KeyValue kv = Version.decode(key, version);
        sizeListener.accept(RangeRead.bytes(kv));
        return kv;
    }
}
