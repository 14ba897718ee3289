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
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The stored leases and the keys that are attached to them. */
public final class LeaseTable {
    private static final int TTL = 0;
    private static final int RENEWED_AT = 8;
    static final int BYTES = 16;

    /** A lease without an owner lacks this field. */
    private static final int OWNER = 16;

    private LeaseTable() {}

    private static Lease decode(long id, byte[] record) {
        long owner = record.length < OWNER + Long.BYTES ? Lease.NO_OWNER : RecordKeys.getLong(record, OWNER);
        return new Lease(id, RecordKeys.getLong(record, TTL), RecordKeys.getLong(record, RENEWED_AT), owner);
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

    /**
     * Throws {@link KvException} unless the user may revoke or renew a lease, or attach a key to it. That needs the
     * permission to change all its keys or, if it has none, the ownership.
     */
    public static void requireWritable(Index index, @Nullable Lease lease, Access user) {
        boolean permitted = lease == null || (user.mayWriteAll(keysOf(index, lease)) && !isHidden(index, lease, user));
        KvException.throwIf(permitted ? null : KvError.PERMISSION_DENIED);
    }

    /**
     * Returns whether the list of leases shows this one to the user.
     *
     * @throws KvException unless the user may read all its keys, as in etcd
     */
    public static boolean isListed(Index index, Lease lease, Access user) {
        KvException.throwIf(user.mayReadAll(keysOf(index, lease)) ? null : KvError.PERMISSION_DENIED);
        return !isHidden(index, lease, user);
    }

    /**
     * Returns whether a lease has the key of a lock or an election, which ends with its ID in all of etcd's clients.
     */
    static boolean hasLock(Index index, Lease lease) {
        String end = "/" + Long.toHexString(lease.id());
        RowCursor keys = index.ofLease(lease.id());
        for (Row row = keys.next(); row != null; row = keys.next()) {
            if (row.key().toString().endsWith(end)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isHidden(Index index, Lease lease, Access user) {
        return !user.owns(lease) && index.ofLease(lease.id()).next() == null;
    }

    /** Returns a function that finds the first key of the lease from its argument on. */
    private static Function<Bytes, @Nullable Bytes> keysOf(Index index, Lease lease) {
        return from -> {
            Row row = index.ofLease(lease.id(), from).next();
            return row == null ? null : row.key();
        };
    }

    /**
     * Returns the new lease. From then on, older program versions cannot read the store.
     *
     * @throws KvException if the ID is 0 or in use, or if the time to live is too long
     */
    static Lease grant(Overlay overlay, LeaseGrantRequest request, boolean idInUse, long index, long owner) {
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
        return new Lease(request.id(), Math.max(1, request.ttlSeconds()), index, owner);
    }

    /** Adds the records of changed leases, and deletes those of revoked ones (entry 0). */
    static void write(Batch batch, Collection<Lease> leases) {
        leases.forEach(lease -> {
            if (lease.renewedAt() == 0) {
                batch.delete(RecordKeys.lease(lease.id()));
            } else {
                byte[] record = new byte[lease.owner() == Lease.NO_OWNER ? BYTES : OWNER + Long.BYTES];
                RecordKeys.putLong(record, TTL, lease.ttlSeconds());
                RecordKeys.putLong(record, RENEWED_AT, lease.renewedAt());
                if (lease.owner() != Lease.NO_OWNER) {
                    RecordKeys.putLong(record, OWNER, lease.owner());
                }
                batch.put(RecordKeys.lease(lease.id()), record);
            }
        });
    }
}
