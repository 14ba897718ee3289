package io.jangada.server.api;

import com.google.protobuf.CodedOutputStream;
import io.grpc.Status;
import io.jangada.etcd.rpc.RangeResponse;
import io.jangada.etcd.rpc.ResponseHeader;
import io.jangada.kv.model.KeyValue;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.RangeScan;
import io.jangada.server.net.ExplainedException;
import io.jangada.server.net.IncomingCall;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;

/**
 * A response to a range request that is encoded while it is sent. A gRPC message begins with its length, so the range
 * is first measured in the index.
 *
 * <p>A protobuf message is the concatenation of its fields, so each key-value pair is encoded as a message of its own.
 */
final class StreamedRange {
    /** The memory that a response needs in addition to its largest pair. */
    static final long LEAST_MEMORY_BYTES = 1 << 20;

    private static final long MAX_MESSAGE_BYTES = Integer.MAX_VALUE;
    private static final int PART_BYTES = 128 << 10;

    private final RangeScan scan;
    private final Executor reads;
    private final RangeResponse first;
    private final RangeResponse last;
    private final long bytes;
    private final long largestPair;
    /** True while another thread reads the next part. */
    private boolean reading;

    private boolean closed;

    private StreamedRange(
            RangeScan scan, Executor reads, RangeResponse first, RangeResponse last, long bytes, long largestPair) {
        this.scan = scan;
        this.reads = reads;
        this.first = first;
        this.last = last;
        this.bytes = bytes;
        this.largestPair = largestPair;
    }

    /**
     * Reads the range to find the length of the response. The scan is closed with the result, or if this method fails.
     *
     * @param reads runs the further reads
     * @param wanted returns whether the client still waits for the response
     */
    static StreamedRange measure(RangeScan scan, ResponseHeader header, Executor reads, BooleanSupplier wanted) {
        try {
            RangeResponse first = RangeResponse.newBuilder().setHeader(header).build();
            Size size = new Size();
            while (scan.skip(size::add)) {
                if (size.bytes > MAX_MESSAGE_BYTES - LEAST_MEMORY_BYTES) {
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
                    .setMore(summary.more())
                    .setCount(summary.count())
                    .build();
            scan.restart();
            long bytes = first.getSerializedSize() + size.bytes + last.getSerializedSize();
            return new StreamedRange(scan, reads, first, last, bytes, size.largestPair);
        } catch (Throwable e) {
            scan.close();
            throw e;
        }
    }

    /** The length of the encoded pairs. */
    private static final class Size {
        private long bytes;
        private long largestPair;

        void add(KeyValue withoutValue, int valueBytes) {
            int pair = fieldBytes(ResponseEncoder.keyValue(withoutValue).getSerializedSize() + fieldBytes(valueBytes));
            bytes += pair;
            largestPair = Math.max(largestPair, pair);
        }

        /**
         * A field with a number below 16 has a tag of one byte, its length and its content. An empty one is omitted.
         */
        private static int fieldBytes(int contentBytes) {
            return contentBytes == 0 ? 0 : 1 + CodedOutputStream.computeUInt32SizeNoTag(contentBytes) + contentBytes;
        }
    }

    private static RangeResponse encode(KeyValue kv) {
        return RangeResponse.newBuilder().addKvs(ResponseEncoder.keyValue(kv)).build();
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
        call.beginMessage((int) bytes, () -> readNext(call));
        call.sendPart(first.toByteArray());
        readNext(call);
    }

    /** Reads the next part on another thread if the client has received the previous ones. */
    private void readNext(IncomingCall call) {
        if (reading || closed || !call.isWritable()) {
            return;
        }
        reading = true;
        try {
            reads.execute(() -> readPart(call));
        } catch (RejectedExecutionException e) {
            reading = false;
            end(call, ServerError.STOPPED.status());
        }
    }

    private void readPart(IncomingCall call) {
        ByteArrayOutputStream part = new ByteArrayOutputStream(PART_BYTES + PART_BYTES / 8);
        Runnable next;
        try {
            boolean more = read(part);
            next = () -> {
                call.sendPart(part.toByteArray());
                if (more) {
                    readNext(call);
                } else {
                    end(call, Status.OK);
                }
            };
        } catch (Throwable e) {
            next = () -> end(call, GrpcErrors.statusOf("range", e));
        }
        Runnable action = next;
        call.eventLoop().execute(() -> {
            reading = false;
            if (closed) {
                scan.close();
            } else {
                action.run();
            }
        });
    }

    /** Encodes the next pairs. Returns false if they were the last ones. */
    private boolean read(ByteArrayOutputStream part) throws IOException {
        CodedOutputStream encoded = CodedOutputStream.newInstance(part);
        for (int size = 0; size < PART_BYTES; size = encoded.getTotalBytesWritten()) {
            KeyValue kv = scan.next();
            if (kv == null) {
                last.writeTo(encoded);
                encoded.flush();
                return false;
            }
            encode(kv).writeTo(encoded);
        }
        encoded.flush();
        return true;
    }

    private void end(IncomingCall call, Status status) {
        close();
        call.end(status);
    }

    /** Closes the scan, but not during a read. Call this on the event loop, or before {@link #sendTo}. */
    void close() {
        if (!closed) {
            closed = true;
            if (!reading) {
                scan.close();
            }
        }
    }
}
