package io.jangada.kv.mvcc;

import io.jangada.kv.auth.Access;
import io.jangada.kv.auth.AuthChanges;
import io.jangada.kv.auth.AuthState;
import io.jangada.kv.auth.RequestAccess;
import io.jangada.kv.auth.User;
import io.jangada.kv.engine.Engine;
import io.jangada.kv.index.Index;
import io.jangada.kv.model.Alarm;
import io.jangada.kv.model.AlarmChangeRequest;
import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.AuthorizedRequest;
import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.DeleteRangeRequest;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.KvException;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.Lease;
import io.jangada.kv.model.LeaseGrantRequest;
import io.jangada.kv.model.LeaseRenewRequest;
import io.jangada.kv.model.LeaseRevokeRequest;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.RangeRequest;
import io.jangada.kv.model.RecoveryRequest;
import io.jangada.kv.model.RestoreState;
import io.jangada.kv.model.StateMarkRequest;
import io.jangada.kv.model.StateReportRequest;
import io.jangada.kv.model.TxnRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Commands that are applied but not yet written to the engine. Each command sees the changes of those before it;
 * readers see none of them yet. Not thread-safe.
 */
public final class ApplyBatch implements AutoCloseable {
    /** The raise of a revision that is ahead of the time, as for the index of such a log. */
    private static final long BLIND_STEP = 1_000_000_000;

    private final View state;
    private final Draft draft;
    private final Overlay overlay;
    private final Map<Long, Lease> leases = new LinkedHashMap<>();
    private final List<Lease> leaseChanges = new ArrayList<>();
    private final LongFunction<@Nullable Lease> knownLeases;
    private Meta meta;
    private AuthState auth;
    private List<Alarm> alarms;
    private RestoreState restore;
    private boolean postponesLeases;

    /**
     * Creates an empty batch on top of the current view, which is closed with the batch.
     *
     * @param knownLeases returns a lease of that view, or null
     */
    public ApplyBatch(
            View state,
            AuthState auth,
            List<Alarm> alarms,
            RestoreState restore,
            LongFunction<@Nullable Lease> knownLeases) {
        this.restore = restore;
        this.knownLeases = knownLeases;
        this.state = state;
        this.draft = new Draft(state);
        this.overlay = new Overlay(state.records());
        this.alarms = alarms;
        this.meta = state.meta();
        this.auth = auth;
    }

    /** Returns the position and revisions of the store after the commands so far. */
    public Meta meta() {
        return meta;
    }

    /** Returns each state that a lease has got, in order. A revoked one has no entry (index 0). */
    public Collection<Lease> leases() {
        return leaseChanges;
    }

    /** Returns whether a member has reported that renewals wait ({@link LeaseRenewRequest#WAITING}). */
    public boolean postponesLeases() {
        return postponesLeases;
    }

    /** Returns the alarms after the commands so far. */
    public List<Alarm> alarms() {
        return alarms;
    }

    /** Returns the facts for restores after the commands so far. */
    public RestoreState restore() {
        return restore;
    }

    /** Returns the users, roles and permissions after the commands so far. */
    public AuthState auth() {
        return auth;
    }

    /** Executes one command and returns the outline of its response. A rejected one changes only the applied index. */
    public KvResponse apply(long index, long term, KvRequest request) {
        KvResponse response;
        try {
            KvRequest content = auth.isEnabled() ? admit(request) : request.content();
            response = content instanceof LeaseGrantRequest grant
                    ? grant(grant, index, ownerOf(request))
                    : execute(index, content);
        } catch (KvException e) {
            response = new KvResponse.Refused(meta.revision(), e.error());
        }
        meta = meta.applied(index, term);
        return response;
    }

    private KvRequest admit(KvRequest request) {
        // Many puts of a transaction can name the same lease, whose keys need only one check.
        Set<Long> checked = new HashSet<>();
        return RequestAccess.admit(auth, request, (lease, checkKey) -> {
            if (checked.add(lease)) {
                // This checks each key, and the owner.
                Access user = auth.accessOf(((AuthorizedRequest) request).user());
                LeaseTable.requireWritable(draft.index(), lease(lease), Objects.requireNonNull(user));
            }
        });
    }

