package io.jangada.server.command;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.jangada.etcd.rpc.ClusterGrpc;
import io.jangada.etcd.rpc.CompactionRequest;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.MaintenanceGrpc;
import io.jangada.etcd.rpc.MemberListRequest;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.StatusRequest;
import io.jangada.server.JangadaServer;
import io.jangada.server.client.EndpointConnection;
import io.jangada.server.client.ServerEndpoint;
import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine;

/**
 * Runs a server that serves a few requests, takes a snapshot and stops, so that the JVM loads the classes of a server.
 *
 * <p>With the option {@code -XX:ArchiveClassesAtExit}, the JVM stores them in an archive, from which other servers load
 * them in half the time.
 */
public final class TrainingRun {
    private static final String FREE_PORT = "http://127.0.0.1:0";

    /** Only prevents a hang. The first request loads many classes, which is slow in an emulated build of an image. */
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private TrainingRun() {}

    /** Runs the server with its data in the folder {@code args[0]}, which should not exist. */
    public static void main(String[] args) throws IOException {
        ServerMain.prepare();
        CommandLine line = ServerMain.commandLine();
        line.parseArgs(
                "--data-dir",
                Path.of(args[0]).toString(),
                "--snapshot-bytes=1024",
                "--request-timeout=" + TIMEOUT.toMillis(),
                "--listen-client-urls",
                FREE_PORT,
                "--listen-peer-urls",
                FREE_PORT);
        try (JangadaServer server =
                ServerProcess.configure(null, SettingFlags.of(line), Map.of()).start()) {
            String address = "127.0.0.1:" + server.clientPort();
            // A shared channel would send pings, which time out on a slow machine.
            try (EndpointConnection connection =
                    ServerEndpoint.parse(address, TIMEOUT).connect()) {
                sendRequests(connection.channel());
            }
            URI.create("http://" + address + "/version")
                    .toURL()
                    .openConnection(Proxy.NO_PROXY)
                    .getInputStream()
                    .close();
        }
        System.exit(ExitCode.OK);
    }

    private static void sendRequests(Channel channel) {
        KVGrpc.KVBlockingStub client = KVGrpc.newBlockingStub(channel);
        ByteString key = ByteString.copyFromUtf8("key");
        client.put(PutRequest.newBuilder()
                .setKey(key)
                .setValue(ByteString.copyFrom(new byte[4_096]))
                .build());
        client.compact(
                CompactionRequest.newBuilder().setRevision(2).setPhysical(true).build());
        client.range(RangeRequest.newBuilder().setKey(key).build());
        MaintenanceGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance());
        ClusterGrpc.newBlockingStub(channel).memberList(MemberListRequest.getDefaultInstance());
    }
}
