package io.jangada.server.api;

import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.jangada.backup.store.ArrayOutput;
import io.jangada.etcd.rpc.SnapshotResponse;
import io.jangada.kv.BackupState;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.mvcc.RevisionScan;
import io.jangada.server.api.call.Backend;
import io.jangada.server.api.message.EtcdHeaders;
import io.jangada.server.api.message.GrpcErrors;
import io.jangada.server.auth.AccessControl;
import io.jangada.server.auth.Caller;
import io.jangada.server.cluster.ClusterView;
import io.jangada.server.config.BackupSettings;
import io.jangada.server.data.BackupHeader;
import io.jangada.server.data.BackupWriter;
import io.jangada.server.etcdfile.Scratch;
import io.jangada.server.etcdfile.StoreExport;
import io.jangada.server.net.Charge;
import io.jangada.server.net.ClientBudget.Use;
import io.jangada.server.net.ExplainedException;
import io.jangada.server.net.Limit;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import io.jangada.server.rpc.IncomingCall;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The backups that clients currently read from this member. Each has its own thread and runs as fast as its client
 * reads. At most two run at the same time, because during a backup the disk keeps data that is replaced or compacted.
 */
final class Backups {
    private static final Logger LOG = LoggerFactory.getLogger(Backups.class);

    private static final int BLOB_BYTES = 256 << 10;
    /** The connection is considered lost if the client reads nothing for this time. */
    private static final long STALL_NANOS = Duration.ofSeconds(60).toNanos();

    private static final long SILENCE_NANOS = Duration.ofSeconds(1).toNanos();
    /** The temporary files leave this much space above the reserve, so that the node keeps accepting writes. */
    private static final long MARGIN_BYTES = 256 << 20;

    private final KeyValueStore store;
    private final AccessControl access;
    private final BackupSettings settings;
    private final String storageVersion;
    private final ClusterView clusterView;
    private final EtcdHeaders headers;
    private final Executor threads;
    private final Semaphore free = new Semaphore(Limit.BACKUPS.value());

    Backups(Backend backend, EtcdHeaders headers) {
        this.settings = backend.limits().backups();
        this.storageVersion = backend.limits().version().cluster();
        this.store = backend.store();
        this.access = backend.access();
        this.clusterView = backend.clusterView();
        this.threads = backend.readPool().dedicated();
        this.headers = headers;
    }

