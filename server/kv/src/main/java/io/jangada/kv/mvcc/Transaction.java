package io.jangada.kv.mvcc;

import io.jangada.kv.index.Moment;
import io.jangada.kv.model.DeleteRangeRequest;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.KvException;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.RangeRequest;
import io.jangada.kv.model.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A transaction whose branches have been chosen, including those of nested transactions, on the state before it.
 *
 * <p>A transaction is executed in three steps: choose the branches, check them, execute them. Errors that can be
 * predicted are found in the second step, so that a transaction has all its effects or none.
 */
public final class Transaction {
    private final boolean succeeded;
    /** The operations to execute. The branches of nested transactions are chosen too. */
    private final List<Step> steps;

    private record Step(KvRequest request, @Nullable Transaction nested) {}

    private Transaction(boolean succeeded, List<Step> steps) {
        this.succeeded = succeeded;
        this.steps = steps;
    }

    /** Chooses the branches on this state. */
    static Transaction choose(State state, TxnRequest request, LongConsumer sizeListener) {
        boolean succeeded = Comparisons.hold(state, request.compare(), sizeListener);
        List<KvRequest> branch = succeeded ? request.success() : request.failure();
        List<Step> steps = new ArrayList<>(branch.size());
        for (KvRequest step : branch) {
            steps.add(new Step(step, step instanceof TxnRequest txn ? choose(state, txn, sizeListener) : null));
        }
        return new Transaction(succeeded, steps);
    }

    /** Returns the first error that the chosen branches would cause in this state, in etcd's order, or null. */
    @Nullable
    KvError check(State state, Meta meta, LongPredicate leaseExists) {
        for (Step step : steps) {
            KvError error = null;
            if (step.nested() != null) {
                error = step.nested().check(state, meta, leaseExists);
            } else if (step.request() instanceof RangeRequest range) {
                error = RangeRead.checkInTxn(range, meta);
            } else if (step.request() instanceof PutRequest put) {
                error = checkPut(state, put, leaseExists);
            } else if (!(step.request() instanceof DeleteRangeRequest)) {
                error = KvError.KEY_NOT_FOUND;
            }
            if (error != null) {
                return error;
            }
        }
        return null;
    }

    private static @Nullable KvError checkPut(State state, PutRequest put, LongPredicate leaseExists) {
        if (needsExistingKey(put) && state.index().get(put.key(), Moment.NOW) == null) {
            return KvError.KEY_NOT_FOUND;
        }
        return put.lease() == 0 || leaseExists.test(put.lease()) ? null : KvError.LEASE_NOT_FOUND;
    }

    /** Returns whether a request is a put that keeps a value or a lease. Only such a step can fail after the check. */
    static boolean needsExistingKey(KvRequest request) {
        return request instanceof PutRequest put && (put.ignoreValue() || put.ignoreLease());
    }

    /**
     * Executes a transaction that only reads; {@code sizeListener} is the same as in {@link ResponseData}.
     *
     * @throws KvException if a read needs a revision that cannot be read
     */
    public static KvResponse.Txn read(View view, TxnRequest request, LongConsumer sizeListener) {
        Transaction transaction = choose(view, request, sizeListener);
        KvException.throwIf(transaction.check(view, view.meta(), lease -> false));
        long revision = view.meta().revision();
        List<KvResponse> outlines = transaction.outlines(range -> RangeRead.outline(revision));
        return (KvResponse.Txn) new ResponseData(view, 0, sizeListener)
                .addTo(new KvResponse.Txn(revision, transaction.succeeded, outlines), request);
    }

    /**
     * Executes a checked transaction and returns the outline of its response. If this throws {@link KvException}, the
     * caller must revert the changes.
     */
    KvResponse.Txn carryOut(Changes changes) {
        List<KvResponse> outlines = outlines(request -> {
            if (request instanceof PutRequest put) {
                return changes.put(put);
            }
            return request instanceof DeleteRangeRequest delete
                    ? changes.delete(delete)
                    : RangeRead.outline(changes.revision());
        });
        return new KvResponse.Txn(changes.revision(), succeeded, outlines);
    }

    private List<KvResponse> outlines(Function<KvRequest, KvResponse> execute) {
        List<KvResponse> responses = new ArrayList<>(steps.size());
        for (Step step : steps) {
            Transaction nested = step.nested();
            // In etcd, the header of a nested response is empty, so the revision is 0.
            responses.add(
                    nested == null
                            ? execute.apply(step.request())
                            : new KvResponse.Txn(0, nested.succeeded, nested.outlines(execute)));
        }
        return responses;
    }
}
