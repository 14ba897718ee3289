package io.jangada.server.api;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.jangada.etcd.rpc.ResponseHeader;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchRequest;
import io.jangada.etcd.rpc.WatchResponse;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.KvException;
import io.jangada.kv.model.WatchEvent;
import io.jangada.kv.watch.WatchBatch;
import io.jangada.server.api.ClientWatch.Changes;
import io.jangada.server.api.call.OpenStreams;
import io.jangada.server.api.call.RequestStream;
import io.jangada.server.api.message.GoStatus;
import io.jangada.server.api.message.GrpcErrors;
import io.jangada.server.auth.Caller;
import io.jangada.server.auth.StandingPermission;
import io.jangada.server.cluster.Rebuild;
import io.jangada.server.net.ClientBudget.Use;
import io.jangada.server.net.Limit;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The watches of one call. They take turns: each sends one batch of changes, as long as the client reads. Used on the
 * event loop of the connection.
 */
final class WatchStream extends RequestStream<WatchRequest, WatchResponse> {
    /** The watch ID of a response that concerns the whole stream, or a watch that was not created. */
    private static final long NO_ID = -1;

    private static final long RETRY_MILLIS = 10;

    /** A progress report checks all watches. With more than these, requests that arrive together share one. */
    private static final int FEW_WATCHES = 100;

    /** A batch of this size needs no reservation, which would take the lock of the budget once more. */
    private static final long UNRESERVED_BYTES = 16 << 10;

    /** A larger batch takes too long to read and encode on the event loop. */
    private static final long RECENT_BYTES = 2 << 20;

    /** After these, the client gets its events, and requests that have arrived come before the other watches. */
    private static final int DELIVERIES_PER_TURN = DeliveryQueue.CROWD;

    private final WatchService service;
    private final Caller caller = Caller.current();
    private final Map<Long, ClientWatch> watches = new LinkedHashMap<>();
    private final DeliveryQueue<ClientWatch> queue;
    /** A write that changes no watched key does not wake the watches that wait for it. */
    private final Retry afterWrite = new Retry(1);

    private final ChangedWatches changed = new ChangedWatches();
    private final ProgressReports progress = new ProgressReports();
    /** True while a delivery waits for memory or for another thread. One at a time does, to limit the memory. */
    private boolean delivering;

    /**
     * The watch whose last response has announced another fragment. No other response may come before that fragment:
     * etcd's Go client would silently lose events.
     */
    private @Nullable ClientWatch unfinished;

    /** True while {@link #deliverQueued} waits for a turn of the connection. */
    private boolean awaitsTurn;

    private long nextId;

    WatchStream(WatchService service, StreamObserver<WatchResponse> observer, OpenStreams streams) {
        super(observer, streams, service.backend());
        this.service = service;
        this.queue = new DeliveryQueue<>(call()::nanoTime, service.store()::revision, this::crowdsMayWait);
    }

    /** A progress report needs a moment at which no watch has changes. */
    private boolean crowdsMayWait() {
        return progress.requestedAt == 0 && service.backend().requests().pendingProposals() > 0;
    }

    @Override
    public void checkAccess(WatchRequest request) {
        if (request.hasCreateRequest()) {
            service.permissionFor(request.getCreateRequest(), caller);
        }
    }

    @Override
    public void handle(WatchRequest request) {
        switch (request.getRequestUnionCase()) {
            case CREATE_REQUEST -> create(request.getCreateRequest());
            case CANCEL_REQUEST -> cancel(request.getCancelRequest().getWatchId());
            case PROGRESS_REQUEST -> {
                progress.requestedAt = service.store().revision();
                progress.reportIfRequested();
            }
            case REQUESTUNION_NOT_SET -> {
                // etcd ignores requests that it does not know.
            }
        }
    }

    @Override
    public boolean canReceive() {
        return unfinished == null;
    }

    @Override
    public boolean isDone() {
        return watches.isEmpty() && progress.requestedAt == 0;
    }