    /** Returns the complete response to the last command. */
    public KvResponse complete(KvRequest request, KvResponse outline) {
        return new ResponseData(draft, 0, _ -> {}).addTo(outline, request);
    }

    private KvResponse execute(long index, KvRequest request) {
        if (request instanceof PutRequest put) {
            KvException.throwIf(put.lease() == 0 || liveLease(put.lease()) != null ? null : KvError.LEASE_NOT_FOUND);
            return change(changes -> changes.put(put));
        }
        if (request instanceof DeleteRangeRequest delete) {
            return change(changes -> changes.delete(delete));
        }
        if (request instanceof TxnRequest txn) {
            return transact(txn);
        }
        if (request instanceof CompactRequest compact) {
            return compact(compact);
        }
        if (request instanceof RangeRequest range) {
            KvException.throwIf(RangeRead.check(range, meta));
            return RangeRead.outline(meta.revision());
        }
        if (request instanceof LeaseRenewRequest renew) {
            return renew(renew, index);
        }
        if (request instanceof LeaseRevokeRequest revoke) {
            return revoke(revoke);
        }
        if (request instanceof AlarmChangeRequest change) {
            boolean changed = AlarmTable.change(overlay, change);
            alarms = changed ? AlarmTable.after(alarms, change) : alarms;
            return new KvResponse.AlarmChange(meta.revision(), changed);
        }
        if (request instanceof AuthRequest change) {
            setAuth(AuthChanges.apply(auth, change));
            return new KvResponse.AuthChange(meta.revision());
        }
        if (request instanceof RecoveryRequest change) {
            restore = restoreAfter(change, index);
            RestoreTable.write(overlay, restore);
            return new KvResponse.RestoreChange(meta.revision());
        }
        if (request instanceof StateMarkRequest || request instanceof StateReportRequest) {
            return new KvResponse.StateCheck(meta.revision());
        }
        throw new KvException(KvError.KEY_NOT_FOUND);
    }

    private KvResponse transact(TxnRequest request) {
        // A lock puts its key in one branch, and otherwise uses the existing key, which a lost write can have deleted.
        boolean usesEarlierLease = restore.epochIndex() > 0 && request.hasOperation(this::namesEarlierLease);
        KvException.throwIf(usesEarlierLease ? KvError.LEASE_NOT_FOUND : null);
        Transaction transaction = Transaction.choose(draft, request, _ -> {});
        KvException.throwIf(transaction.check(draft, meta, id -> liveLease(id) != null));
        Runnable revert = request.hasOperation(Transaction::needsExistingKey) ? draft.savepoint() : () -> {};
        try {
            return change(transaction::carryOut);
        } catch (KvException e) {
            // The transaction deletes a key and then puts it with ignore_value. The check before the transaction cannot
            // detect that. etcd crashes here.
            revert.run();
            throw e;
        }
    }

    /** Returns a lease after the commands so far, or null. */
    private @Nullable Lease lease(Long id) {
        Lease changed = leases.get(id);
        if (changed == null) {
            return knownLeases.apply(id);
        }
        return changed.renewedAt() == 0 ? null : changed;
    }

    /** Users have no numbers before the upgrade, so members of release 0.7.0 get the same lease. */
    private long ownerOf(KvRequest request) {
        User user = auth.isEnabled() && request instanceof AuthorizedRequest authorized
                ? auth.users().get(authorized.user())
                : null;
        return user == null ? Lease.NO_OWNER : user.number();
    }

    private KvResponse grant(LeaseGrantRequest request, long index, long owner) {
        KvException.throwIf(restore.waitSeconds() == 0 ? null : KvError.LEASES_WAIT);
        Lease lease = LeaseTable.grant(overlay, request, lease(request.id()) != null, index, owner);
        setLease(lease);
        return new KvResponse.LeaseGrant(meta.revision(), lease.id(), lease.ttlSeconds());
    }

    /**
     * Returns a lease unless it is older than the epoch. The holder of such a lease may have taken a lock in the lost
     * history, and notices that loss only if its renewal fails.
     */
    private @Nullable Lease liveLease(Long id) {
        Lease lease = lease(id);
        return lease != null && lease.renewedAt() > restore.epochIndex() ? lease : null;
    }

