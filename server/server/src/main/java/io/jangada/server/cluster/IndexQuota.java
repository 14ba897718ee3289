package io.jangada.server.cluster;

import io.jangada.api.RaftNode;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.OverloadedException;
import io.jangada.api.spi.Clock;
import io.jangada.core.model.Membership;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.auth.AuthState;
import io.jangada.kv.model.AlarmChangeRequest;
import io.jangada.kv.model.AuthRequest;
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
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Admits the commands of clients so that the index of the store fits into the memory of a quorum. Thread-safe.
 *
 * <ul>
 *   <li>Leases, alarms, users and roles {@linkplain KeyValueStore#indexBytes count} as part of the index.
 *   <li>The limit is the largest one that a majority of the voters has {@linkplain MemberAddress#maxIndexBytes
 *       announced}. A smaller member cannot refuse a committed command, so it stops when its heap is full.
 *   <li>While the live data is at the limit, commands that add to the index are rejected.
 *   <li>While history fills the rest of the index or the disk, they wait for the {@link HistoryRelief}.
 *   <li>Commands that the members have proposed but not applied may add a sixth of the limit. Further ones wait.
 * </ul>
 */
public final class IndexQuota {
    /**
     * The weight of a put that keeps its value. The store writes that value again, so small commands could otherwise
     * fill the disk before its limits react.
     */
    private static final long KEPT_VALUE_BYTES = 256 << 10;

    private static final int SHARE_IN_PROGRESS = 6;

    /** The membership stores this fraction of the heap of each member. */
    static final int ANNOUNCED_SHARE = 3;

    /** The time for which a rejection counts. A member that gets no further writes must become healthy again. */
    private static final long REJECTION_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final RaftNode<?> node;
    private final Clock clock;
    private final KeyValueStore store;
    private final ClusterView clusterView;

    /** The growth of the index by commands that are proposed but not applied. */
    private final AtomicLong reservedBytes = new AtomicLong();

    /** The part of the reserved bytes whose commands have an unknown outcome. They can still be applied. */
    private final AtomicLong unknownBytes = new AtomicLong();

    private final HistoryRelief relief;
    private volatile KnownLimit known;
    private volatile boolean diskRejected;
    private volatile long diskRejectedAtNanos;

    /** The limit of a membership, whose addresses are too expensive to parse for each command. */
    private record KnownLimit(Membership members, IndexMemory memory, int count) {}

    IndexQuota(RaftNode<?> node, KeyValueStore store, ClusterView clusterView, HistoryRelief relief, Clock clock) {
        this.node = node;
        this.clock = clock;
        this.store = store;
        this.clusterView = clusterView;
        this.relief = relief;
        this.known = new KnownLimit(Membership.NONE, store.memory(), 1);
    }

    /** Returns the {@linkplain MemberAddress#maxIndexBytes value} that describes the heap of this member. */
    public static long announcement(KeyValueStore store) {
        return store.memory().heapBytes() / ANNOUNCED_SHARE;
    }

    /** Returns the limit of the cluster, in bytes. */
    public long limitBytes() {
        return ofQuorum().memory().limitBytes();
    }

    /** Returns whether the live data has reached the limit. */
    boolean isFull() {
        return store.liveIndexBytes() >= limitBytes();
    }

    /** Returns the remedy if the index has outgrown this member, but not the quorum. */
    public Optional<String> ownShortage() {
        IndexMemory own = store.memory();
        return own.limitBytes() < limitBytes() && store.indexBytes() > own.limitBytes()
                ? Optional.of("this member has less memory than a quorum, and stops when the index exceeds "
                        + (own.ceilingBytes() >> 20) + " MiB. Restart it with the JANGADA_MEMORY of the others")
                : Optional.empty();
    }

    /** Returns whether the last addition through this member was recent, and has failed for lack of disk space. */
    boolean lacksDiskSpace() {
        return diskRejected && clock.nanoTime() - diskRejectedAtNanos < REJECTION_NANOS;
    }

    private KnownLimit ofQuorum() {
        Membership members = clusterView.currentMembership();
        KnownLimit limit = known;
        if (!limit.members().equals(members)) {
            long heap = new ClusterSettings(members)
                    .heapBytes(clusterView.self(), store.memory().heapBytes(), Set.of());
            limit = new KnownLimit(
                    members, new IndexMemory(heap), members.members().size());
            known = limit;
        }
        return limit;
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

    /** Runs an attempt to propose this request if the index has room for it, and otherwise rejects the attempt. */
    CompletableFuture<KvResponse> reserve(
            KvRequest request, Supplier<CompletableFuture<KvResponse>> attempt, ScheduledExecutorService timer) {
        long bytes = growthOf(request.content());
        if (bytes == 0) {
            return attempt.get();
        }
        KnownLimit quorum = ofQuorum();
        long limit = quorum.memory().limitBytes();
        ServerException rejection = rejection(request, bytes, quorum.memory(), timer);
        if (rejection != null) {
            return CompletableFuture.failedFuture(rejection);
        }
        long before = reservedBytes.getAndAdd(bytes);
        if (before > 0 && before + bytes > limit / SHARE_IN_PROGRESS / quorum.count()) {
            reservedBytes.addAndGet(-bytes);
            settleUnknownOutcomes();
            return CompletableFuture.failedFuture(new ServerException(Limit.INDEX_MEMORY));
        }
        return attempt.get().exceptionallyCompose(this::waitIfDiskIsFreed).whenComplete((response, failure) -> {
            if (failure == null && diskRejected) {
                diskRejected = false;
            }
            if (causeOf(failure) instanceof OutcomeUnknownException) {
                unknownBytes.addAndGet(bytes);
            } else {
                reservedBytes.addAndGet(-bytes);
            }
        });
    }

    /** Returns why the index has no room for these bytes, or null. The request waits if history is the reason. */
    private @Nullable ServerException rejection(
            KvRequest request, long bytes, IndexMemory memory, ScheduledExecutorService timer) {
        long limit = memory.limitBytes();
        long ceiling = memory.ceilingBytes();
        long used = store.indexBytes() + store.keptDeletionBytes();
        if (used < limit && used + bytes <= ceiling) {
            relief.checkIndex(limit, used, timer);
            return null;
        }
        long live = store.liveIndexBytes();
        if (live >= limit || live + bytes > ceiling) {
            return new ServerException(ServerError.INDEX_FULL);
        }
        if (relief.freesIndex(timer)) {
            return new ServerException(Limit.INDEX_MEMORY);
        }
        // Only the deletions of the current revision remain. A put must create the next one, so others leave it room.
        long remaining = store.indexBytes() + store.keptDeletionBytes();
        boolean fits = remaining + bytes <= ceiling
                && (remaining <= (limit + ceiling) / 2 || request.content().hasOperation(PutRequest.class::isInstance));
        return fits ? null : new ServerException(ServerError.INDEX_FULL);
    }

    private CompletableFuture<KvResponse> waitIfDiskIsFreed(Throwable failure) {
        if (causeOf(failure) instanceof OverloadedException overloaded
                && overloaded.limit() == OverloadedException.Limit.SPACE) {
            diskRejectedAtNanos = clock.nanoTime();
            diskRejected = true;
            if (relief.freesDisk()) {
                return CompletableFuture.failedFuture(new ServerException(Limit.DISK_SPACE));
            }
        }
        return CompletableFuture.failedFuture(failure);
    }

    private static @Nullable Throwable causeOf(@Nullable Throwable failure) {
        return failure instanceof CompletionException ? failure.getCause() : failure;
    }

    /** After a read barrier, the index of this member includes those of the commands that were committed. */
    private void settleUnknownOutcomes() {
        long bytes = unknownBytes.getAndSet(0);
        if (bytes > 0) {
            node.readBarrier().whenComplete((index, failure) -> {
                if (failure == null) {
                    reservedBytes.addAndGet(-bytes);
                } else {
                    unknownBytes.addAndGet(bytes);
                }
            });
        }
    }
}