    private void create(WatchCreateRequest request) {
        long id = request.getWatchId();
        if (id == 0) {
            while (watches.containsKey(nextId)) {
                nextId++;
            }
            id = nextId++;
        } else if (watches.containsKey(id)) {
            reject("mvcc: duplicate watch ID provided on the WatchStream");
            return;
        }
        if (request.getStartRevision() < 0) {
            reject(KvError.COMPACTED.text());
            return;
        }
        if (isEmptyRange(request.getKey(), request.getRangeEnd())) {
            reject("mvcc: watcher range is empty");
            return;
        }
        StandingPermission permission;
        try {
            permission = service.permissionFor(request, caller);
        } catch (KvException | ServerException e) {
            reject(reasonOf(e));
            return;
        }
        if (!charge().tryAdd(Use.LASTING, ClientWatch.memoryBytes(request))) {
            charge().refused(Limit.LASTING_MEMORY);
            reject(ServerError.TOO_MANY_REQUESTS.text());
            return;
        }
        ClientWatch watch = new ClientWatch(id, request, service, permission, changed::add);
        watches.put(id, watch);
        // A client without a start revision resumes after the revision of this header.
        long revision = request.getStartRevision() == 0
                ? watch.position().startRevision() - 1
                : service.store().revision();
        send(WatchResponse.newBuilder()
                .setHeader(header(revision))
                .setWatchId(id)
                .setCreated(true)
                .build());
        if (request.getProgressNotify() && progress.periodic == null) {
            long nanos = service.progressInterval().toNanos();
            progress.periodic =
                    eventLoop().scheduleWithFixedDelay(progress::reportIdleWatches, nanos, nanos, TimeUnit.NANOSECONDS);
        }
        enqueue(watch);
        ready();
    }

    /** Returns whether the end is before the key. The end {@code \0} stands for no end. */
    private static boolean isEmptyRange(ByteString key, ByteString end) {
        boolean bounded = !end.isEmpty() && !(end.size() == 1 && end.byteAt(0) == 0);
        return bounded && ByteString.unsignedLexicographicalComparator().compare(key, end) >= 0;
    }

    private static String reasonOf(RuntimeException denied) {
        return GoStatus.text(GrpcErrors.statusOf("watch", denied));
    }

    private void reject(String reason) {
        send(WatchResponse.newBuilder()
                .setHeader(header(service.store().revision()))
                .setWatchId(NO_ID)
                .setCreated(true)
                .setCanceled(true)
                .setCancelReason(reason)
                .build());
    }

    private void cancel(long id) {
        ClientWatch watch = watches.get(id);
        if (watch != null) {
            remove(watch);
            send(WatchResponse.newBuilder()
                    .setHeader(header(service.store().revision()))
                    .setWatchId(id)
                    .setCanceled(true)
                    .build());
        }
    }

    private void remove(ClientWatch watch) {
        if (watch.isInsideMessage()) {
            throw new ServerException(ServerError.WATCH_INTERRUPTED);
        }
        watches.remove(watch.id());
        queue.remove(watch);
        unfinished = unfinished == watch ? null : unfinished;
        watch.position().close();
        charge().add(Use.LASTING, -watch.memoryBytes());
    }

    private ResponseHeader header(long revision) {
        return service.headers().at(revision);
    }

    private void enqueue(ClientWatch watch) {
        if (watches.get(watch.id()) == watch && watch.enqueue()) {
            queue.add(watch, watch.position().watchesOfRange());
        }
    }

    @Override
    public void ready() {
        if (!awaitsTurn) {
            awaitsTurn = true;
            call().turns().start(this::deliverQueued);
        }
    }

    /** Flow control does not limit the work for events that filters drop, so the turn does. */
    private void deliverQueued() {
        awaitsTurn = false;
        Rebuild rebuild = service.backend().rebuild();
        int deliveries = 0;
        try {
            // Requests that have arrived between two fragments come before the next response.
            for (updateReceiving(); isReadyWith(rebuild) && !queue.isEmpty() && !delivering; updateReceiving()) {
                if (!call().turns().hasTime() || deliveries++ == DELIVERIES_PER_TURN) {
                    call().turns().end();
                    ready();
                    return;
                }
                ClientWatch watch = unfinished != null ? unfinished : queue.next();
                if (watch == null) {
                    afterWrite.schedule();
                    break;
                }
                queue.remove(watch);
                if (watch.position().readsStore()) {
                    readOnOtherThread(watch::pendingBytes, bytes -> reserve(watch, bytes, true));
                } else {
                    reserve(watch, watch.pendingBytes(), false);
                }
            }
            progress.reportIfRequested();
        } catch (RuntimeException e) {
            fail(e);
        }
        super.ready();
    }

