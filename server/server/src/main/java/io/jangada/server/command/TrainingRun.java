package io.jangada.server.command;

import io.grpc.StatusRuntimeException;
import io.jangada.kv.engine.InstalledLibrary;
import io.jangada.server.JangadaServer;
import io.jangada.server.client.EndpointConnection;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.client.ServerTrust;
import io.jangada.transport.tls.TlsFiles;
import io.jangada.transport.x509.CertificateProfile;
import io.jangada.transport.x509.CertificateProfile.Use;
import io.jangada.transport.x509.KeyedCertificate;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/**
 * Runs a cluster of three members with TLS in this JVM, so that the JVM loads the classes of a server. Each member
 * serves {@link TrainingCalls}, the leadership moves, and the leader restarts.
 *
 * <p>With the option {@code -XX:AOTCacheOutput}, the JVM stores the classes in an archive, from which other servers
 * load them in half the time. The run also creates the {@link InstalledLibrary}.
 */
public final class TrainingRun {
    private static final String HOST = "127.0.0.1";

    /** Only prevents a hang. The first request loads many classes, which is slow in an emulated build of an image. */
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** Such a slow machine can also cause elections, which fail calls. */
    private static final int ATTEMPTS = 20;

    private final Path folder;
    private final Path authority;
    private final Path certificate;
    private final Path key;
    private final List<Member> members = List.of(new Member("a"), new Member("b"), new Member("c"));

    private TrainingRun(Path folder) throws IOException {
        this.folder = Files.createDirectories(folder);
        Duration validity = Duration.ofDays(365);
        KeyedCertificate issuer = KeyedCertificate.selfSigned(CertificateProfile.authority("training", validity));
        KeyedCertificate own =
                issuer.issue(CertificateProfile.tls("member", List.of(HOST), Set.of(Use.SERVER, Use.CLIENT), validity));
        authority = Files.writeString(folder.resolve("ca.crt"), issuer.certificatePem());
        certificate = Files.writeString(folder.resolve("member.crt"), own.certificatePem());
        key = Files.writeString(folder.resolve("member.key"), own.keyPem());
    }

    /** Runs the cluster with its data in the folder {@code args[0]}, which should not exist. */
    public static void main(String[] args) {
        ServerMain.prepare();
        try {
            InstalledLibrary.create();
            new TrainingRun(Path.of(args[0])).run();
        } catch (IOException | RuntimeException e) {
            // The threads of the members would keep the JVM running.
            LoggerFactory.getLogger(TrainingRun.class).error("The training run has failed", e);
            System.exit(ExitCode.NODE_FAILED);
        }
        System.exit(ExitCode.OK);
    }

    private void run() throws IOException {
        List<JangadaServer> servers = new ArrayList<>();
        for (Member member : members) {
            servers.add(member.start(false));
        }
        ServerTrust trust = ServerTrust.of(authority, new TlsFiles(certificate, key, null, null));
        Member first = members.get(0);
        call(ServerEndpoint.parse(first.secureUrl, trust, TIMEOUT), "b");
        call(ServerEndpoint.parse(members.get(1).plainUrl, TIMEOUT), "c");
        call(ServerEndpoint.parse(members.get(2).plainUrl, TIMEOUT), "a");
        // The first member leads now, so it transfers the leadership before it stops.
        servers.remove(0).close();
        servers.add(first.start(true));
        call(ServerEndpoint.parse(first.plainUrl, TIMEOUT), "a");
        for (String path : List.of("/version", "/readyz")) {
            probe(first.plainUrl + path);
        }
        // A server process does this every few seconds.
        HeapRelease.countCollections();
        servers.forEach(JangadaServer::close);
    }

    private static void probe(String url) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
        connection.getResponseCode();
        connection.disconnect();
    }

    private static void call(ServerEndpoint endpoint, String successor) {
        for (int attempt = 1; ; attempt++) {
            // A shared channel would send pings, which time out on a slow machine.
            try (EndpointConnection connection = endpoint.connect()) {
                new TrainingCalls(connection.channel()).send(successor);
                return;
            } catch (StatusRuntimeException e) {
                if (attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private final class Member {
        final String name;

        /** These sockets keep other programs from using the ports until the member starts. */
        private final List<Socket> reserved = new ArrayList<>();

        final String peerUrl = "https://" + reservePort();
        final String secureUrl = "https://" + reservePort();
        final String plainUrl = "http://" + reservePort();

        Member(String name) throws IOException {
            this.name = name;
        }

        private String reservePort() throws IOException {
            Socket socket = new Socket(Proxy.NO_PROXY);
            reserved.add(socket);
            socket.bind(new InetSocketAddress(InetAddress.getAllByName(HOST)[0], 0));
            return HOST + ":" + socket.getLocalPort();
        }

        JangadaServer start(boolean likeEtcd) throws IOException {
            String cluster =
                    members.stream().map(each -> each.name + "=" + each.peerUrl).collect(Collectors.joining(","));
            CommandLine line = likeEtcd ? EtcdMain.commandLine(Map.of()) : ServerMain.commandLine();
            line.parseArgs(
                    "--name=" + name,
                    "--data-dir=" + folder.resolve(name),
                    "--initial-cluster=" + cluster,
                    "--listen-peer-urls=" + peerUrl,
                    "--initial-advertise-peer-urls=" + peerUrl,
                    "--listen-client-urls=" + secureUrl + "," + plainUrl,
                    "--advertise-client-urls=" + secureUrl,
                    "--cert-file=" + certificate,
                    "--key-file=" + key,
                    "--trusted-ca-file=" + authority,
                    "--client-cert-auth=true",
                    "--peer-cert-file=" + certificate,
                    "--peer-key-file=" + key,
                    "--peer-trusted-ca-file=" + authority,
                    "--snapshot-count=" + (20 + TrainingCalls.UPDATES),
                    "--request-timeout=" + TIMEOUT.toMillis());
            ServerProcess process = likeEtcd
                    ? line.<EtcdCommand>getCommand().configure()
                    : ServerProcess.configure(null, SettingFlags.of(line), Map.of());
            for (Socket socket : reserved) {
                socket.close();
            }
            return process.start();
        }
    }
}
