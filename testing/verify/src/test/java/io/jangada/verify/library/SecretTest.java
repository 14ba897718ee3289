package io.jangada.verify.library;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.Jangada;
import io.jangada.LocalNetwork;
import io.jangada.RaftHost;
import io.jangada.admin.AdminException;
import io.jangada.admin.AdminServer;
import io.jangada.admin.GroupAdmin;
import io.jangada.api.GroupId;
import io.jangada.api.ProtectedBuilder;
import io.jangada.api.Protection;
import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.api.StateMachine;
import io.jangada.coordination.Coordination;
import io.jangada.core.model.NodeId;
import io.jangada.ports.FreePorts;
import io.jangada.ports.TestCertificate;
import io.jangada.remote.RemoteClient;
import io.jangada.remote.RemoteServer;
import io.jangada.remote.RemoteTls;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import io.jangada.transport.PeerTls;
import io.jangada.transport.Secrets;
import io.jangada.transport.TcpTransport;
import io.jangada.transport.TransportStats;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/library/security.md on the ports for peers, clients and administrators. */
@Timeout(300)
final class SecretTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final Path folder;
    private final Path secret;
    private final List<String> peers = FreePorts.addresses(3);
    private final List<String> servers = FreePorts.addresses(3);
    private final List<String> admins = FreePorts.addresses(3);
    private final Map<Integer, Member> members = new HashMap<>();
    private final Deque<AutoCloseable> parts = new ArrayDeque<>();
    private long commands;

    private record Member(RaftNode<?> node, RemoteServer server, AdminServer admin) {
        void close() throws IOException {
            admin.close();
            server.close();
            node.close();
        }
    }

    SecretTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.secret = folder.resolve("members.secret");
        Secrets.create(secret);
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable part : parts) {
            part.close();
        }
        for (Member member : members.values()) {
            member.close();
        }
    }

    private <T extends AutoCloseable> T own(T part) {
        parts.push(part);
        return part;
    }

    private Jangada<SessionReply<String>> builder(int member, String address) {
        AtomicLong count = new AtomicLong();
        StateMachine<String> counter = (index, term, command) -> "" + count.incrementAndGet();
        return Jangada.builder(new SessionStateMachine<>(counter, ResultCodec.TEXT))
                .self(member + 1, address)
                .directory(folder.resolve("n" + member));
    }

    /** Only the node gets the settings. Its two servers must take them from it. */
    private RaftNode<?> start(int member, int size, Consumer<ProtectedBuilder<?>> settings) throws IOException {
        if (members.containsKey(member)) {
            members.remove(member).close();
        }
        Jangada<SessionReply<String>> builder = builder(member, peers.get(member));
        for (int other = 0; other < size; other++) {
            if (other != member) {
                builder.peer(other + 1, peers.get(other));
            }
        }
        settings.accept(builder);
        RaftNode<SessionReply<String>> node = builder.start();
        RemoteServer server = RemoteServer.builder(node, ResultCodec.TEXT)
                .queries(query -> query)
                .start(servers.get(member));
        members.put(member, new Member(node, server, AdminServer.forNode(node).start(admins.get(member))));
        return node;
    }

    private RemoteClient.Builder<String> client() {
        return RemoteClient.builder(servers, ResultCodec.TEXT).options(SessionOptions.DEFAULT.withDeadline(MINUTE));
    }

    private void write(RemoteClient<String> client) {
        assertThat(client.propose(new byte[1]).join()).isEqualTo("" + ++commands);
    }

    private void restartAll(Consumer<ProtectedBuilder<?>> settings, RemoteClient<String> client) throws IOException {
        for (int member = 0; member < 3; member++) {
            RaftNode<?> node = start(member, 3, settings);
            write(client);
            Waiting.until("a ready member", MINUTE, () -> node.status().ready(), () -> "" + node.status());
        }
    }

    private static boolean succeeds(Callable<?> call) {
        try {
            call.call();
            return true;
        } catch (Exception e) {
            return false;
        }
    }

    private void awaitAdmins(Path file, boolean accepted) {
        for (String endpoint : admins) {
            GroupAdmin admin = GroupAdmin.of(List.of(endpoint)).withSecret(file);
            Waiting.until(
                    "the changed file", MINUTE, () -> succeeds(() -> admin.hosts(e -> {})) == accepted, () -> endpoint);
        }
    }

    @Test
    void aPlainGroupGetsASecretAndThenANewOneWhileItServes() throws IOException {
        for (int member = 0; member < 3; member++) {
            start(member, 3, ProtectedBuilder::insecure);
        }
        Path old = folder.resolve("old-client.secret");
        Secrets.deriveForClients(secret, old);
        RemoteClient<String> plain = own(client().insecure().start());
        write(own(client().secret(old).acceptPlainText().start()));
        restartAll(
                builder -> {
                    builder.secret(secret);
                    builder.acceptPlainText();
                },
                plain);
        assertThat(GroupAdmin.of(admins).insecure().hosts(e -> {})).hasSize(3);
        RemoteClient<String> first = own(client().secret(old).start());
        restartAll(builder -> builder.secret(secret), first);
        assertThatThrownBy(() -> client().insecure().connect()).hasMessageContaining("secret");

        Path previous = Files.copy(secret, folder.resolve("previous.secret"));
        Path next = folder.resolve("next.secret");
        Secrets.create(next);
        Files.write(secret, Files.readAllBytes(next), APPEND);
        awaitAdmins(next, true);
        write(first);
        Secrets.deriveForClients(next, folder.resolve("new-client.secret"));
        RemoteClient<String> second =
                own(client().secret(folder.resolve("new-client.secret")).start());
        write(second);
        Files.write(secret, Files.readAllBytes(next));
        awaitAdmins(previous, false);
        write(second);
        Callable<?> read = () ->
                first.read(ReadLevel.LOCAL, new byte[1], Duration.ofSeconds(1)).join();
        Waiting.until("the end of the open connections", MINUTE, () -> !succeeds(read), () -> "");
        assertThatThrownBy(() -> client().secret(old).connect()).hasMessageContaining("does not prove a secret");
        write(second);
    }

    @Test
    void onLoopbackOnlyTheSecretOfTheUserOpensThePorts() throws IOException {
        start(0, 1, builder -> {});
        write(own(client().connect()));
        GroupAdmin admin = GroupAdmin.of(admins.subList(0, 1));
        assertThat(admin.members(GroupId.FIRST).membership().voters()).hasSize(1);

        assertThatThrownBy(() -> client().insecure().connect()).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> client().secret(secret).connect()).isInstanceOf(IOException.class);
        Path file = folder.resolve("backup");
        assertThatThrownBy(() -> admin.insecure().download(GroupId.FIRST, file))
                .hasMessageContaining("requires its secret");
        assertThatThrownBy(() -> admin.withSecret(secret).download(GroupId.FIRST, file))
                .isInstanceOf(AdminException.class);
        assertThat(file).doesNotExist();
    }

    @Test
    void aPeerWithoutTheSecretIsNeverHeard() throws IOException {
        start(0, 2, builder -> {});
        assertNoConnectionWith(ProtectedBuilder::insecure);
        assertNoConnectionWith(builder -> builder.secret(secret));
        start(1, 2, builder -> {}).barrier(MINUTE).join();
    }

    /** Runs the second member with these settings until each member has dialed the other. Both attempts must fail. */
    private void assertNoConnectionWith(Consumer<ProtectedBuilder<?>> settings) throws IOException {
        List<TcpTransport> transports = new ArrayList<>();
        Jangada<SessionReply<String>> builder = builder(1, peers.get(1))
                .peer(1, peers.get(0))
                .transport(config -> {
                    transports.add(TcpTransport.start(config));
                    return transports.getLast();
                });
        settings.accept(builder);
        try (RaftNode<?> _ = builder.start()) {
            Supplier<TransportStats> stats = transports.getLast()::stats;
            Waiting.until(
                    "a failed connection in each direction",
                    MINUTE,
                    () -> stats.get().connectFailures() > 0 && stats.get().connectionsRefused() > 0,
                    () -> "" + stats.get());
            assertThat(stats.get().connectionsOpened()).isZero();
            assertThat(stats.get().connectionsAccepted()).isZero();
        }
    }

    private record Certificates(Path own, Path key, Path authority) {}

    private Certificates certificates() throws IOException {
        TestCertificate signer = TestCertificate.authority("ca");
        TestCertificate own = signer.issue("n");
        return new Certificates(
                Files.writeString(folder.resolve("n.crt"), own.certificatePem()),
                Files.writeString(folder.resolve("n.key"), own.keyPem()),
                Files.writeString(folder.resolve("ca.crt"), signer.certificatePem()));
    }

    @Test
    void acceptPlainTextKeepsAPeerPortWithCertificatesClosed() throws IOException {
        Certificates files = certificates();
        RaftNode<?> node = own(builder(0, peers.get(0))
                .peer(2, peers.get(1))
                .tls(PeerTls.ofFiles(files.own(), files.key(), files.authority()))
                .acceptPlainText()
                .start());
        own(AdminServer.forNode(node).start(admins.get(0)));
        assertThat(GroupAdmin.of(admins.subList(0, 1)).insecure().hosts(e -> {}))
                .hasSize(1);

        assertNoConnectionWith(ProtectedBuilder::insecure);
    }

    @Test
    void acceptPlainTextKeepsAClientPortWithCertificatesClosed() throws IOException {
        Certificates files = certificates();
        own(Coordination.builder()
                .self(1, peers.get(0))
                .directory(folder.resolve("locks"))
                .serveClients(servers.get(0))
                .clientTls(RemoteTls.mutual(files.own(), files.key(), files.authority()))
                .acceptPlainText()
                .start());
        assertThatThrownBy(() -> own(client().group("coordination").insecure().connect()))
                .isInstanceOf(IOException.class);
    }

    @Test
    void derivedSecretsKeepTheirRoles() throws IOException {
        Path ofClients = folder.resolve("client.secret");
        Path ofAdmins = folder.resolve("admin.secret");
        Secrets.deriveForClients(secret, ofClients);
        Secrets.deriveForAdministrators(secret, ofAdmins);
        start(0, 1, builder -> builder.secret(secret));
        GroupAdmin admin = GroupAdmin.of(admins.subList(0, 1));

        write(own(client().secret(ofClients).connect()));
        assertThat(admin.withSecret(ofAdmins).hosts(e -> {})).hasSize(1);
        assertThatThrownBy(() -> admin.withSecret(ofClients).hosts(e -> {}))
                .hasMessageContaining("only for the client");
        assertThatThrownBy(() -> start(1, 2, builder -> builder.secret(ofClients)))
                .hasMessageContaining("only for the client");
    }

    /** No socket is opened: each start fails before that. */
    @Test
    void otherAddressesNeedASetting() throws IOException {
        RaftNode<SessionReply<String>> node = own(builder(2, peers.get(2)).start());
        String all = "0.0.0.0:0";
        List<Callable<?>> starts = List.of(
                builder(0, peers.get(0)).listen(all)::start,
                builder(0, peers.get(0)).alsoListen(all)::start,
                builder(0, peers.get(0)).listen(all).acceptPlainText()::start,
                builder(0, peers.get(0)).listen(all).transport(TcpTransport::start)::start,
                RaftHost.builder().self(NodeId.of(1), peers.get(0)).listen(all).inMemory()::start,
                () -> RemoteServer.builder(node, ResultCodec.TEXT).start(all),
                () -> RemoteServer.forHost().start(all),
                () -> AdminServer.forNode(node).start(all),
                RemoteClient.builder(List.of("0.0.0.0:" + FreePorts.next()), ResultCodec.TEXT)::start,
                Coordination.builder().alone().serveClients(all)::start);
        assertThat(starts)
                .allSatisfy(start -> assertThatThrownBy(start::call)
                        .hasMessageContainingAll(".secret(Path.of(", ".acceptPlainText()", "insecure()"));
        GroupAdmin admin = GroupAdmin.of(List.of("0.0.0.0:" + FreePorts.next()));
        assertThatThrownBy(() -> admin.hosts(e -> {})).hasMessageContainingAll("secret admin", "--secret");
    }

    @Test
    void settingsThatReplaceEachOtherFail() {
        List<Callable<?>> starts = List.of(
                builder(0, peers.get(0)).secret(secret).insecure()::start,
                builder(0, peers.get(0)).insecure().acceptPlainText()::start,
                builder(0, peers.get(0)).secret(secret).network(new LocalNetwork())::start,
                builder(0, peers.get(0))
                        .secret(secret)
                        .transport(config -> TcpTransport.start(config.withProtection(Protection.NONE)))::start,
                client().secret(secret).insecure()::start,
                Coordination.builder().alone().secret(secret)::start);
        assertThat(starts)
                .allSatisfy(start -> assertThatThrownBy(start::call)
                        .isInstanceOf(IllegalStateException.class)
                        .hasMessageFindingMatch("[Rr]emove"));
    }

    @Test
    void aCoordinationUsesItsSecretForItsClients() throws IOException {
        Path ofClients = folder.resolve("client.secret");
        Secrets.deriveForClients(secret, ofClients);
        own(Coordination.builder()
                .self(1, peers.get(0))
                .directory(folder.resolve("locks"))
                .serveClients(servers.get(0))
                .newGroupWait(Duration.ZERO)
                .secret(secret)
                .start());
        Coordination client = own(Coordination.builder()
                .connectTo(servers.subList(0, 1))
                .secret(ofClients)
                .start());
        Waiting.until("a connection", MINUTE, () -> client.status().connected(), () -> "" + client.status());
        assertThatThrownBy(client().group("coordination")::connect).hasMessageContaining("does not prove a secret");
    }
}
