package io.jangada.server.api;

import io.jangada.kv.KeyValueStore;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.Compare;
import io.jangada.kv.model.DeleteRangeRequest;
import io.jangada.kv.model.KeyValue;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.KvException;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.RangeRequest;
import io.jangada.kv.model.RangeRequest.SortOrder;
import io.jangada.kv.model.RangeRequest.SortTarget;
import io.jangada.kv.model.TxnRequest;
import io.jangada.kv.watch.Watch;
import io.jangada.kv.watch.WatchBatch;
import io.jangada.server.api.call.ReadPool;
import io.jangada.server.api.call.UnaryCall;
import io.jangada.server.auth.AccessControl;
import io.jangada.server.auth.Caller;
import io.jangada.server.auth.StandingPermission;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The keys with a common prefix, in the order in which they were created. The first one owns the lock or has won the
 * election. Keys end with the lease of their owner, as in etcd's client libraries, so both can compete.
 */
final class WaitingLine {
    /** The most keys that a search in a line visits on the threads for small reads. */
    private static final int SHORT_LINE_KEYS = 10_000;

    private final KeyValueStore store;
    private final AccessControl access;
    private final Commands commands;
    private final ReadPool threads;

    WaitingLine(KeyValueStore store, AccessControl access, Commands commands, ReadPool threads) {
        this.store = store;
        this.access = access;
        this.commands = commands;
        this.threads = threads;
    }

    /**
     * A position in the line.
     *
     * @param createdAt the revision that determines the order
     * @param joinedAt the revision at which this call has written the key. Calls with the same lease share a key
     */
    record Place(Bytes prefix, Bytes key, long lease, long createdAt, long joinedAt) {}

    /** Returns the common prefix of the keys. */
    static Bytes prefix(Bytes name) {
        return append(name, "/");
    }

    private static Bytes append(Bytes start, String end) {
        byte[] added = end.getBytes(StandardCharsets.US_ASCII);
        byte[] both = Arrays.copyOf(start.array(), start.length() + added.length);
        System.arraycopy(added, 0, both, start.length(), added.length);
        return Bytes.wrap(both);
    }

    /**
     * Returns the permission of a caller to read and write all keys of a line. Throws if the caller does not have it.
     */
    StandingPermission permission(Bytes prefix, Caller caller) {
        return new StandingPermission(access, caller, new DeleteRangeRequest(prefix, endOf(prefix), true));
    }

    /** Joins the line, or returns to the place that this lease has already. */
    CompletableFuture<Place> join(Bytes prefix, long lease, Bytes value, UnaryCall<?> call) {
        Bytes key = append(prefix, Long.toHexString(lease));
        KvRequest put = new PutRequest(key, value, lease, false, false, false);
        // The write prevents an earlier call from abandoning the place.
        TxnRequest request = new TxnRequest(
                List.of(createdAt(key, 0)), List.of(put), List.of(put, RangeRequest.of(key, Bytes.EMPTY)));
        return commands.propose(request, call.caller(), call.eventLoop()).thenApply(response -> {
            KvResponse.Txn txn = (KvResponse.Txn) response;
            long createdAt = txn.succeeded()
                    ? txn.revision()
                    : ((KvResponse.Range) txn.responses().get(1)).kvs().get(0).createRevision();
            return new Place(prefix, key, lease, createdAt, txn.revision());
        });
    }

    /**
     * Removes the place of a call that has failed, unless another call with the same lease may hold the lock. The
     * command is harmless at any later time.
     */
    CompletableFuture<?> abandon(Place place, ScheduledExecutorService timer) {
        KvRequest delete = new DeleteRangeRequest(place.key(), Bytes.EMPTY, false);
        if (place.joinedAt() != place.createdAt()) {
            // An earlier call may have succeeded if no key of the line is older.
            Compare isFirst = new Compare(
                    Compare.Result.GREATER,
                    Compare.Target.CREATE,
                    place.prefix(),
                    endOf(place.prefix()),
                    place.createdAt() - 1,
                    Bytes.EMPTY);
            delete = new TxnRequest(List.of(isFirst), List.of(), List.of(delete));
        }
        Compare isLatestCall = new Compare(
                Compare.Result.EQUAL, Compare.Target.MOD, place.key(), Bytes.EMPTY, place.joinedAt(), Bytes.EMPTY);
        return commands.propose(
                new TxnRequest(List.of(isLatestCall), List.of(delete), List.of()), Caller.SERVER, timer);
    }

    /** Changes the value of a place. The result is false if the client has left the place or its lease has ended. */
    CompletableFuture<Boolean> replace(Place place, Bytes value, UnaryCall<?> call) {
        PutRequest put = new PutRequest(place.key(), value, place.lease(), false, false, false);
        return ifPresent(place, put, call.caller(), call.eventLoop());
    }