    /** Reads and delivers the next changes of a watch as soon as there is memory for them. */
    private void reserve(ClientWatch watch, long bytes, boolean lags) {
        // The events and their encoding are in memory at the same time.
        long reserved = bytes <= UNRESERVED_BYTES ? 0 : 2 * bytes;
        Runnable read = () -> read(watch, bytes, reserved, lags || bytes > RECENT_BYTES || watch.isInsideMessage());
        if (bytes > PartedResponse.LEAST_BYTES && watch.readsWholeRevisions()) {
            readOnOtherThread(watch::revisionBytes, length -> beginParts(watch, length));
        } else if (reserved > charge().maxBytes()) {
            charge().refused(Limit.RESPONSE_BYTES);
            end(watch, "etcdserver: one event is too large for the memory of this server; raise JANGADA_MEMORY");
        } else if (reserved == 0 || charge().tryAdd(Use.WORK, reserved)) {
            read.run();
        } else {
            delivering = true;
            charge().await(reserved, () -> resume(read));
        }
    }

    private void beginParts(ClientWatch watch, long length) {
        if (length > PartedResponse.MAX_BYTES) {
            end(watch, "etcdserver: the events of one revision exceed 2 GiB; create the watch with fragment");
        } else {
            watch.beginParts(length);
            reserve(watch, watch.pendingBytes(), true);
        }
    }

    private void read(ClientWatch watch, long bytes, long reserved, boolean onOtherThread) {
        Consumer<Changes> send = changes -> {
            watch.dequeued();
            deliver(watch, changes);
            charge().add(Use.WORK, -reserved);
        };
        if (!onOtherThread) {
            send.accept(watch.poll(bytes, service.encoder()));
            return;
        }
        readOnOtherThread(() -> watch.poll(bytes, service.encoder()), send.andThen(changes -> {
            // A call of the listener during the poll has found the watch queued.
            if (changes.batch().events().isEmpty()) {
                enqueue(watch);
            }
        }));
    }

    private <T> void readOnOtherThread(Supplier<T> read, Consumer<T> then) {
        delivering = true;
        readOn(service.storeReads(), () -> {
            T result = read.get();
            inOrder(() -> resume(() -> then.accept(result)));
        });
    }

    /** Continues a delivery that has waited, and then the other watches. */
    private void resume(Runnable step) {
        delivering = false;
        try {
            step.run();
            updateReceiving();
        } catch (RuntimeException e) {
            fail(e);
        }
        ready();
    }

    private void deliver(ClientWatch watch, Changes changes) {
        if (hasEnded() || watches.get(watch.id()) != watch) {
            return;
        }
        unfinished = null;
        WatchBatch batch = changes.batch();
        if (batch.compactRevision() != 0) {
            remove(watch);
            send(WatchResponse.newBuilder()
                    .setHeader(header(0))
                    .setWatchId(watch.id())
                    .setCanceled(true)
                    .setCompactRevision(batch.compactRevision())
                    .build());
            return;
        }
        List<WatchEvent> events = batch.events();
        if (!events.isEmpty() && isPermitted(watch)) {
            byte[] header =
                    service.encodedHeader(events.get(events.size() - 1).kv().modRevision());
            watch.send(call(), header, changes);
            unfinished = watch.isInsideResponse() ? watch : null;
            if (!watch.position().isWaiting()) {
                enqueue(watch);
            }
        }
    }

    /** Returns whether the client may still read the keys of a watch. If not, the watch ends. */
    private boolean isPermitted(ClientWatch watch) {
        try {
            watch.permission().check();
            return true;
        } catch (KvException e) {
            end(watch, reasonOf(e));
            return false;
        }
    }

