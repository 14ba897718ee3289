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
import io.jangada.server.auth.Caller;
import io.jangada.server.auth.StandingPermission;
import io.jangada.server.net.ClientBudget.Use;
import io.jangada.server.net.Limit;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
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
    private static final long UNRESERVED_BYTES = 4 << 10;

    private final WatchService service;
    private final Caller caller = Caller.current();
    private final Map<Long, ClientWatch> watches = new LinkedHashMap<>();
    /** The watches that may have changes to deliver. */
    private final Set<ClientWatch> queue = new LinkedHashSet<>();
    /** The watches that must read earlier changes from the store. One at a time does, to limit the memory. */
    private final Set<ClientWatch> lagging = new LinkedHashSet<>();

    /** The watches for which the store has reported changes, until the event loop adds them to {@code queue}. */
    private final Queue<ClientWatch> notified = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean notificationScheduled = new AtomicBoolean();
    private boolean readsStore;
    private boolean awaitsMemory;
    private long nextId;
    /** The store's revision when the client requested a progress report; 0 if it waits for none. */
    private long progressRequestedAt;

    /** The time before which the watches are not checked for a progress report again. */
    private long nextProgressCheckNanos = System.nanoTime();

    private boolean retryScheduled;
    private @Nullable Future<?> progressReports;

    WatchStream(WatchService service, StreamObserver<WatchResponse> observer, OpenStreams streams) {
        super(observer, streams);
        this.service = service;
    }

    @Override
    void handle(WatchRequest request) {
        switch (request.getRequestUnionCase()) {
            case CREATE_REQUEST -> create(request.getCreateRequest());
            case CANCEL_REQUEST -> cancel(request.getCancelRequest().getWatchId());
            case PROGRESS_REQUEST -> {
                progressRequestedAt = service.store().revision();
                reportRequestedProgress();
            }
            case REQUESTUNION_NOT_SET -> {
                // etcd ignores requests that it does not know.
            }
        }
    }

    @Override
    boolean canReceive() {
        return true;
    }

    @Override
    boolean isDone() {
        return watches.isEmpty() && progressRequestedAt == 0;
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
        ClientWatch watch = new ClientWatch(id, request, service, permission, this::changesAvailable);
        watches.put(id, watch);
        // A client without a start revision resumes after the revision of this header.
        long revision = request.getStartRevision() == 0
                ? watch.position().nextRevision() - 1
                : service.store().revision();
        send(WatchResponse.newBuilder()
                .setHeader(header(revision))
                .setWatchId(id)
                .setCreated(true)
                .build());
        if (request.getProgressNotify() && progressReports == null) {
            long nanos = service.progressInterval().toNanos();
            progressReports =
                    eventLoop().scheduleWithFixedDelay(this::reportIdleWatches, nanos, nanos, TimeUnit.NANOSECONDS);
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
        watches.remove(watch.id());
        queue.remove(watch);
        lagging.remove(watch);
        watch.position().close();
        charge().add(Use.LASTING, -watch.memoryBytes());
    }

    private ResponseHeader header(long revision) {
        return service.headers().at(revision);
    }

    /** Thread-safe. One task of the event loop serves all watches that have changes by then. */
    private void changesAvailable(ClientWatch watch) {
        notified.add(watch);
        if (notificationScheduled.compareAndSet(false, true)) {
            eventLoop().execute(this::enqueueNotified);
        }
    }

    private void enqueueNotified() {
        notificationScheduled.set(false);
        for (ClientWatch watch = notified.poll(); watch != null; watch = notified.poll()) {
            enqueue(watch);
        }
        ready();
    }

    private void enqueue(ClientWatch watch) {
        if (watches.get(watch.id()) == watch && watch.enqueue()) {
            queue.add(watch);
        }
    }

    @Override
    void ready() {
        try {
            while (isReady() && !queue.isEmpty() && !awaitsMemory) {
                ClientWatch watch = removeFirst(queue);
                if (watch.position().readsStore()) {
                    lagging.add(watch);
                } else {
                    deliverRecent(watch);
                }
            }
            readStore();
            reportRequestedProgress();
        } catch (RuntimeException e) {
            fail(e);
        }
        super.ready();
    }

    private static ClientWatch removeFirst(Set<ClientWatch> watches) {
        ClientWatch first = watches.iterator().next();
        watches.remove(first);
        return first;
    }

    /** Delivers recent changes as soon as there is memory to encode them. Until then, the watches share them. */
    private void deliverRecent(ClientWatch watch) {
        WatchBatch batch = watch.poll();
        long bytes = reservationFor(batch);
        if (charge().tryAdd(Use.WORK, bytes)) {
            deliverReserved(watch, batch, bytes);
            return;
        }
        awaitsMemory = true;
        charge().await(bytes, () -> {
            awaitsMemory = false;
            resume(watch, batch, bytes);
        });
    }

    /** The upper limit lets a revision of any size pass. Its response is charged in full while it is sent. */
    private static long reservationFor(WatchBatch batch) {
        long bytes = 0;
        for (WatchEvent event : batch.events()) {
            bytes += event.sizeBytes();
        }
        return bytes <= UNRESERVED_BYTES ? 0 : Math.min(bytes, READ_BYTES);
    }

    /** Reads the next changes of one watch from the store, on another thread. */
    private void readStore() {
        if (!readsStore && isReady() && !lagging.isEmpty()) {
            readsStore = true;
            ClientWatch watch = removeFirst(lagging);
            charge().withWork(READ_BYTES, () -> readStore(watch));
        }
    }

    private void readStore(ClientWatch watch) {
        try {
            service.storeReads().execute(() -> {
                try {
                    WatchBatch batch = watch.poll();
                    inOrder(() -> storeRead(watch, batch));
                } catch (RuntimeException e) {
                    fail(e);
                }
            });
        } catch (RejectedExecutionException e) {
            // The clients of other calls keep all threads busy.
            readsStore = false;
            charge().add(Use.WORK, -READ_BYTES);
            lagging.add(watch);
            retrySoon();
        }
    }

    private void storeRead(ClientWatch watch, WatchBatch batch) {
        readsStore = false;
        resume(watch, batch, READ_BYTES);
    }

    /** Delivers a batch that was polled earlier, and continues with the other watches. */
    private void resume(ClientWatch watch, WatchBatch batch, long reservedBytes) {
        try {
            deliverReserved(watch, batch, reservedBytes);
        } catch (RuntimeException e) {
            fail(e);
        }
        // Further changes may have become available since the poll.
        enqueue(watch);
        ready();
    }

    private void deliverReserved(ClientWatch watch, WatchBatch batch, long reservedBytes) {
        watch.dequeued();
        deliver(watch, batch);
        charge().add(Use.WORK, -reservedBytes);
    }

    private void deliver(ClientWatch watch, WatchBatch batch) {
        if (hasEnded() || watches.get(watch.id()) != watch) {
            return;
        }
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
            for (byte[] fragment : watch.encode(events, service.encoder())) {
                sendEncoded(header, watch.encodedId(), fragment);
            }
            enqueue(watch);
        }
    }

    /** Returns whether the client may still read the keys of a watch. If not, the watch ends. */
    private boolean isPermitted(ClientWatch watch) {
        try {
            watch.permission().check();
            return true;
        } catch (KvException e) {
            remove(watch);
            send(WatchResponse.newBuilder()
                    .setHeader(header(service.store().revision()))
                    .setWatchId(watch.id())
                    .setCanceled(true)
                    .setCancelReason(reasonOf(e))
                    .build());
            return false;
        }
    }

    /** Reports the progress of the whole stream if the client has requested it and has received all changes. */
    private void reportRequestedProgress() {
        if (progressRequestedAt == 0 || !isReady()) {
            return;
        }
        if (watches.size() > FEW_WATCHES) {
            long now = System.nanoTime();
            if (now - nextProgressCheckNanos < 0) {
                retrySoon();
                return;
            }
            nextProgressCheckNanos = now + RETRY_MILLIS * 1_000_000;
        }
        long revision = service.store().revision();
        for (ClientWatch watch : watches.values()) {
            if (watch.isQueued()) {
                // The report follows the changes of this watch.
                return;
            }
            if (watch.position().nextRevision() > revision + 1) {
                // A watch that starts in the future has no progress. As in etcd, there is no response then.
                progressRequestedAt = 0;
                return;
            }
            revision = Math.min(revision, watch.position().completeUntil());
        }
        if (revision >= progressRequestedAt) {
            progressRequestedAt = 0;
            send(progress(NO_ID, revision));
        } else {
            // The store is about to publish its last changes to the watches.
            retrySoon();
        }
    }

    private void retrySoon() {
        if (!retryScheduled) {
            retryScheduled = true;
            eventLoop()
                    .schedule(
                            () -> {
                                retryScheduled = false;
                                ready();
                            },
                            RETRY_MILLIS,
                            TimeUnit.MILLISECONDS);
        }
    }

    private WatchResponse progress(long id, long revision) {
        return WatchResponse.newBuilder()
                .setHeader(header(revision))
                .setWatchId(id)
                .build();
    }

    private void reportIdleWatches() {
        boolean ready = isReady();
        for (ClientWatch watch : watches.values()) {
            if (watch.isProgressDue() && !watch.isQueued() && ready) {
                long revision = watch.position().completeUntil();
                if (revision != 0 && watch.position().nextRevision() <= revision + 1) {
                    send(progress(watch.id(), revision));
                }
            }
        }
    }

    @Override
    void close() {
        if (progressReports != null) {
            progressReports.cancel(false);
        }
        watches.values().forEach(watch -> watch.position().close());
        watches.clear();
        queue.clear();
        lagging.clear();
    }
}