    /** Gives up a place on behalf of this caller. Has no effect if it does not exist any longer. */
    CompletableFuture<Boolean> leave(Place place, Caller caller, ScheduledExecutorService timer) {
        return ifPresent(place, new DeleteRangeRequest(place.key(), Bytes.EMPTY, false), caller, timer);
    }

    private CompletableFuture<Boolean> ifPresent(
            Place place, KvRequest change, Caller caller, ScheduledExecutorService timer) {
        TxnRequest request =
                new TxnRequest(List.of(createdAt(place.key(), place.createdAt())), List.of(change), List.of());
        return commands.propose(request, caller, timer).thenApply(response -> ((KvResponse.Txn) response).succeeded());
    }

    private static Compare createdAt(Bytes key, long revision) {
        return new Compare(Compare.Result.EQUAL, Compare.Target.CREATE, key, Bytes.EMPTY, revision, Bytes.EMPTY);
    }

    /** Returns the threads for a search in a line. It visits every key, and a client can name any prefix. */
    Executor threadsFor(Bytes prefix) {
        RangeRequest count = new RangeRequest(
                prefix, endOf(prefix), 0, 0, SortOrder.NONE, SortTarget.KEY, true, false, true, 0, 0, 0, 0);
        return store.range(count).count() > SHORT_LINE_KEYS ? threads.large() : threads.small();
    }

    /** Returns the first key in the line, or null. The meter is that of {@code StoreReads}. */
    @Nullable
    KeyValue first(Bytes prefix, LongConsumer meter) {
        return one(prefix, SortOrder.ASCEND, 0, meter);
    }

    private @Nullable KeyValue one(Bytes prefix, SortOrder order, long maxCreateRevision, LongConsumer meter) {
        RangeRequest request = new RangeRequest(
                prefix, endOf(prefix), 1, 0, order, SortTarget.CREATE, true, false, false, 0, 0, 0, maxCreateRevision);
        List<KeyValue> found = store.range(request, meter).kvs();
        return found.isEmpty() ? null : found.get(0);
    }

    /** Returns the end of the range with this prefix, which does not end with the byte FF. */
    static Bytes endOf(Bytes prefix) {
        byte[] end = prefix.array().clone();
        end[end.length - 1]++;
        return Bytes.wrap(end);
    }

    /**
     * Returns a future that completes when the place is the first one. It fails if the lease ends before. Complete the
     * future to stop waiting.
     */
    CompletableFuture<Void> awaitFirst(Place place) {
        Wait wait = new Wait(place);
        wait.check();
        wait.first.whenComplete((nothing, failure) -> wait.check());
        return wait.first;
    }

    /** The wait of one place. It watches its own key and the previous one in the line. */
    private final class Wait {
        private final Place place;
        private final CompletableFuture<Void> first = new CompletableFuture<>();
        private final List<Watch> watches = new ArrayList<>();

        Wait(Place place) {
            this.place = place;
        }

        /** Looks at the line again, on another thread. */
        void check() {
            try {
                (first.isDone() ? threads.small() : threadsFor(place.prefix())).execute(this::look);
            } catch (RuntimeException e) {
                first.completeExceptionally(e);
                stopWatching();
            }
        }

        private synchronized void look() {
            stopWatching();
            if (first.isDone()) {
                return;
            }
            try {
                long revision = store.revision();
                // In the other order, both keys could be deleted between the reads.
                KeyValue before = one(place.prefix(), SortOrder.DESCEND, place.createdAt() - 1, _ -> {});
                KeyValue own = one(place.key());
                if (own == null || own.createRevision() != place.createdAt()) {
                    first.completeExceptionally(
                            store.leases().find(place.lease()) == null
                                    ? new KvException(KvError.LEASE_NOT_FOUND)
                                    : new ServerException(ServerError.LEFT_THE_LINE));
                    return;
                }

                if (before == null) {
                    first.complete(null);
                    return;
                }
                watch(before.key(), revision + 1);
                watch(place.key(), revision + 1);
            } catch (RuntimeException e) {
                first.completeExceptionally(e);
            }
        }

        private void watch(Bytes key, long fromRevision) {
            Watch watch = store.watches().open(key, Bytes.EMPTY, fromRevision, false, this::check);
            watches.add(watch);
            WatchBatch batch = watch.poll(1);
            if (!batch.events().isEmpty() || batch.compactRevision() != 0) {
                check();
            }
        }

        private synchronized void stopWatching() {
            watches.forEach(Watch::close);
            watches.clear();
        }
    }

    private @Nullable KeyValue one(Bytes key) {
        List<KeyValue> found = store.range(RangeRequest.of(key, Bytes.EMPTY)).kvs();
        return found.isEmpty() ? null : found.get(0);
    }
}