    private void end(ClientWatch watch, String reason) {
        if (watches.get(watch.id()) == watch) {
            remove(watch);
            send(WatchResponse.newBuilder()
                    .setHeader(header(service.store().revision()))
                    .setWatchId(watch.id())
                    .setCanceled(true)
                    .setCancelReason(reason)
                    .build());
        }
    }

    @Override
    public void close() {
        if (progress.periodic != null) {
            progress.periodic.cancel(false);
        }
        watches.values().forEach(watch -> watch.position().close());
        watches.clear();
        queue.clear();
        unfinished = null;
    }

    /** The watches for which the store has reported changes, until the event loop queues them. */
    private final class ChangedWatches {
        private final Queue<ClientWatch> notified = new ConcurrentLinkedQueue<>();
        private final AtomicBoolean scheduled = new AtomicBoolean();
        private boolean awaitsCrowdTurn;

        /** Thread-safe. One task of the event loop serves all watches that have changes by then. */
        void add(ClientWatch watch) {
            notified.add(watch);
            if (scheduled.compareAndSet(false, true)) {
                eventLoop().execute(this::enqueueAll);
            }
        }

        private void enqueueAll() {
            scheduled.set(false);
            for (ClientWatch watch = notified.poll(); watch != null; watch = notified.poll()) {
                enqueue(watch);
            }
            if (queue.hasOthers()) {
                ready();
            } else if (!awaitsCrowdTurn) {
                awaitsCrowdTurn = true;
                service.crowdTurns(eventLoop()).add(() -> {
                    awaitsCrowdTurn = false;
                    ready();
                });
            }
        }
    }

    /** Continues the stream after a delay. */
    private final class Retry {
        private final long delayMillis;
        private boolean scheduled;

        Retry(long delayMillis) {
            this.delayMillis = delayMillis;
        }

        void schedule() {
            if (!scheduled) {
                scheduled = true;
                eventLoop().schedule(this::run, delayMillis, TimeUnit.MILLISECONDS);
            }
        }

        private void run() {
            scheduled = false;
            ready();
        }
    }

    /** The progress reports: for the whole stream on request, and periodically for idle watches. */
    private final class ProgressReports {
        /** The store's revision when the client requested a report; 0 if it waits for none. */
        private long requestedAt;

        /** The time before which the watches are not checked for a report again. */
        private long nextCheckNanos = call().nanoTime();

        private final Retry retry = new Retry(RETRY_MILLIS);
        private @Nullable Future<?> periodic;

        /** Reports the progress of the whole stream if the client has requested it and has received all changes. */
        void reportIfRequested() {
            if (requestedAt == 0 || !isReady()) {
                return;
            }
            if (watches.size() > FEW_WATCHES) {
                long now = call().nanoTime();
                if (now - nextCheckNanos < 0) {
                    retry.schedule();
                    return;
                }
                nextCheckNanos = now + RETRY_MILLIS * 1_000_000;
            }
            long current = service.store().revision();
            long revision = current;
            for (ClientWatch watch : watches.values()) {
                if (watch.isQueued()) {
                    // The report follows the changes of this watch.
                    return;
                }
                if (watch.position().startRevision() > current + 1) {
                    // A watch that starts in the future has no progress. As in etcd, there is no response then.
                    requestedAt = 0;
                    return;
                }
                revision = Math.min(revision, watch.position().completeUntil());
            }
            if (revision >= requestedAt) {
                requestedAt = 0;
                send(response(NO_ID, revision));
            } else {
                // The store is about to call the listener of a watch.
                retry.schedule();
            }
        }

        private WatchResponse response(long id, long revision) {
            return WatchResponse.newBuilder()
                    .setHeader(header(revision))
                    .setWatchId(id)
                    .build();
        }

        private void reportIdleWatches() {
            boolean ready = isReady() && unfinished == null;
            for (ClientWatch watch : watches.values()) {
                if (watch.isProgressDue() && !watch.isQueued() && ready) {
                    long revision = watch.position().completeUntil();
                    if (revision != 0 && watch.position().startRevision() <= revision + 1) {
                        send(response(watch.id(), revision));
                    }
                }
            }
        }
    }
}
