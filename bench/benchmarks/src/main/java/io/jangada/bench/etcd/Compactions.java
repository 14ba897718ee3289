package io.jangada.bench.etcd;

import com.google.protobuf.ByteString;
import io.jangada.etcd.rpc.CompactionRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RangeResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Compacts the history of a cluster under load. The interval is an amount of writes, not a time, so each system does
 * the same work for each write. Thread-safe.
 */
public final class Compactions {
    static final LongSupplier NO_WATCH = () -> Long.MAX_VALUE;

    private static final int INTERVAL_WRITES = 200_000;
    private static final long INTERVAL_BYTES = 200_000_000;

    private final Supplier<GrpcConnection> server;
    private CompletableFuture<?> running = CompletableFuture.completedFuture(null);
    private int writes;
    private long bytes;
    private volatile long compacted;

    Compactions(Supplier<GrpcConnection> server) {
        this.server = server;
    }

    /** Counts a write, and starts a compaction at the end of an interval. */
    synchronized void countWrite(int valueBytes, LongSupplier watchedRevision) {
        writes++;
        bytes += valueBytes;
        if (writes >= INTERVAL_WRITES || bytes >= INTERVAL_BYTES) {
            start(watchedRevision);
        }
    }

    /**
     * Starts a compaction, unless the previous one is still running or has failed.
     *
     * @param watchedRevision the last revision that a watch has received; later ones are kept
     * @return whether the compaction has started
     */
    synchronized boolean start(LongSupplier watchedRevision) {
        if (!running.isDone() || running.isCompletedExceptionally()) {
            return false;
        }
        writes = 0;
        bytes = 0;
        RangeRequest any =
                RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("-")).build();
        running = server.get()
                .call(EtcdRequest.RANGE_PATH, any, RangeResponse.parser())
                .thenCompose(now -> compact(Math.min(now.getHeader().getRevision(), watchedRevision.getAsLong())));
        return true;
    }

    /** Returns the revision of the last compaction that was requested. */
    long revision() {
        return compacted;
    }

    /** Waits until the leader has completed the last compaction. Throws its failure. */
    void await() {
        CompletableFuture<?> last;
        synchronized (this) {
            last = running;
        }
        last.join();
    }

    private CompletableFuture<?> compact(long revision) {
        if (revision <= compacted) {
            return CompletableFuture.completedFuture(null);
        }
        compacted = revision;
        CompactionRequest request = CompactionRequest.newBuilder()
                .setRevision(revision)
                .setPhysical(true)
                .build();
        return server.get().call("/etcdserverpb.KV/Compact", request);
    }
}
