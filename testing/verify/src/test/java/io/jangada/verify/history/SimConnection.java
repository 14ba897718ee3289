package io.jangada.verify.history;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.etcd.rpc.LeaseGrpc;
import org.jspecify.annotations.Nullable;

/** The connection of a client to a simulated member. Messages arrive in order, after random delays. */
final class SimConnection extends Channel {
    private final KvMember member;
    private final KvCluster cluster;
    private final String credentials;
    private final long timeoutNanos;
    private long toClientNanos;
    private long toServerNanos;

    /**
     * Creates a connection.
     *
     * @param credentials a token, {@link SimCall#ROOT} or {@link SimCall#ANONYMOUS}
     * @param timeoutNanos the deadline that calls announce; 0 for none
     */
    SimConnection(KvMember member, KvCluster cluster, String credentials, long timeoutNanos) {
        this.member = member;
        this.cluster = cluster;
        this.credentials = credentials;
        this.timeoutNanos = timeoutNanos;
    }

    private long deliver(long notBeforeNanos, Runnable action) {
        long now = cluster.now();
        long mean = cluster.timeoutNanos() / (cluster.chance().chance(0.05) ? 20 : 5_000);
        long at = Math.max(notBeforeNanos, now + 1 + cluster.chance().exponential(mean));
        cluster.after(at - now, action);
        return at;
    }

    @Override
    public String authority() {
        return member.name();
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        return new ClientCall<>() {
            private Listener<A> client = new Listener<>() {};
            private final SimCall<?, ?> server =
                    new SimCall<>(member, member.find(method), credentials, timeoutNanos, this::respond, this::end);

            private void respond(ByteString bytes) {
                A response = method.parseResponse(bytes.newInput());
                member.sends((MessageLite) response);
                toClientNanos = deliver(toClientNanos, () -> client.onMessage(response));
            }

            private void end(Status status) {
                boolean unexpected =
                        status.getCode() == Status.Code.INTERNAL || status.getCode() == Status.Code.DATA_LOSS;
                cluster.require(!unexpected, "NoFailure", () -> method.getFullMethodName() + " ends with " + status);
                if (method.equals(LeaseGrpc.getLeaseKeepAliveMethod())
                        && credentials.equals(SimCall.ROOT)
                        && !status.isOk()) {
                    cluster.require(!FinalErrors.isFinal(status), "NoFinalError", () -> "renewals end with " + status);
                }
                toClientNanos = deliver(toClientNanos, () -> client.onClose(status, new Metadata()));
            }

            private void send(Runnable action) {
                toServerNanos = deliver(toServerNanos, () -> member.threads().execute(() -> server.run(action)));
            }

            @Override
            public void start(Listener<A> listener, Metadata headers) {
                client = listener;
            }

            @Override
            public void request(int count) {}

            @Override
            public void cancel(@Nullable String message, @Nullable Throwable cause) {
                send(server::cancel);
            }

            @Override
            public void halfClose() {
                send(server::halfClose);
            }

            @Override
            public void sendMessage(Q message) {
                send(() -> server.receive((MessageLite) message));
            }
        };
    }
}
