package io.jangada.verify.load;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/**
 * Clients that overload a server until they are stopped, each with its own connection. Some read all data, some send
 * requests that are too large, and some cancel their calls after a few milliseconds.
 */
final class GreedyClients implements AutoCloseable {
    private static final int MAX_MESSAGE_BYTES = 128 << 20;
    private static final int OVERSIZED_BYTES = 3 << 20;
    private static final long PAUSE_NANOS = 50_000_000;

    /**
     * The server rejects an oversized request at its first bytes. The client still has to send the rest, and with
     * shorter pauses it collects so many of these that it runs out of memory itself.
     */
    private static final long OVERSIZED_PAUSE_NANOS = 500_000_000;

    /** The server answers within its request timeout of 5 seconds; the rest is for sending on a busy machine. */
    private static final long PATIENCE_SECONDS = 60;

    private final List<Thread> threads = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final Map<String, LongAdder> outcomes = new ConcurrentHashMap<>();
    private final Queue<String> unexpectedErrors = new ConcurrentLinkedQueue<>();
    private volatile boolean stopped;

    private interface Call {
        void run(Channel channel, CallOptions options);
    }

    /** A read that discards its answer without parsing it, because the clients share the machine with the server. */
    private static final MethodDescriptor<RangeRequest, Long> RANGE = KVGrpc.getRangeMethod().toBuilder(
                    KVGrpc.getRangeMethod().getRequestMarshaller(), new Unread())
            .build();

    private static final class Unread implements MethodDescriptor.Marshaller<Long> {
        @Override
        public InputStream stream(Long answer) {
            throw new UnsupportedOperationException("a client sends no answers");
        }

        @Override
        public Long parse(InputStream answer) {
            try {
                return answer.skip(Long.MAX_VALUE);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    static GreedyClients start(String endpoint, int count, RangeRequest everything) {
        GreedyClients clients = new GreedyClients();
        PutRequest oversized = PutRequest.newBuilder()
                .setKey(everything.getKey())
                .setValue(ByteString.copyFrom(new byte[OVERSIZED_BYTES]))
                .build();
        for (int i = 0; i < count; i++) {
            switch (i % 5) {
                case 0, 1 ->
                    clients.start(
                            endpoint,
                            "read",
                            PAUSE_NANOS,
                            (channel, options) -> ClientCalls.blockingUnaryCall(channel, RANGE, options, everything));
                case 2 ->
                    clients.start(
                            endpoint,
                            "oversized",
                            OVERSIZED_PAUSE_NANOS,
                            (channel, options) ->
                                    ClientCalls.blockingUnaryCall(channel, KVGrpc.getPutMethod(), options, oversized));
                default ->
                    clients.start(
                            endpoint,
                            "short-deadline",
                            PAUSE_NANOS,
                            (channel, options) -> ClientCalls.blockingUnaryCall(
                                    channel, RANGE, options.withDeadlineAfter(3, TimeUnit.MILLISECONDS), everything));
            }
        }
        return clients;
    }

    private void start(String endpoint, String kind, long pauseNanos, Call call) {
        ManagedChannel channel = NettyChannelBuilder.forTarget(endpoint)
                .usePlaintext()
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .build();
        channels.add(channel);
        Thread thread = new Thread(() -> repeat(channel, kind, pauseNanos, call), "greedy-" + kind);
        threads.add(thread);
        thread.start();
    }

    private void repeat(Channel channel, String kind, long pauseNanos, Call call) {
        while (!stopped) {
            String outcome = outcome(channel, call);
            outcomes.computeIfAbsent(kind + ": " + outcome, unused -> new LongAdder())
                    .increment();
            LockSupport.parkNanos(pauseNanos);
        }
    }

    private String outcome(Channel channel, Call call) {
        try {
            call.run(channel, CallOptions.DEFAULT.withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS));
            return "served";
        } catch (StatusRuntimeException e) {
            Status.Code code = e.getStatus().getCode();
            if (code == Status.Code.UNKNOWN || code == Status.Code.INTERNAL) {
                // The cause is an exception of this client. Without one, the server has sent the status.
                unexpectedErrors.add(e + ", cause: " + e.getStatus().getCause());
            }
            return code == Status.Code.RESOURCE_EXHAUSTED ? "refused" : code.name();
        } catch (RuntimeException | Error e) {
            unexpectedErrors.add(e.toString());
            return "unexpected error";
        }
    }

    /** Returns the number of calls of each kind and outcome. */
    Map<String, LongAdder> outcomes() {
        return outcomes;
    }

    Queue<String> unexpectedErrors() {
        return unexpectedErrors;
    }

    /** Stops the clients and waits until each has the answer to its last call. */
    void stop() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            thread.join();
        }
    }

    @Override
    public void close() {
        stopped = true;
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
