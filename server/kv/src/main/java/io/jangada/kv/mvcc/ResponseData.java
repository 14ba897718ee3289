package io.jangada.kv.mvcc;

import io.jangada.kv.index.Moment;
import io.jangada.kv.index.Row;
import io.jangada.kv.index.RowLog;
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
import java.util.function.LongConsumer;

/**
 * Adds the data to the outline of one response.
 *
 * <p>Applying a request produces only an outline: revisions, chosen branches and numbers of deleted keys. Its ranges
 * are empty, and it has no previous versions. The outline determines the position of each operation among the events,
 * so the data can be read from any later state that still has the history.
 */
public final class ResponseData {
    private final State state;
    private final long oldestRevision;
    private final LongConsumer sizeListener;
    /** The number of events of the operations so far. */
    private int sub;

    /**
     * Prepares to read from a state at or after the request.
     *
     * @param oldestRevision the oldest revision whose history the state has
     * @param sizeListener as in {@link RangeRead#read}; it also receives 0 for each operation of a transaction
     */
    public ResponseData(State state, long oldestRevision, LongConsumer sizeListener) {
        this.state = state;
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
            Moment now = sub == 0 ? Moment.after(outline.revision()) : new Moment(outline.revision(), sub);
            requireHistory(range.revision() > 0 ? range.revision() : now.revision() - 1);
            return new RangeRead(state, range, now).read(outline.revision(), sizeListener);
        }
        return outline;
    }

    private KvResponse put(PutRequest request, KvResponse.Put outline) {
        List<KeyValue> previous = nextEvents(outline.revision(), 1, request.prevKv());
        return previous.isEmpty() ? outline : new KvResponse.Put(outline.revision(), previous.get(0));
    }

    private KvResponse delete(DeleteRangeRequest request, KvResponse.DeleteRange outline) {
        List<KeyValue> previous = nextEvents(outline.revision(), (int) outline.deleted(), request.prevKv());
        return previous.isEmpty()
                ? outline
                : new KvResponse.DeleteRange(outline.revision(), outline.deleted(), previous);
    }

    /** Moves past the events of one operation. Returns the versions that they have replaced, if these are wanted. */
    private List<KeyValue> nextEvents(long revision, int count, boolean wanted) {
        sub += count;
        if (!wanted || count == 0) {
            return List.of();
        }
        requireHistory(revision - 1);
        RowLog log = state.index().log();
        long first = log.find(new Moment(revision, sub - count));
        List<KeyValue> previous = new ArrayList<>();
        for (long position = first; position < first + count; position++) {
            Row replaced = log.get(position).replaced();
            if (replaced != null) {
                sizeListener.accept(replaced.sizeBytes());
                previous.add(state.keyValue(replaced));
            }
        }
        return previous;
    }

    private void requireHistory(long revision) {
        KvException.throwIf(revision < oldestRevision ? KvError.COMPACTED : null);
    }
}
