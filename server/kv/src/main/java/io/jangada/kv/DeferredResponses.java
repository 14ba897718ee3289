package io.jangada.kv;

import io.jangada.kv.model.DeleteRangeRequest;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.KvException;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.RangeRequest;
import io.jangada.kv.model.TxnRequest;
import io.jangada.kv.mvcc.ApplyBatch;
import io.jangada.kv.mvcc.HistoryHolds;
import io.jangada.kv.mvcc.ResponseData;
import io.jangada.kv.mvcc.View;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;

/**
 * Reads the data of responses after their commands were applied, so that applying needs bounded memory.
 *
 * <p>After {@link #enable}, {@link KeyValueStore#apply} returns outlines: responses with empty ranges and without
 * previous versions. Only a node with a waiting client reads the data. Thread-safe.
 *
 * <pre>{@code
 * try (DeferredResponses.Hold hold = store.responses().hold()) {
 *     KvResponse outline = node.propose(KvCommands.encode(request)).join();
 *     return hold.complete(request, outline, bytes -> {});
 * }
 * }</pre>
 */
public final class DeferredResponses {
    private final Generations generations;
    private volatile boolean enabled;

    DeferredResponses(Generations generations) {
        this.generations = generations;
    }

    /** Makes the store return outlines. Call this before the node starts. The state does not depend on it. */
    public void enable() {
        enabled = true;
    }

    /** Applies a command and returns its response, or only the outline if that is enabled. */
    KvResponse apply(ApplyBatch batch, long index, long term, KvRequest request) {
        KvResponse outline = batch.apply(index, term, request);
        return enabled || !mayHaveData(request.content()) ? outline : batch.complete(request.content(), outline);
    }

    /** Returns whether the response to a request can contain data, in any branch. */
    public static boolean mayHaveData(KvRequest request) {
        return request.hasOperation(step -> step instanceof RangeRequest
                || (step instanceof PutRequest put && put.prevKv())
                || (step instanceof DeleteRangeRequest delete && delete.prevKv()));
    }

    /**
     * Returns the maximum number of keys that {@link Hold#complete} reads. It is 0 if the outline is the complete
     * response. Each range counts as {@link Integer#MAX_VALUE} keys.
     */
    public static long keysToRead(KvRequest request, KvResponse outline) {
        if (request instanceof TxnRequest txn && outline instanceof KvResponse.Txn done) {
            List<KvRequest> steps = ResponseData.branch(txn, done);
            long keys = 0;
            for (int i = 0; i < steps.size(); i++) {
                keys += keysToRead(steps.get(i), done.responses().get(i));
            }
            return keys;
        }
        if (outline instanceof KvResponse.Refused || !mayHaveData(request)) {
            return 0;
        }
        if (outline instanceof KvResponse.DeleteRange done) {
            return done.deleted();
        }
        return request instanceof RangeRequest range && !range.rangeEnd().isEmpty() ? Integer.MAX_VALUE : 1;
    }

    /**
     * Keeps the history that the commands proposed from now on can read. Later compactions take effect, but remove
     * nothing from the disk until the hold is closed, or until {@linkplain StoreHistory#hurry writes wait} for them.
     * The command of the hold can be such a write.
     */
    public Hold hold() {
        try (View view = generations.acquire()) {
            long revision = view.meta().compactRevision();
            view.holds().holdSoftly(revision);
            return new Hold(view.holds(), revision);
        }
    }

    /** Keeps history for responses. Close it soon. Thread-safe. */
    public final class Hold implements AutoCloseable {
        private final HistoryHolds holds;
        private final long heldRevision;
        private final AtomicBoolean released = new AtomicBoolean();

        private Hold(HistoryHolds holds, long heldRevision) {
            this.holds = holds;
            this.heldRevision = heldRevision;
        }

        /**
         * Returns the response as it was when the request was applied.
         *
         * @param outline the result of the command, which was proposed after this hold was created
         * @param sizeListener as in {@link KeyValueStore#readOnlyTxn(TxnRequest, LongConsumer)}
         * @throws KvException with {@link KvError#COMPACTED} if a snapshot or an urgent removal has taken the history
         */
        public KvResponse complete(KvRequest request, KvResponse outline, LongConsumer sizeListener) {
            try (View view = generations.acquire()) {
                long revision = view.meta().revision();
                KvException.throwIf(revision < outline.revision() ? KvError.COMPACTED : null);
                // Another thread may close this hold meanwhile, so the read takes its own.
                boolean held = view.holds() == holds;
                long oldest = held ? holds.holdFrom(heldRevision) : view.meta().compactRevision();
                try {
                    return new ResponseData(view, oldest, sizeListener).addTo(outline, request.content());
                } finally {
                    if (held) {
                        holds.release(oldest);
                    }
                }
            }
        }

        /** Lets compactions continue. Further calls have no effect. */
        @Override
        public void close() {
            if (!released.getAndSet(true)) {
                holds.releaseSoft(heldRevision);
            }
        }
    }
}
