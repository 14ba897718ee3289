package io.jangada.server;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.linecorp.armeria.client.ClientFactory;
import com.linecorp.armeria.client.grpc.GrpcClients;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.LeaseGrantRequest;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.LeaseKeepAliveRequest;
import io.jangada.etcd.rpc.LeaseKeepAliveResponse;
import io.jangada.etcd.rpc.LeaseTimeToLiveRequest;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.PutResponse;
import io.jangada.etcd.rpc.StatusRequest;
import io.jangada.etcd.rpc.StatusResponse;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.net.Charge;
import io.jangada.server.net.ClientBudget;
import io.jangada.server.net.ClientBudget.Use;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests with three real servers that no lease ends while its renewal waits for memory on a follower. */
class LeasesWithFullBudgetTest {
    private final ThreeServers cluster;

    /** A factory has one connection to a server. */
    private final ClientFactory connection = ClientFactory.builder().build();

    LeasesWithFullBudgetTest(@TempDir Path folder) throws IOException {
        this.cluster = new ThreeServers(folder);
    }

    @AfterEach
    void close() {
        connection.close();
        cluster.close();
    }

    @Test
    void aRenewalAfterAWaitingWriteKeepsItsLease() throws Exception {
        List<JangadaServer> servers = List.of(cluster.start(0), cluster.start(1), cluster.start(2));
        await(() -> IntStream.range(0, 3).mapToObj(cluster::endpoint).allMatch(LeasesWithFullBudgetTest::hasLeases));
        StatusResponse first = cluster.endpoint(0).maintenance().status(StatusRequest.getDefaultInstance());
        int follower = first.getLeader() == first.getHeader().getMemberId() ? 1 : 0;
        ServerEndpoint other = cluster.endpoint(2);
        ClientBudget budget = servers.get(follower).budget();
        Channel client = GrpcClients.builder(
                        "gproto+h2c://127.0.0.1:" + servers.get(follower).clientPort())
                .factory(connection)
                .responseTimeoutMillis(0)
                .build(KVGrpc.KVStub.class)
                .getChannel();
        BlockingClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> renewals =
                LeaseGrpc.newBlockingV2Stub(client).leaseKeepAlive();

        Future<PutResponse> write;
        long abandoned;
        try (Charge others = requireNonNull(budget.open(InetAddress.getLoopbackAddress(), Runnable::run))
                .charge(limit -> {})) {
            others.add(Use.REQUESTS, 2 * budget.limitBytes());
            write = KVGrpc.newFutureStub(client)
                    .put(PutRequest.newBuilder()
                            .setKey(ByteString.copyFrom(new byte[50_000]))
                            .build());
            await(budget::hasWaiting);
            long renewed = grant(other, 2);
            renewals.write(LeaseKeepAliveRequest.newBuilder().setID(renewed).build());
            abandoned = grant(other, 4);
            // The remaining time is rounded down, so the first lease ended at least a second before.
            await(() -> remainingSeconds(other, abandoned) <= 0);
        }

        assertThat(renewals.read(60, TimeUnit.SECONDS).getTTL()).isEqualTo(2);
        assertThat(write.get().hasHeader()).isTrue();
        await(() -> remainingSeconds(other, abandoned) < 0);
        renewals.cancel("done", null);
    }

    /** A new cluster has leases after its members have agreed on its identity. */
    private static boolean hasLeases(ServerEndpoint server) {
        try {
            return grant(server, 60) > 0;
        } catch (StatusRuntimeException e) {
            return false;
        }
    }

    private static long grant(ServerEndpoint server, long seconds) {
        return LeaseGrpc.newBlockingStub(server.channel())
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(seconds).build())
                .getID();
    }

    private static long remainingSeconds(ServerEndpoint server, long lease) {
        return LeaseGrpc.newBlockingStub(server.channel())
                .leaseTimeToLive(
                        LeaseTimeToLiveRequest.newBuilder().setID(lease).build())
                .getTTL();
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + Duration.ofSeconds(60).toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime() - deadline).isNegative();
            Thread.sleep(50);
        }
    }
}
