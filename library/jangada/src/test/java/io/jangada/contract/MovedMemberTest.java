package io.jangada.contract;

import static io.jangada.contract.AddressedGroup.await;
import static io.jangada.contract.AddressedGroup.awaitReady;
import static io.jangada.contract.AddressedGroup.machine;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.Jangada;
import io.jangada.RaftHost;
import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.spi.Transport;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.ports.FreePorts;
import io.jangada.transport.TcpTransport;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes with ids that restart over TCP, also at a new address. */
@Timeout(60)
class MovedMemberTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final AddressedGroup group = new AddressedGroup();
    private final List<String> addresses = FreePorts.addresses(4);
    private final String newAddress = addresses.get(3);
    private final Path folder;
    private boolean hosted;

    MovedMemberTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @AfterEach
    void stop() throws Exception {
        group.stopAll();
    }

    private Jangada<Long> builder(int id, String address, String directory) throws IOException {
        Jangada<Long> builder = Jangada.builder(machine()).self(id, address).directory(folder.resolve(directory));
        if (hosted) {
            RaftHost host = RaftHost.builder()
                    .self(NodeId.of(id), address)
                    .directory(folder.resolve(directory))
                    .start();
            group.running.add(host);
            builder = host.group(new GroupId(7), machine());
        }
        return AddressedGroup.withIds(builder, id, addresses.subList(0, 3));
    }

    private List<RaftNode<Long>> start(int count) throws Exception {
        List<RaftNode<Long>> nodes = new ArrayList<>();
        for (int id = 1; id <= count; id++) {
            nodes.add(group.start(builder(id, addresses.get(id - 1), "n" + id)));
        }
        awaitReady(nodes);
        return nodes;
    }

    private static CompletableFuture<MembershipAt> describe(RaftNode<?> node, String address, Duration timeout) {
        return node.changeMembership(
                MembershipChange.of(new MembershipStep.Describe(NodeId.of(3), MemberInfo.at(address))), timeout);
    }

    private static void awaitText(RaftNode<?> node, String part) throws InterruptedException {
        await(node, status -> String.valueOf(status.waitingFor()).contains(part));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMovedNodeAnnouncesItsAddress(boolean onHosts) throws Exception {
        hosted = onHosts;
        start(3);
        group.stopAll();
        start(2);
        RaftNode<Long> moved = group.start(builder(3, newAddress, "n3"));
        awaitText(moved, "a confirmation of its new address");
        assertThat(describe(moved, addresses.get(2), Duration.ofMillis(300))).failsWithin(PATIENCE);
        awaitText(moved, "a confirmation of its new address");

        MembershipAt changed = describe(moved, newAddress, PATIENCE).get();
        assertThat(changed.membership().infoOf(NodeId.of(3)).address()).isEqualTo(newAddress);
        awaitReady(List.of(moved));
    }

    @Test
    void aCopyCannotAnnounceItselfWhileItsOriginalAnswers() throws Exception {
        start(3);
        group.stopAll();
        try (var files = Files.walk(folder.resolve("n3"))) {
            for (Path file : files.toList()) {
                Files.copy(
                        file,
                        folder.resolve("copy").resolve(folder.resolve("n3").relativize(file)));
            }
        }
        RaftNode<Long> original = start(3).get(2);
        RaftNode<Long> copy = group.start(builder(3, newAddress, "copy"));
        assertThat(describe(copy, newAddress, Duration.ofMillis(500))).failsWithin(PATIENCE);
        awaitText(copy, "is a copy");
        original.readBarrier().get();
        assertThat(original.status()
                        .raft()
                        .currentMembership()
                        .infoOf(NodeId.of(3))
                        .address())
                .isEqualTo(addresses.get(2));
    }

    @Test
    @Tag("slow")
    void aGroupRestartsOverATransportThatNeverEndsAQuestion() throws Exception {
        start(3);
        group.stopAll();
        List<RaftNode<Long>> nodes = new ArrayList<>();
        for (int id = 1; id <= 2; id++) {
            nodes.add(group.start(builder(id, addresses.get(id - 1), "n" + id)
                    .transport(config -> withoutAnswers(TcpTransport.start(config, null)))));
        }
        awaitReady(nodes);
    }

    private static Transport withoutAnswers(Transport real) {
        return (Transport) Proxy.newProxyInstance(
                Transport.class.getClassLoader(),
                new Class<?>[] {Transport.class},
                (proxy, method, arguments) ->
                        method.getName().equals("ask") ? new CompletableFuture<>() : method.invoke(real, arguments));
    }
}
