package io.jangada.verify.history;

import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.DeleteRangeRequest;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.TxnRequest;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.verify.history.Write.Change;
import java.util.ArrayList;
import java.util.List;

/**
 * Draws requests that change a few keys, and reads from the responses which changes they have made.
 *
 * <p>Some keys have leases, and clients never delete most of those. So their deletion is always the end of a lease.
 */
final class KvRandomRequests {
    private static final int KEYS = 12;
    private static final int FIRST_WITH_LEASE = 6;
    private static final int FIRST_NOT_DELETED = 8;

    private final SimRandom chance;
    private long values;

    KvRandomRequests(SimRandom chance) {
        this.chance = chance;
    }

    /** Returns a put, a deletion, or a transaction of several puts and deletions, with a lease for some keys. */
    KvRequest next(long lease) {
        if (chance.chance(0.6)) {
            return put(chance.below(KEYS), lease);
        }
        if (chance.chance(0.3)) {
            return delete(chance.below(FIRST_NOT_DELETED));
        }
        List<KvRequest> steps = new ArrayList<>();
        int first = chance.below(KEYS);
        int count = 1 + chance.below(4);
        for (int i = 0; i < count; i++) {
            int number = (first + i) % KEYS;
            steps.add(number >= FIRST_NOT_DELETED || chance.chance(0.8) ? put(number, lease) : delete(number));
        }
        return new TxnRequest(List.of(), steps, List.of());
    }

    private static Bytes key(int number) {
        return Bytes.of((number % 2 == 0 ? "a/" : "b/") + number);
    }

    private PutRequest put(int number, long lease) {
        long attached = number < FIRST_WITH_LEASE ? 0 : lease;
        return new PutRequest(key(number), Bytes.of("v" + ++values), attached, false, false, false);
    }

    private static DeleteRangeRequest delete(int number) {
        return new DeleteRangeRequest(key(number), Bytes.EMPTY, false);
    }

    /** Returns the changes that this request can make. */
    static List<Change> possibleChanges(KvRequest request) {
        List<Change> changes = new ArrayList<>();
        if (request instanceof TxnRequest txn) {
            txn.success().forEach(step -> changes.addAll(possibleChanges(step)));
        } else if (request instanceof PutRequest put) {
            changes.add(Change.put(put.key(), put.value(), put.lease()));
        } else if (request instanceof DeleteRangeRequest delete) {
            changes.add(Change.delete(delete.key()));
        }
        return changes;
    }

    /** Returns the changes that this request has made. A deletion of an absent key makes none. */
    static List<Change> changes(KvRequest request, KvResponse response) {
        List<Change> changes = new ArrayList<>();
        if (request instanceof TxnRequest txn && response instanceof KvResponse.Txn answer) {
            for (int i = 0; i < txn.success().size(); i++) {
                changes.addAll(changes(txn.success().get(i), answer.responses().get(i)));
            }
        } else if (!(response instanceof KvResponse.DeleteRange deletion) || deletion.deleted() > 0) {
            changes.addAll(possibleChanges(request));
        }
        return changes;
    }
}
