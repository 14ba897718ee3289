package io.jangada.bench.routes;

import com.google.protobuf.ByteString;
import io.jangada.bench.etcd.EtcdClient;
import io.jangada.bench.etcd.EtcdCluster;
import io.jangada.bench.etcd.GrpcConnection;
import io.jangada.bench.measure.Load;
import io.jangada.cli.load.ClosedLoop;
import io.jangada.cli.load.Latencies;
import io.jangada.etcd.rpc.Compare;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.TxnRequest;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/** Measures a cluster with mTLS for clients and between its members. */
final class TlsRoutes {
    private static final int CONNECTING_CLIENTS = 4;

    private TlsRoutes() {}

    static void run(Installation system, RouteRows rows) throws IOException, InterruptedException {
        Path certs = system.folder().resolve("certs");
        try (EtcdCluster cluster = EtcdCluster.startWithTls(serverWithCertificates(system, certs), system.folder())) {
            EtcdClient client = cluster.client();
            client.createKeys(RequestRoutes.KEYS, Load.SMALL);
            int plainPort = cluster.clientPort(client.leaderIndex());
            int port = cluster.tlsPort(client.leaderIndex());
            // A session ticket is valid once, so each client needs its own cache.
            List<SslContext> contexts = new ArrayList<>();
            for (int i = 0; i < CONNECTING_CLIENTS; i++) {
                contexts.add(clientContext(certs));
            }
            // Java looks for a session to resume only if it knows the host and the port.
            IntFunction<GrpcConnection> full =
                    i -> client.connect(port, contexts.get(i).newHandler(ByteBufAllocator.DEFAULT), null);
            IntFunction<GrpcConnection> resuming = i ->
                    client.connect(port, contexts.get(i).newHandler(ByteBufAllocator.DEFAULT, "127.0.0.1", port), null);
            addConnections(rows, cluster, "with mTLS, full handshake", full);
            addConnections(rows, cluster, "with mTLS, client offers to resume", resuming);
            addConnections(rows, cluster, "without TLS", _ -> client.connect(plainPort, null, null));

            CheckedCalls calls = new CheckedCalls(full.apply(0));
            RequestRoutes.addGets(rows, "gets with TLS", calls);
            RequestRoutes.addLargeGet(rows, "get of 1 MiB with TLS", calls);
            long[] revisions = new long[RequestRoutes.CLIENTS];
            rows.rate("updates with TLS", revisions.length, (i, _) -> {
                client.countWrite(Load.SMALL);
                return calls.txn(update(EtcdClient.key(RequestRoutes.KEYS + i), revisions[i]))
                        .thenAccept(revision -> revisions[i] = revision);
            });
            rows.measure();
        }
    }

    /** The handshake costs the client about as much as the server, so the CPU time of the servers is a row too. */
    private static void addConnections(
            RouteRows rows, EtcdCluster cluster, String kind, IntFunction<GrpcConnection> connect) {
        ClosedLoop.Target getOnce = (client, _) -> {
            GrpcConnection connection = connect.apply(client);
            return new CheckedCalls(connection)
                    .get(EtcdClient.key(0), Load.SMALL)
                    .thenRun(connection::disconnect);
        };
        rows.add((time, out) -> {
            Duration before = cluster.processes().cpuTime();
            Latencies.Summary result =
                    ClosedLoop.timed(getOnce, CONNECTING_CLIENTS, time).await();
            double micros = cluster.processes().cpuTime().minus(before).toNanos() / 1e3;
            String row = "new connection and one get, " + kind;
            out.higher(row, "per second", result.perSecond());
            out.lower(row, "CPU µs of the servers", micros / result.nanos().getTotalCount());
        });
    }

    private static TxnRequest.Builder update(ByteString key, long revision) {
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(key)
                        .setTarget(Compare.CompareTarget.MOD)
                        .setModRevision(revision))
                .addSuccess(RequestOp.newBuilder().setRequestPut(CheckedCalls.putOf(key, Load.SMALL)));
    }

    private static List<String> serverWithCertificates(Installation system, Path certs)
            throws IOException, InterruptedException {
        String dir = "--dir=" + certs;
        Installation.run(system.jangada("certs", "init", dir), "ca.crt");
        Installation.run(system.jangada("certs", "add", "node", "--host=127.0.0.1", "--shared", dir), "node.crt");
        Installation.run(system.jangada("certs", "add", "user", "--client", dir), "user.crt");
        List<String> command = system.server();
        for (String prefix : List.of("--", "--peer-")) {
            command = Installation.concat(
                    command,
                    prefix + "cert-file=" + certs.resolve("node.crt"),
                    prefix + "key-file=" + certs.resolve("node.key"),
                    prefix + "trusted-ca-file=" + certs.resolve("ca.crt"),
                    prefix + "client-cert-auth");
        }
        return command;
    }

    private static SslContext clientContext(Path certs) throws IOException {
        return SslContextBuilder.forClient()
                .keyManager(
                        certs.resolve("user.crt").toFile(),
                        certs.resolve("user.key").toFile())
                .trustManager(certs.resolve("ca.crt").toFile())
                // A client that does not resume has no host name to compare. It still verifies the signature of the CA.
                .endpointIdentificationAlgorithm(null)
                .applicationProtocolConfig(new ApplicationProtocolConfig(
                        ApplicationProtocolConfig.Protocol.ALPN,
                        ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                        ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                        "h2"))
                .build();
    }
}
