package io.jangada.kv;

import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.DeleteRangeRequest;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.KvException;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.TxnRequest;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * The keys that one branch of a transaction puts, and the ranges that it deletes. Collecting them detects keys that are
 * changed twice.
 *
 * <p>This class reproduces two gaps in etcd's check, because clients may rely on them:
 *
 * <ul>
 *   <li>A deletion without an upper bound (range end 00) never conflicts with a put.
 *   <li>A put in a nested transaction does not conflict with a deletion in a later nested transaction.
 * </ul>
 */
final class ChangedKeys {
    private final Set<Bytes> puts = new HashSet<>();
    /** Disjoint ranges, from the start of each to its end (exclusive). */
    private final NavigableMap<Bytes, Bytes> deleted = new TreeMap<>();

    private ChangedKeys() {}

    /**
     * Collects the keys of a branch.
     *
     * @throws KvException with {@link KvError#DUPLICATE_KEY} if a key is put twice, or put and deleted
     */
    static ChangedKeys of(List<KvRequest> branch) {
        ChangedKeys keys = new ChangedKeys();
        for (KvRequest step : branch) {
            if (step instanceof DeleteRangeRequest delete) {
                keys.delete(delete.key(), endOf(delete));
            }
        }
        for (KvRequest step : branch) {
            if (step instanceof TxnRequest nested) {
                keys.addNested(of(nested.success()), of(nested.failure()));
            }
        }
        for (KvRequest step : branch) {
            if (step instanceof PutRequest put) {
                keys.put(put.key());
            }
        }
        return keys;
    }

    /** Adds both branches of a nested transaction. Only one of them runs, so both may put the same key. */
    private void addNested(ChangedKeys success, ChangedKeys failure) {
        for (Bytes key : success.puts) {
            put(key);
        }
        for (Bytes key : failure.puts) {
            if (!success.puts.contains(key)) {
                put(key);
            }
        }
        success.deleted.forEach(this::delete);
        failure.deleted.forEach(this::delete);
    }

    private void put(Bytes key) {
        Map.Entry<Bytes, Bytes> range = deleted.floorEntry(key);
        if ((range != null && key.compareTo(range.getValue()) < 0) || !puts.add(key)) {
            throw new KvException(KvError.DUPLICATE_KEY);
        }
    }

    private void delete(Bytes start, Bytes end) {
        if (start.compareTo(end) >= 0) {
            return;
        }
        Bytes from = start;
        Bytes to = end;
        Map.Entry<Bytes, Bytes> touching = deleted.floorEntry(to);
        while (touching != null && touching.getValue().compareTo(from) >= 0) {
            from = touching.getKey().compareTo(from) < 0 ? touching.getKey() : from;
            to = touching.getValue().compareTo(to) > 0 ? touching.getValue() : to;
            deleted.remove(touching.getKey());
            touching = deleted.floorEntry(to);
        }
        deleted.put(from, to);
    }

    private static Bytes endOf(DeleteRangeRequest delete) {
        if (!delete.rangeEnd().isEmpty()) {
            return delete.rangeEnd();
        }
        return Bytes.wrap(Arrays.copyOf(delete.key().array(), delete.key().length() + 1));
    }
}
