package io.jangada.kv.mvcc;

import io.jangada.kv.auth.Access;
import io.jangada.kv.engine.Batch;
import io.jangada.kv.engine.Cursor;
import io.jangada.kv.engine.Keyspace;
import io.jangada.kv.index.Index;
import io.jangada.kv.index.Row;
import io.jangada.kv.index.RowCursor;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.KvException;
import io.jangada.kv.model.Lease;
import io.jangada.kv.model.LeaseGrantRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/** The stored leases and the keys that are attached to them. */
public final class LeaseTable {
    private static final int TTL = 0;
    private static final int RENEWED_AT = 8;
    static final int BYTES = 16;

    private LeaseTable() {}

    private static Lease decode(long id, byte[] record) {
        return new Lease(id, RecordKeys.getLong(record, TTL), RecordKeys.getLong(record, RENEWED_AT));
    }

    /** Returns all leases. */
    public static List<Lease> all(Keyspace keyspace) {
        List<Lease> leases = new ArrayList<>();
        try (Cursor cursor = keyspace.scan(RecordKeys.leaseBegin(), RecordKeys.leaseEnd())) {
            while (cursor.next()) {
                leases.add(decode(RecordKeys.idOfLease(cursor.key()), cursor.value()));
            }
        }
        return leases;
    }

    static long count(Keyspace keyspace) {
        long count = 0;
        try (Cursor cursor = keyspace.scan(RecordKeys.leaseBegin(), RecordKeys.leaseEnd())) {
            while (cursor.next()) {
                count++;
            }
        }
        return count;
    }

    /** Runs the action for each key that is attached to this lease, in order. */
    public static void forEachKey(Index index, long id, Consumer<Bytes> action) {
        RowCursor versions = index.ofLease(id);
        for (Row row = versions.next(); row != null; row = versions.next()) {
            action.accept(row.key());
        }
    }

    /** Throws {@link KvException} unless the user may change all keys that are attached to this lease. */
    public static void requireWritable(Index index, long id, Access user) {
        boolean permitted = user.mayWriteAll(from -> {
            Row row = index.ofLease(id, from).next();
            return row == null ? null : row.key();
        });
        KvException.throwIf(permitted ? null : KvError.PERMISSION_DENIED);
    }

    /**
     * Returns the new lease. From then on, older program versions cannot read the store.
     *
     * @throws KvException if the ID is 0 or in use, or if the time to live is too long
     */
    static Lease grant(Overlay overlay, LeaseGrantRequest request, boolean idInUse, long index) {
        if (request.id() == 0) {
            throw new KvException(KvError.LEASE_NOT_FOUND);
        }
        if (request.ttlSeconds() > LeaseGrantRequest.MAX_TTL_SECONDS) {
            throw new KvException(KvError.LEASE_TTL_TOO_LARGE);
        }
        if (idInUse) {
            throw new KvException(KvError.LEASE_EXISTS);
        }
        Meta.requireFormat(overlay, Meta.FORMAT_WITH_LEASES);
        return new Lease(request.id(), Math.max(1, request.ttlSeconds()), index);
    }

    /** Adds the records of changed leases, and deletes those of revoked ones (entry 0). */
    static void write(Batch batch, Collection<Lease> leases) {
        leases.forEach(lease -> {
            if (lease.renewedAt() == 0) {
                batch.delete(RecordKeys.lease(lease.id()));
            } else {
                byte[] record = new byte[BYTES];
                RecordKeys.putLong(record, TTL, lease.ttlSeconds());
                RecordKeys.putLong(record, RENEWED_AT, lease.renewedAt());
                batch.put(RecordKeys.lease(lease.id()), record);
            }
        });
    }
}
