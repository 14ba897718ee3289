package io.jangada.verify.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.client.ServerTrust;
import io.jangada.transport.tls.TlsFiles;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.LocalCommand;
import io.jangada.verify.process.MemberChannels;
import io.jangada.verify.process.RealCluster;
import io.jangada.verify.process.ServerNode;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Changes all certificates of a cluster while clients use it, with the steps in {@code docs/server/security.md}: only
 * files are replaced. Members and clients have separate copies of the files, as on separate machines.
 */
@Tag("process")
final class CertificateChangeTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final List<String> MEMBERS = List.of("n1", "n2", "n3");
    private static final String CLIENT = "app";

    private final Path folder;

    CertificateChangeTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    @Timeout(value = 300, unit = TimeUnit.SECONDS)
    void noOperationFailsWhileCertificatesAndTheAuthorityChange() throws Exception {
        changeAll(2, false);
    }

    @Test
    @Tag("long")
    @Timeout(value = 240, unit = TimeUnit.SECONDS)
    void membersConnectAgainAfterEachStepAndManyClientsContinue() throws Exception {
        changeAll(12, true);
    }

    /**
     * Renews all certificates and then replaces the authority.
     *
     * @param connectOften whether the members connect again after each step, and not only with the new certificates
     */
    private void changeAll(int clientPairs, boolean connectOften) throws Exception {
        createAuthority("old");
        createCertificates("old");
        installTrust("old");
        installCertificates("old");
        try (RealCluster cluster = RealCluster.startWithTls(MEMBERS.size(), folder, this::flags);
                MemberChannels channels = new MemberChannels(cluster.endpoints());
                SecureClients clients =
                        SecureClients.start(clientPairs, cluster.secureEndpoints(), clientCertificates())) {
            awaitLines(cluster, "connected to ", MEMBERS.size() - 1);
            long term = channels.status(0, LIMIT).getRaftTerm();
            List<Integer> logLengths =
                    cluster.nodes().stream().map(node -> node.log().length()).toList();
            Step renewal = () -> {
                createCertificates("old");
                installCertificates("old");
            };
            Step trustBoth = () -> {
                createAuthority("new");
                installTrust("old", "new");
            };
            Step newCertificates = () -> {
                createCertificates("new");
                installCertificates("new");
            };
            Step trustNew = () -> installTrust("new");

            long begin = System.nanoTime();
            int done = 0;
            for (Step step : List.of(renewal, trustBoth, newCertificates, trustNew)) {
                step.run();
                done++;
                awaitChange(cluster, clients, done);
                if (connectOften || step == newCertificates) {
                    // The last step closes the connections that still use the old authority.
                    clients.restart();
                    // A reset can lose a message of a put, which has nothing to do with certificates.
                    clients.pause(() -> connectMembersAgain(cluster));
                    awaitOperations(cluster, clients);
                }
            }

            clients.stop();
            System.out.printf(
                    "all certificates changed in %d ms: %d puts and reads with kept connections, as many with new%n",
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin), clients.done());
            assertThat(clients.problems()).as(cluster.logs()).isEmpty();
            if (channels.status(0, LIMIT).getRaftTerm() == term) {
                assertThat(clients.lostLeaders()).as(cluster.logs()).isZero();
            }
            for (int member = 0; member < MEMBERS.size(); member++) {
                ServerNode node = cluster.nodes().get(member);
                assertThat(node.isRunning()).as(node.log()).isTrue();
                assertThat(node.log().substring(logLengths.get(member)).lines())
                        .noneMatch(line -> line.matches(".*(rejected|refused|cannot connect| ERROR ).*"));
            }
        }
    }

    /** A step of the instructions, which only replaces files. */
    private interface Step {
        void run() throws IOException;
    }

    /** Creates the folder of an authority, on the machine of the operator. */
    private void createAuthority(String authority) {
        certs("init", "--dir", folder.resolve(authority).toString());
    }

    private void createCertificates(String authority) {
        String source = folder.resolve(authority).toString();
        for (String member : MEMBERS) {
            certs("add", member, "--host", member + ".peer," + RealCluster.SECURE_HOST, "--dir", source);
        }
        certs("add", CLIENT, "--client", "--dir", source);
    }

    private static void certs(String... words) {
        ChildProcess.Finished finished = LocalCommand.run(
                Stream.concat(Stream.of("certs"), Stream.of(words)).toArray(String[]::new));
        assertThat(finished.exitCode()).as(finished.output()).isZero();
    }

    /** Replaces the trusted authorities on the machines of all members and of the clients. */
    private void installTrust(String... authorities) throws IOException {
        StringBuilder all = new StringBuilder();
        for (String authority : authorities) {
            all.append(Files.readString(folder.resolve(authority).resolve("ca.crt")));
        }
        for (String machine : machines()) {
            Files.writeString(file(machine, "ca.crt"), all);
        }
    }

    /** Replaces the certificates and keys on the machines of all members and of the clients. */
    private void installCertificates(String authority) throws IOException {
        Path source = folder.resolve(authority);
        for (String machine : machines()) {
            Files.write(file(machine, "own.crt"), Files.readAllBytes(source.resolve(machine + ".crt")));
            Files.write(file(machine, "own.key"), Files.readAllBytes(source.resolve(machine + ".key")));
        }
    }

    private static List<String> machines() {
        return Stream.concat(MEMBERS.stream(), Stream.of(CLIENT)).toList();
    }

    private Path file(String machine, String name) throws IOException {
        return Files.createDirectories(folder.resolve("machine-" + machine)).resolve(name);
    }

    private List<String> flags(String member) {
        String files = folder.resolve("machine-" + member).toString();
        return Stream.of("", "peer-")
                .flatMap(use -> Stream.of(
                        "--" + use + "cert-file",
                        files + "/own.crt",
                        "--" + use + "key-file",
                        files + "/own.key",
                        "--" + use + "trusted-ca-file",
                        files + "/ca.crt"))
                .toList();
    }

    private ServerTrust clientCertificates() throws IOException {
        return ServerTrust.of(
                file(CLIENT, "ca.crt"), new TlsFiles(file(CLIENT, "own.crt"), file(CLIENT, "own.key"), null, null));
    }

    /**
     * Lets the clients use the replaced files, and waits until all members have read theirs and clients have worked
     * after that.
     */
    private void awaitChange(RealCluster cluster, SecureClients clients, int changes) throws IOException {
        clients.use(clientCertificates());
        awaitLines(cluster, "read the changed TLS files for clients", changes);
        awaitLines(cluster, "read the changed TLS files for connections between nodes", changes);
        awaitOperations(cluster, clients);
    }

    private static void awaitOperations(RealCluster cluster, SecureClients clients) {
        long enough = clients.done() + 3;
        Waiting.until("more operations", LIMIT, () -> clients.done() >= enough, cluster::logs);
    }

    private static void awaitLines(RealCluster cluster, String text, int count) {
        for (ServerNode node : cluster.nodes()) {
            Waiting.until(
                    node.name() + " logs '" + text + "' " + count + " times",
                    LIMIT,
                    () -> countLines(node, text) >= count,
                    cluster::logs);
        }
    }

    private static long countLines(ServerNode node, String text) {
        return node.log().lines().filter(line -> line.contains(text)).count();
    }

    /** Ends the connections between the members, one after the other, so that new ones use the new certificates. */
    private static void connectMembersAgain(RealCluster cluster) {
        for (int from = 0; from < MEMBERS.size(); from++) {
            for (int to = 0; to < MEMBERS.size(); to++) {
                if (from != to) {
                    ServerNode node = cluster.nodes().get(from);
                    long before = countLines(node, "connected to ");
                    cluster.resetConnections(from, to);
                    Waiting.until(
                            node.name() + " has connected again",
                            LIMIT,
                            () -> countLines(node, "connected to ") > before,
                            cluster::logs);
                }
            }
        }
    }
}
