package io.jangada.server.cluster;

import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.core.model.Membership;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.auth.AuthState;
import io.jangada.kv.model.AlarmChangeRequest;
import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.LeaseGrantRequest;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.TxnRequest;
import io.jangada.kv.mvcc.IndexMemory;
import io.jangada.server.net.Limit;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes the commands of clients so that the index of the store fits into the memory of every member. Thread-safe.
 *
 * <ul>
 *   <li>Leases, alarms, users and roles {@linkplain KeyValueStore#indexBytes count} as part of the index.
 *   <li>A member cannot refuse a committed command. So the limit is the smallest one that any member has
 *       {@linkplain MemberAddress#maxIndexBytes announced}, also if that member is down or lags.
 *   <li>While the index is at the limit, commands that add to it are rejected.
 *   <li>Commands that the members have proposed but not applied may add a sixth of the limit. Further ones wait.
 *   <li>If the {@linkplain KeyValueStore#keptDeletionBytes deletions at the compact revision} fill the rest, the member
 *       compacts one more revision.
 * </ul>
 */
public final class IndexQuota {
    private static final Logger LOG = LoggerFactory.getLogger(IndexQuota.class);

    /**
     * The weight of a put that keeps its value. The store writes that value again, so small commands could otherwise
     * fill the disk before its limits react.
     */
    private static final long KEPT_VALUE_BYTES = 256 << 10;

    private static final int SHARE_IN_PROGRESS = 6;

    /** The membership stores this fraction of the heap of each member. */
    private static final int ANNOUNCED_SHARE = 3;

    private final LocalMember member;

    /** The growth of the index by commands that are proposed but not applied. */
    private final AtomicLong reservedBytes = new AtomicLong();

    /** The part of the reserved bytes whose commands have an unknown outcome. They can still be applied. */
    private final AtomicLong unknownBytes = new AtomicLong();

    private final AtomicBoolean compacting = new AtomicBoolean();
    private volatile KnownLimit known = new KnownLimit(Membership.NONE, IndexMemory.ofThisProcess(), 1);

    /** The limit of a membership, whose addresses are too expensive to parse for each command. */
    private record KnownLimit(Membership members, IndexMemory memory, int count) {}

    public IndexQuota(LocalMember member) {
        this.member = member;
    }

    /** Returns the {@linkplain MemberAddress#maxIndexBytes value} that describes the heap of this member. */
    public static long announcement() {
        return IndexMemory.ofThisProcess().heapBytes() / ANNOUNCED_SHARE;
    }

    /** Returns the smallest limit of this member and the others, in bytes. */
    public long limitBytes() {
        return smallest().memory().limitBytes();
    }

    private KnownLimit smallest() {
        Membership members = member.clusterView().currentMembership();
        KnownLimit limit = known;
        if (!limit.members().equals(members)) {
            long smallest = members.members().stream()
                    .filter(id -> !id.equals(member.clusterView().self()))
                    .mapToLong(id -> Member.of(id, members).maxIndexBytes() * ANNOUNCED_SHARE)
                    .filter(bytes -> bytes > 0)
                    .reduce(IndexMemory.ofThisProcess().heapBytes(), Math::min);
            limit = new KnownLimit(
                    members, new IndexMemory(smallest), members.members().size());
            known = limit;
        }
        return limit;
    }

    /** Replicates the command of this request, as {@link ClusterRequests#propose} does. */
    public CompletableFuture<KvResponse> propose(
            KvRequest request, byte[] command, long deadlineNanos, ScheduledExecutorService timer) {
        long bytes = growthOf(request.content());
        return bytes == 0
                ? member.requests().propose(command, deadlineNanos, timer)
                : member.requests().propose(command, attempt -> reserve(request, bytes, attempt), deadlineNanos, timer);
    }

    /** Returns at least the bytes by which the request can grow the index. */
    private static long growthOf(KvRequest request) {
        if (request instanceof PutRequest put) {
            return IndexMemory.ofKey(put.key().length()) + (put.ignoreValue() ? KEPT_VALUE_BYTES : 0);
        }
        if (request instanceof TxnRequest txn) {
            return Math.max(growthOf(txn.success()), growthOf(txn.failure()));
        }
        if (request instanceof AuthRequest change) {
            return AuthState.growthOf(change);
        }
        boolean raisesAlarm = request instanceof AlarmChangeRequest change && change.raise();
        return raisesAlarm || request instanceof LeaseGrantRequest ? IndexMemory.ENTRY_BYTES : 0;
    }

    private static long growthOf(List<KvRequest> branch) {
        long bytes = 0;
        for (KvRequest step : branch) {
            bytes += growthOf(step);
        }
        return bytes;
    }

    private CompletableFuture<KvResponse> reserve(
            KvRequest request, long bytes, Supplier<CompletableFuture<KvResponse>> attempt) {
        KnownLimit smallest = smallest();
        long limit = smallest.memory().limitBytes();
        long used = member.store().indexBytes();
        long withDeletions = used + member.store().keptDeletionBytes();
        if (used < limit && withDeletions >= limit && releaseDeletions()) {
            return CompletableFuture.failedFuture(new ServerException(Limit.INDEX_MEMORY));
        }
        // Other additions leave room for the put that creates the next revision.
        long ceiling = smallest.memory().ceilingBytes();
        if (used >= limit
                || withDeletions + bytes > ceiling
                || (withDeletions > (limit + ceiling) / 2
                        && !request.content().hasOperation(PutRequest.class::isInstance))) {
            return CompletableFuture.failedFuture(new ServerException(ServerError.INDEX_FULL));
        }
        long before = reservedBytes.getAndAdd(bytes);
        if (before > 0 && before + bytes > limit / SHARE_IN_PROGRESS / smallest.count()) {
            reservedBytes.addAndGet(-bytes);
            settleUnknownOutcomes();
            return CompletableFuture.failedFuture(new ServerException(Limit.INDEX_MEMORY));
        }
        return attempt.get().whenComplete((response, failure) -> {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            if (cause instanceof OutcomeUnknownException) {
                unknownBytes.addAndGet(bytes);
            } else {
                reservedBytes.addAndGet(-bytes);
            }
        });
    }

    /** Compacts the next revision. Returns false if there is none: a put must create it first. */
    private boolean releaseDeletions() {
        KeyValueStore store = member.store();
        long compacted = store.compactRevision();
        // The deletions of an earlier compact revision count until the store has removed them.
        if (!store.physicalCompaction(compacted).isDone()) {
            return true;
        }
        if (compacted == store.revision()) {
            return false;
        }
        if (store.keptDeletionBytes() > 0 && compacting.compareAndSet(false, true)) {
            LOG.info("compacting the revision {}, because its deletions fill the memory of the index", compacted);
            member.node()
                    .propose(KvCommands.encode(store.auth().ofServer(new CompactRequest(compacted + 1, false))))
                    .whenComplete((response, failure) -> compacting.set(false));
        }
        return true;
    }

    /** After a read barrier, the index of this member includes those of the commands that were committed. */
    private void settleUnknownOutcomes() {
        long bytes = unknownBytes.getAndSet(0);
        if (bytes > 0) {
            member.node().readBarrier().whenComplete((index, failure) -> {
                if (failure == null) {
                    reservedBytes.addAndGet(-bytes);
                } else {
                    unknownBytes.addAndGet(bytes);
                }
            });
        }
    }
}
