package io.jangada.server.api.call;

import com.google.protobuf.CodedOutputStream;
import io.grpc.Status;
import io.jangada.etcd.rpc.RangeResponse;
import io.jangada.etcd.rpc.RangeStreamResponse;
import io.jangada.kv.model.KeyValue;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.RangeScan;
import io.jangada.server.api.message.EtcdHeaders;
import io.jangada.server.api.message.GrpcErrors;
import io.jangada.server.api.message.ResponseEncoder;
import io.jangada.server.net.ExplainedException;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import io.jangada.server.rpc.IncomingCall;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A response to a range request that is encoded while it is sent. The range is first measured in the index, because a
 * gRPC message begins with its length, and the memory for the largest pair is reserved before the first part is sent.
 *
 * <p>A protobuf message is the concatenation of its fields, so each part is encoded as a message of its own.
 */
public final class StreamedRange {
    /** The memory that a response needs in addition to its largest pair. */
    static final long LEAST_MEMORY_BYTES = 1 << 20;

    private static final long MAX_MESSAGE_BYTES = Integer.MAX_VALUE;
    private static final int PART_BYTES = 128 << 10;

    /** A client that reads nothing for this time does not delay a physical compaction or a full store. */
    private static final long STALL_SECONDS = 10;

    /** How the parts reach the client. */
    public enum Framing {
        /** As one {@link RangeResponse}. */
        ONE_MESSAGE,

        /** Each as a {@link RangeStreamResponse}. Only the last one has the header and the count. */
        MESSAGE_PER_PART
    }

    private final Framing framing;
    private final ResumableScan scan;
    private final Executor reads;
    /** The fields that follow the pairs. */
    private final RangeResponse last;

    private final long bytes;
    private final long largestPair;
    private long pairsLeft;
    private @Nullable Future<?> stall;
    /** True while another thread reads the next part. */
    private boolean reading;

    private boolean closed;

    /** This response and a read in progress. The last one closes the scan: the event loop may have stopped by then. */
    private final AtomicInteger scanUsers = new AtomicInteger(1);

    private StreamedRange(Framing framing, ResumableScan scan, Executor reads, RangeResponse last, Size size) {
        this.framing = framing;
        this.scan = scan;
        this.reads = reads;
        this.last = last;
        this.bytes = size.bytes + last.getSerializedSize();
        this.largestPair = size.largestPair;
        this.pairsLeft = size.pairs;
    }

    /**
     * Reads the range to find the length of the response. The scan is closed with the result, or if this method fails.
     *
     * @param reads runs the further reads
     * @param wanted returns whether the client still waits for the response
     */
    static StreamedRange measure(
            Framing framing, ResumableScan pairs, EtcdHeaders headers, Executor reads, BooleanSupplier wanted) {
        RangeScan scan = pairs.current();
        try {
            Size size = new Size();
            while (scan.skip(size::add)) {
                if (framing == Framing.ONE_MESSAGE && size.bytes > MAX_MESSAGE_BYTES - LEAST_MEMORY_BYTES) {
                    throw new ExplainedException(Status.RESOURCE_EXHAUSTED.withDescription(
                            "etcdserver: the answer is larger than 2 GiB, the limit of a message; read the range in"
                                    + " parts (limit)"));
                }
                if (!wanted.getAsBoolean()) {
                    throw new ServerException(ServerError.TIMED_OUT);
                }
            }
            KvResponse.Range summary = scan.summary();
            RangeResponse last = RangeResponse.newBuilder()
                    .setHeader(headers.at(scan.revision()))
                    .setMore(summary.more())
                    .setCount(summary.count())
                    .build();
            scan.restart();
            return new StreamedRange(framing, pairs, reads, last, size);
        } catch (Throwable e) {
            scan.close();
            throw e;
        }
    }

    /** The length of the encoded pairs. */
    private static final class Size {
        private long bytes;
        private long largestPair;
        private long pairs;

        void add(KeyValue withoutValue, int valueBytes) {
            int pair = ResponseEncoder.pairBytes(withoutValue, valueBytes);
            bytes += pair;
            pairs++;
            largestPair = Math.max(largestPair, pair);
        }
    }

