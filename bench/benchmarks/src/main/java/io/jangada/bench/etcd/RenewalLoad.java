package io.jangada.bench.etcd;

import io.jangada.cli.load.ClosedLoop;
import io.jangada.cli.load.Latencies;
import io.jangada.etcd.rpc.LeaseGrantRequest;
import io.jangada.etcd.rpc.LeaseGrantResponse;
import io.jangada.etcd.rpc.LeaseKeepAliveRequest;
import io.jangada.etcd.rpc.LeaseKeepAliveResponse;
import io.jangada.etcd.rpc.LeaseRevokeRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** One lease with its own stream, on which one renewal is in progress. */
final class RenewalLoad {
    private static final String SERVICE = "/etcdserverpb.Lease/";
    private static final long TTL_SECONDS = 600;

    private final LeaseKeepAliveRequest request;
    private final GrpcConnection.Stream stream;
    private volatile CompletableFuture<?> renewal = new CompletableFuture<>();

    private RenewalLoad(GrpcConnection server, long id) {
        request = LeaseKeepAliveRequest.newBuilder().setID(id).build();
        stream = server.stream(SERVICE + "LeaseKeepAlive", this::accept);
        stream.onFailure(problem -> renewal.completeExceptionally(problem));
    }

    /** Grants this number of leases, renews them in a closed loop, and revokes them. */
    static Latencies.Summary run(GrpcConnection server, int leases, Function<ClosedLoop.Target, ClosedLoop> loop)
            throws InterruptedException {
        LeaseGrantRequest grant =
                LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build();
        List<RenewalLoad> all = new ArrayList<>();
        ClosedLoop.counted(
                        (sender, number) -> server.call(SERVICE + "LeaseGrant", grant, LeaseGrantResponse.parser())
                                .thenAccept(answer -> {
                                    synchronized (all) {
                                        all.add(new RenewalLoad(server, answer.getID()));
                                    }
                                }),
                        leases,
                        leases)
                .await();
        Latencies.Summary summary =
                loop.apply((sender, number) -> all.get(sender).renew()).await();
        ClosedLoop.counted((sender, number) -> all.get(sender).revoke(server), leases, leases)
                .await();
        return summary;
    }

    private CompletableFuture<?> renew() {
        CompletableFuture<?> next = new CompletableFuture<>();
        renewal = next;
        if (stream.hasFailed()) {
            stream.onFailure(next::completeExceptionally);
        } else {
            stream.send(request);
        }
        return next;
    }

    private void accept(byte[] message) {
        LeaseKeepAliveResponse answer = Answers.decode(LeaseKeepAliveResponse.parser(), message);
        Answers.requireEqual("the ID of a renewed lease", answer.getID(), request.getID());
        Answers.requireEqual("the TTL of a renewed lease", answer.getTTL(), TTL_SECONDS);
        renewal.complete(null);
    }

    private CompletableFuture<?> revoke(GrpcConnection server) {
        stream.close();
        return server.call(
                SERVICE + "LeaseRevoke",
                LeaseRevokeRequest.newBuilder().setID(request.getID()).build());
    }
}
