package io.jangada.verify.process;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.jangada.etcd.admin.AdminGrpc;
import io.jangada.etcd.admin.StateRequest;
import io.jangada.etcd.admin.StateResponse;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.MaintenanceGrpc;
import io.jangada.etcd.rpc.StatusRequest;
import io.jangada.etcd.rpc.StatusResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** One gRPC channel to each member, in the order of the endpoints. Thread-safe. */
public final class MemberChannels implements AutoCloseable {
    private static final int MAX_MESSAGE_BYTES = 64 << 20;

    private final List<ManagedChannel> channels;

    public MemberChannels(List<String> endpoints) {
        channels = endpoints.stream().map(MemberChannels::channel).toList();
    }

    private static ManagedChannel channel(String endpoint) {
        return NettyChannelBuilder.forTarget(endpoint)
                .usePlaintext()
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .build();
    }

    public int size() {
        return channels.size();
    }

    /** Returns the channel to a member, for other services. */
    public Channel channel(int member) {
        return channels.get(member);
    }

    /** Returns a client for the key-value service of a member. All its calls together must end within the limit. */
    public KVGrpc.KVBlockingStub kv(int member, Duration limit) {
        return KVGrpc.newBlockingStub(channels.get(member)).withDeadlineAfter(limit.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Returns the state of a member and its view of the membership. */
    public StateResponse state(int member, Duration limit) {
        return AdminGrpc.newBlockingStub(channels.get(member))
                .withDeadlineAfter(limit.toNanos(), TimeUnit.NANOSECONDS)
                .state(StateRequest.getDefaultInstance());
    }

    /** Returns the answer of a member to the {@code Status} call of etcd. */
    public StatusResponse status(int member, Duration limit) {
        return MaintenanceGrpc.newBlockingStub(channels.get(member))
                .withDeadlineAfter(limit.toNanos(), TimeUnit.NANOSECONDS)
                .status(StatusRequest.getDefaultInstance());
    }

    /**
     * Connects again immediately instead of after the pause that follows a failed connection. Call this after a member
     * has restarted.
     */
    public void connectAgain(int member) {
        channels.get(member).resetConnectBackoff();
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