    /** Returns the length of the response. */
    long bytes() {
        return bytes;
    }

    /** Returns the memory that the response needs: one part is sent while the next one is read. */
    long memoryBytes() {
        return LEAST_MEMORY_BYTES + 2 * largestPair;
    }

    /** Sends the response. Call this on the event loop of the call. It returns at once. */
    void sendTo(IncomingCall call) {
        call.whenWritable(() -> readNext(call));
        if (framing == Framing.ONE_MESSAGE) {
            call.beginMessage((int) bytes);
        }
        readNext(call);
    }

    /** Reads the next part on another thread if the client has received the previous ones. */
    private void readNext(IncomingCall call) {
        if (reading || closed) {
            return;
        }
        if (!call.isWritable()) {
            beginStall(call);
            return;
        }
        endStall();
        scan.releaseIfItBlocksWrites();
        reading = true;
        scanUsers.incrementAndGet();
        try {
            reads.execute(() -> readPart(call));
        } catch (RejectedExecutionException e) {
            releaseScan();
            end(call, ServerError.STOPPED.status());
        }
    }

    /** A client with large buffers can look stalled for minutes while it reads, so it keeps the store if possible. */
    private void beginStall(IncomingCall call) {
        if (stall == null) {
            long limitNanos = call.nanoTime() + TimeUnit.SECONDS.toNanos(UnsentResponse.pauseSeconds(bytes));
            long awaitedNanos = call.nanoTime() + TimeUnit.SECONDS.toNanos(STALL_SECONDS);
            Runnable check = () -> {
                scan.releaseIfItBlocksWrites();
                if ((scan.isAwaited() && call.nanoTime() - awaitedNanos >= 0) || call.nanoTime() - limitNanos >= 0) {
                    scan.release();
                }
            };
            stall = call.eventLoop().scheduleWithFixedDelay(check, 1, 1, TimeUnit.SECONDS);
        }
    }

    private void endStall() {
        if (stall != null) {
            stall.cancel(false);
            stall = null;
        }
    }

    private void readPart(IncomingCall call) {
        Runnable next;
        try {
            RangeResponse pairs = read();
            boolean more = !pairs.hasHeader();
            byte[] part = framing == Framing.ONE_MESSAGE
                    ? pairs.toByteArray()
                    : RangeStreamResponse.newBuilder()
                            .setRangeResponse(pairs)
                            .build()
                            .toByteArray();
            next = () -> {
                send(call, part);
                if (more) {
                    readNext(call);
                } else {
                    end(call, Status.OK);
                }
            };
        } catch (Throwable e) {
            next = () -> end(call, GrpcErrors.statusOf("range", e));
        }
        releaseScan();
        Runnable action = next;
        call.eventLoop().execute(() -> {
            reading = false;
            if (!closed) {
                action.run();
            }
        });
    }

    private void send(IncomingCall call, byte[] part) {
        if (framing == Framing.ONE_MESSAGE) {
            call.sendPart(part);
        } else {
            call.sendEncoded(part);
        }
    }

    /** Returns the next pairs. Only the last part has the other fields. Kubernetes needs pairs in it too. */
    private RangeResponse read() {
        RangeResponse.Builder part = RangeResponse.newBuilder();
        int size = 0;
        for (; size < PART_BYTES && pairsLeft > 0; pairsLeft--) {
            var pair = ResponseEncoder.keyValue(scan.next());
            part.addKvs(pair);
            size += CodedOutputStream.computeMessageSize(RangeResponse.KVS_FIELD_NUMBER, pair);
        }
        return (pairsLeft == 0 ? part.mergeFrom(last) : part).build();
    }

    private void end(IncomingCall call, Status status) {
        close();
        call.end(status);
    }

    /** Closes the scan, but not during a read. Call this on the event loop, or before {@link #sendTo}. */
    void close() {
        if (!closed) {
            closed = true;
            endStall();
            releaseScan();
        }
    }

    private void releaseScan() {
        if (scanUsers.decrementAndGet() == 0) {
            scan.release();
        }
    }
}