    private boolean namesEarlierLease(KvRequest step) {
        return step instanceof PutRequest put
                && put.lease() != 0
                && lease(put.lease()) != null
                && liveLease(put.lease()) == null;
    }

    private void setLease(Lease lease) {
        leases.put(lease.id(), lease);
        leaseChanges.add(lease);
    }

    private void setAuth(AuthState after) {
        AuthTable.write(overlay, auth, after);
        auth = after;
    }

    private RestoreState restoreAfter(RecoveryRequest request, long index) {
        return switch (request) {
            case RecoveryRequest.StartEpoch epoch -> startEpoch(epoch.start(), index);
            case RecoveryRequest.Prepare facts -> restore.after(facts);
            case RecoveryRequest.SetLongestLease longest -> restore.after(longest);
            case RecoveryRequest.EndWait end -> restore.after(end);
        };
    }

    private RestoreState startEpoch(long start, long index) {
        long revision = start >= meta.revision() ? start : meta.revision() + BLIND_STEP;
        meta = meta.revised(revision, revision);
        setAuth(AuthChanges.startEpoch(auth, revision));
        long seconds = Math.max(restore.leaseSeconds(), longestLeaseOfLocks());
        return new RestoreState(seconds, restore.members(), index, revision, seconds);
    }

    /** A file of etcd or of release 0.7.0 has no {@link RestoreState}, so only its leases show how long locks last. */
    private long longestLeaseOfLocks() {
        return Stream.concat(LeaseTable.all(state.records()).stream(), leases.values().stream())
                .map(stored -> leases.getOrDefault(stored.id(), stored))
                .filter(lease -> lease.isShort() || LeaseTable.hasLock(draft.index(), lease))
                .mapToLong(Lease::ttlSeconds)
                .max()
                .orElse(0);
    }

    private KvResponse renew(LeaseRenewRequest request, long index) {
        postponesLeases |= request.ids().isEmpty();
        List<Long> ttl = new ArrayList<>(request.ids().size());
        for (Long id : request.ids()) {
            Lease lease = liveLease(id);
            if (lease != null) {
                setLease(new Lease(id, lease.ttlSeconds(), index, lease.owner()));
            }
            ttl.add(lease == null ? 0 : lease.ttlSeconds());
        }
        return new KvResponse.LeaseRenew(meta.revision(), ttl);
    }

    private KvResponse revoke(LeaseRevokeRequest request) {
        Lease lease = lease(request.id());
        if (lease == null) {
            throw new KvException(KvError.LEASE_NOT_FOUND);
        }
        if (request.renewedAt() != LeaseRevokeRequest.ANY && request.renewedAt() != lease.renewedAt()) {
            return new KvResponse.LeaseRevoke(meta.revision(), false);
        }
        setLease(new Lease(request.id(), 0, 0));
        return change(changes -> {
            changes.deleteKeysOf(request.id());
            return new KvResponse.LeaseRevoke(changes.revision(), true);
        });
    }

    private KvResponse compact(CompactRequest request) {
        if (request.revision() <= meta.compactRevision()) {
            throw new KvException(KvError.COMPACTED);
        }
        if (request.revision() > meta.revision()) {
            throw new KvException(KvError.FUTURE_REVISION);
        }
        meta = meta.revised(meta.revision(), request.revision());
        return new KvResponse.Compact(meta.revision());
    }

    /** Runs an action whose changes share one new revision. */
    private KvResponse change(Function<Changes, KvResponse> action) {
        Changes changes = new Changes(draft, meta.revision());
        KvResponse response = action.apply(changes);
        meta = meta.revised(changes.revision(), meta.compactRevision());
        return response;
    }

    /**
     * Writes all changes with the last applied entry, and returns the new index. Term 0 means unknown. Large changes
     * are written in parts. Only the last part has the new revision, so a crash before it loses the whole batch.
     */
    Index writeTo(Engine engine, long appliedIndex, long appliedTerm) {
        meta = meta.applied(appliedIndex, appliedTerm);
        BatchParts parts = new BatchParts(engine);
        draft.addTo(parts);
        overlay.addTo(parts.batch());
        LeaseTable.write(parts.batch(), leases.values());
        meta.writeTo(parts.batch());
        engine.write(parts.batch());
        return draft.index();
    }

    @Override
    public void close() {
        state.close();
    }
}