    /** Starts a backup of the current state. Call it on the event loop of the call. */
    void begin(ServerCallStreamObserver<SnapshotResponse> observer) {
        if (!free.tryAcquire()) {
            IncomingCall.current().charge().refused(Limit.BACKUPS);
            observer.onError(new StatusRuntimeException(Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: this"
                    + " member already sends " + Limit.BACKUPS.value()
                    + " backups, which is the limit. Wait until one has ended, or use another member")));
            return;
        }
        Charge work = IncomingCall.current().charge().detachWork();
        BlobStream blobs = new BlobStream(observer, IncomingCall.current().eventLoop(), work);
        observer.setOnReadyHandler(blobs::look);
        observer.setOnCancelHandler(blobs::look);
        blobs.look();
        Caller caller = Caller.current().atArrival();
        try {
            threads.execute(() -> run(caller, blobs));
        } catch (Throwable e) {
            work.close();
            free.release();
            throw e;
        }
    }

    private void run(Caller caller, BlobStream blobs) {
        try {
            if (settings.forEtcd()) {
                try (RevisionScan state = hold(() -> store.backupByRevision(blobs::charge))) {
                    // A snapshot with users may have replaced an empty store since the call was checked.
                    access.requireRoot(caller);
                    writeForEtcd(state, blobs);
                }
            } else {
                try (BackupState state = hold(store::backup)) {
                    access.requireRoot(caller);
                    write(state, blobs);
                }
            }
            blobs.end(null);
        } catch (ClientGoneException e) {
            LOG.info("backup canceled: {}", e.getMessage());
            blobs.end(Status.CANCELLED.withDescription(e.getMessage()));
        } catch (Throwable e) {
            blobs.end(GrpcErrors.statusOf("backup", e));
        } finally {
            blobs.work.close();
            free.release();
        }
    }

    private void write(BackupState state, BlobStream blobs) throws IOException {
        blobs.charge(state.heapBytes());
        BackupHeader header = new BackupHeader(
                clusterView.cluster(),
                clusterView.self(),
                state.appliedIndex(),
                state.appliedTerm(),
                state.revision(),
                new SecureRandom().nextLong());
        BackupWriter.write(header, state::writeTo, blobs);
        LOG.info(
                "sent a backup of revision {} with {} bytes. Restore it with 'jangada snapshot restore'; etcd's tools"
                        + " read only backups of a member with --backup-format etcd",
                header.revision(),
                blobs.sent);
    }

    /** The file can start only when its size is known. Until then, empty messages show that this member works. */
    private void writeForEtcd(RevisionScan state, BlobStream blobs) throws ClientGoneException {
        Scratch.Place scratch = new Scratch.Place(settings.folder(), settings.reserveBytes() + MARGIN_BYTES);
        try {
            blobs.charge(state.heapBytes());
            StoreExport.write(state, scratch, blobs, blobs::working)
                    .forEach(note -> LOG.warn("the backup in etcd's format is limited: {}", note));
            LOG.info(
                    "sent a backup of revision {} with {} bytes in etcd's format."
                            + " Restore it with 'jangada snapshot restore'"
                            + " or 'etcdutl snapshot restore'",
                    state.meta().revision(),
                    blobs.sent);
        } catch (IOException | UncheckedIOException e) {
            if ((e instanceof UncheckedIOException ? e.getCause() : e) instanceof ClientGoneException gone) {
                throw gone;
            }
            LOG.warn("cannot send a backup in etcd's format: {}", e.getMessage());
            throw new ExplainedException(Status.FAILED_PRECONDITION.withDescription(
                    "etcdserver: cannot create a backup in etcd's format: " + e.getMessage()));
        }
    }

    private static <T> T hold(Supplier<T> state) {
        try {
            return state.get();
        } catch (IllegalStateException e) {
            LOG.debug("cannot start a backup: the store is closed", e);
            throw new ServerException(ServerError.STOPPED);
        }
    }

    /**
     * Collects the written bytes into messages and waits until the client has read the previous message. One thread
     * writes, and the event loop of the call sends.
     */
    private final class BlobStream extends ArrayOutput {
        private final ServerCallStreamObserver<SnapshotResponse> observer;
        private final EventLoop eventLoop;
        private final Charge work;
        private long charged;
        private byte[] blob = new byte[BLOB_BYTES];
        private int filled;
        private long sent;
        private long sentNanos = System.nanoTime();
        private boolean ready;
        private boolean cancelled;

        BlobStream(ServerCallStreamObserver<SnapshotResponse> observer, EventLoop eventLoop, Charge work) {
            this.observer = observer;
            this.eventLoop = eventLoop;
            this.work = work;
        }

        /** Charges the next message and these bytes. Small changes wait: the budget has one lock. */
        void charge(long bytes) {
            long change = BLOB_BYTES + bytes - charged;
            if (Math.abs(change) >= BLOB_BYTES) {
                work.add(Use.WORK, change);
                charged += change;
            }
        }

        /** Tells the writing thread whether the client can receive more. Call this on the event loop. */
        synchronized void look() {
            ready = observer.isReady();
            cancelled = observer.isCancelled();
            notifyAll();
        }

        /** Ends the call, successfully if there is no error. */
        void end(@Nullable Status error) {
            eventLoop.execute(() -> {
                if (error == null) {
                    observer.onCompleted();
                } else {
                    observer.onError(new StatusRuntimeException(error));
                }
            });
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            int at = from;
            int left = length;
            while (left > 0) {
                int count = Math.min(left, blob.length - filled);
                System.arraycopy(bytes, at, blob, filled, count);
                filled += count;
                at += count;
                left -= count;
                if (filled == blob.length) {
                    flush();
                }
            }
        }

        @Override
        public void flush() throws IOException {
            if (filled > 0) {
                send();
            }
        }

        /** Charges these bytes. Sends a message, which can be empty, if the previous one is a second old. */
        void working(long heapBytes) {
            charge(heapBytes);
            try {
                if (System.nanoTime() - sentNanos >= SILENCE_NANOS) {
                    send();
                }
            } catch (ClientGoneException e) {
                throw new UncheckedIOException(e);
            }
        }

        private void send() throws ClientGoneException {
            awaitReady();
            sentNanos = System.nanoTime();
            SnapshotResponse message = SnapshotResponse.newBuilder()
                    .setHeader(headers.at(0))
                    .setVersion(storageVersion)
                    .setBlob(UnsafeByteOperations.unsafeWrap(blob, 0, filled))
                    .build();
            eventLoop.execute(() -> {
                observer.onNext(message);
                look();
            });
            sent += filled;
            blob = new byte[BLOB_BYTES];
            filled = 0;
        }

        private synchronized void awaitReady() throws ClientGoneException {
            long begin = System.nanoTime();
            while (!ready && !cancelled) {
                long leftMillis = (STALL_NANOS - (System.nanoTime() - begin)) / 1_000_000;
                if (leftMillis <= 0) {
                    throw new ClientGoneException("the client has read nothing for a minute");
                }
                try {
                    wait(leftMillis);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new ClientGoneException("the backup thread was interrupted");
                }
            }
            if (cancelled) {
                throw new ClientGoneException("the client has closed the connection");
            }
            ready = false;
        }
    }

    /** Thrown if the client no longer reads the backup. */
    private static final class ClientGoneException extends IOException {
        private static final long serialVersionUID = 1L;

        ClientGoneException(String message) {
            super(message);
        }
    }
}
