package io.jangada.remote;

import static io.jangada.remote.ServedGroup.PATIENT;
import static io.jangada.remote.ServedGroup.address;
import static io.jangada.remote.ServedGroup.clientOf;
import static io.jangada.remote.ServedGroup.read;
import static io.jangada.rig.Outcomes.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.model.NodeId;
import io.jangada.session.SessionOptions;
import io.jangada.testkit.net.Direction;
import io.jangada.testkit.net.FaultProxy;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(300)
class ExactlyOnceTest {
    private static final int WRITERS = 8;

    @RegisterExtension
    final ServedGroup group = new ServedGroup(3);

    @Test
    void theNextLeaderReturnsTheResultThatAKilledLeaderCouldNotSend() throws Exception {
        List<FaultProxy> proxies = List.of(group.proxy(1), group.proxy(2), group.proxy(3));
        RemoteClient<String> client = connect(proxies);
        assertThat(client.propose(bytes("a")).join()).isEqualTo("1");
        CountDownLatch applied = new CountDownLatch(1);
        group.onApply = line -> {
            if (line.equals("b")) {
                applied.countDown();
            }
        };
        var leader = group.cluster.leader();
        proxies.get(leader.number() - 1).discard(Direction.SERVER_TO_CLIENT);
        CompletableFuture<String> result = client.propose(bytes("b"));
        applied.await();
        leader.kill();
        assertThat(result.join()).isEqualTo("2");
        assertThat(read(client, "lines")).isEqualTo("a,b");
    }

    @Test
    void pipelinedCommandsKeepTheirOrderWhenTheLeaderIsKilled() throws Exception {
        List<FaultProxy> proxies = List.of(group.proxy(1), group.proxy(2), group.proxy(3));
        RemoteClient<String> client = connect(proxies);
        assertThat(client.propose(bytes("first")).join()).isEqualTo("1");
        var leader = group.cluster.leader();
        proxies.get(leader.number() - 1).discard();
        List<CompletableFuture<String>> results = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            results.add(client.propose(bytes("line " + i)));
            if (i == 20) {
                leader.kill();
            }
        }
        assertThat(results.stream().map(result -> Integer.valueOf(result.join())))
                .isSorted()
                .endsWith(41);
    }

    @Test
    void aClientDiscoversTheOtherMembersAndOutlivesItsOnlyAddress() throws Exception {
        Map<NodeId, String> others =
                Map.of(NodeId.of(2), address(group.serve(2)), NodeId.of(3), address(group.serve(3)));
        RemoteServer first = group.own(
                group.serverOf(1).advertise((id, member) -> others.get(id)).start("127.0.0.1:0"));
        RemoteClient<String> client = group.connect(first.address());
        assertThat(client.propose(bytes("a")).join()).isEqualTo("1");
        first.close();
        assertThat(client.propose(bytes("b")).join()).isEqualTo("2");
        assertThat(read(client, "node")).isIn("2", "3");
    }

    @Test
    void everyMemberAcceptsCommandsAndReads() throws Exception {
        for (int node = 1; node <= 3; node++) {
            RemoteClient<String> client = group.connect(group.serve(node));
            assertThat(read(client, "count")).isEqualTo(Integer.toString(node - 1));
            assertThat(client.propose(bytes("a")).join()).isEqualTo(Integer.toString(node));
        }
    }

    @Test
    void noCommandIsLostOrRepeatedUnderFaults() throws Exception {
        runWithFaults(1, 4);
    }

    @Test
    @Tag("long")
    void noCommandIsLostOrRepeatedUnderManyFaults() throws Exception {
        runWithFaults(2, 120);
    }

    private RemoteClient<String> connect(List<FaultProxy> proxies) throws IOException {
        SessionOptions options = PATIENT.withAttemptTimeout(Duration.ofSeconds(3));
        InetSocketAddress[] addresses =
                proxies.stream().map(FaultProxy::address).toArray(InetSocketAddress[]::new);
        return group.own(clientOf(addresses).options(options).connect());
    }

    /** Each fault hits while commands are in progress. The result of each command must be its position in the state. */
    private void runWithFaults(long seed, int faults) throws Exception {
        Random random = new Random(seed);
        List<RemoteServer> servers = new ArrayList<>();
        List<FaultProxy> proxies = new ArrayList<>();
        for (int node = 1; node <= 3; node++) {
            servers.add(serveOnALowPort(node));
            proxies.add(group.own(FaultProxy.start(servers.get(node - 1).address())));
        }
        List<RemoteClient<String>> clients = List.of(connect(proxies), connect(proxies));
        Map<Integer, String> acknowledged = new ConcurrentHashMap<>();
        for (int fault = 0; fault < faults; fault++) {
            var leader = group.cluster.leader();
            int index = leader.number() - 1;
            CountDownLatch applied = new CountDownLatch(1 + random.nextInt(100));
            group.onApply = line -> applied.countDown();
            List<CompletableFuture<?>> writers = new ArrayList<>();
            for (int writer = 0; writer < WRITERS; writer++) {
                writers.add(write(clients.get(writer % 2), fault + "-" + writer + "-", acknowledged));
            }
            applied.await();
            switch (fault % 4) {
                case 0 -> proxies.forEach(FaultProxy::resetConnections);
                case 1 -> leader.isolate();
                case 2 -> proxies.get(index).refuse();
                default -> {
                    proxies.get(index).discard();
                    leader.kill();
                    servers.get(index).close();
                }
            }
            writers.forEach(CompletableFuture::join);
            if (!leader.isRunning()) {
                leader.restart();
                servers.set(
                        index,
                        group.own(group.serverOf(index + 1)
                                .start(address(servers.get(index).address()))));
            }
            group.cluster.heal();
            proxies.forEach(FaultProxy::heal);
        }
        assertThat(List.of(read(clients.get(0), "lines").split(",")))
                .hasSize(faults * WRITERS * 20)
                .isEqualTo(List.copyOf(new TreeMap<>(acknowledged).values()));
    }

    /** Writes 20 lines in sequence. A read after each one must include it. */
    private static CompletableFuture<?> write(
            RemoteClient<String> client, String prefix, Map<Integer, String> results) {
        return CompletableFuture.runAsync(
                () -> {
                    for (int i = 0; i < 20; i++) {
                        int number = Integer.parseInt(
                                client.propose(bytes(prefix + i)).join());
                        results.put(number, prefix + i);
                        assertThat(Integer.parseInt(read(client, "count"))).isGreaterThanOrEqualTo(number);
                    }
                },
                Network.BLOCKING);
    }

    /** Uses a port that no outgoing connection can take while the server restarts. */
    private RemoteServer serveOnALowPort(int node) throws IOException {
        while (true) {
            try {
                int port = ThreadLocalRandom.current().nextInt(10_000, 32_768);
                // The UDP socket claims the port, so that no other test takes it either.
                group.own(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
                return group.own(group.serverOf(node).start("127.0.0.1:" + port));
            } catch (IOException e) {
                if (!(e instanceof BindException || e.getCause() instanceof BindException)) {
                    throw e;
                }
            }
        }
    }
}
