package io.jangada.bench.routes;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.jangada.bench.BenchFolder;
import io.jangada.bench.etcd.Answers;
import io.jangada.bench.etcd.EtcdClient;
import io.jangada.bench.etcd.EtcdCluster;
import io.jangada.bench.etcd.GrpcConnection;
import io.jangada.bench.measure.Load;
import io.jangada.etcd.rpc.SnapshotRequest;
import io.jangada.etcd.rpc.SnapshotResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** Measures the routes in which a process starts: commands, a new member, and the restore of a saved snapshot. */
final class ProcessRoutes {
    private static final int VALUE_BYTES = 4_096;

    private ProcessRoutes() {}

    static void commands(Installation system, RouteRows rows) throws IOException, InterruptedException {
        try (EtcdCluster cluster = system.startCluster()) {
            int port = cluster.clientPort(cluster.client().leaderIndex());
            String endpoint = "--endpoints=127.0.0.1:" + port;
            List<String> status = system.contender().isJangada()
                    ? system.commandLine("status", endpoint)
                    : system.commandLine("endpoint", "status", "--cluster", endpoint);
            addCommand(rows, "put as a process", system.commandLine("put", "color", "magenta", endpoint), "OK");
            addCommand(rows, "get as a process", system.commandLine("get", "color", endpoint), "magenta");
            addCommand(rows, "status as a process", status, ":" + port);
            rows.measure();
        }
    }

    private static void addCommand(RouteRows rows, String row, List<String> command, String expected) {
        rows.times(laps -> {
            laps.start();
            Installation.run(command, expected);
            laps.stop(row);
        });
    }

    static void start(Installation system, RouteRows rows) throws IOException, InterruptedException {
        List<String> server = system.server();
        rows.times(laps -> {
            Path folder = BenchFolder.begin(system.folder());
            laps.start();
            try (EtcdCluster member = EtcdCluster.start(server, 1, folder)) {
                firstPut(member.client());
                laps.stop("start until the first put of a new only member");
            }
            BenchFolder.end(folder);
        });
        rows.measure();
    }

    static void firstPut(EtcdClient client) {
        long revision = new CheckedCalls(client.leader())
                .put(EtcdClient.key(0), Load.SMALL)
                .join();
        Answers.requireEqual("the revision of the first put", revision, 2);
    }

    static void snapshots(Installation system, RouteRows rows) throws IOException, InterruptedException {
        Path file = system.folder().resolve("snapshot.db");
        Path restored = system.folder().resolve("restored");
        List<String> restore = system.commandLine("snapshot", "restore", file.toString(), "--data-dir=" + restored);
        try (EtcdCluster cluster = system.startCluster()) {
            for (int keys : List.of(100, 20_000)) {
                String size = String.format(Locale.ROOT, ", %,d values of 4 KiB", keys);
                cluster.client().createKeys(keys, VALUE_BYTES);
                cluster.client().settle();
                rows.times(laps -> {
                    laps.start();
                    save(cluster.client().leader(), file);
                    laps.stop("snapshot save" + size);
                    Answers.require(Files.size(file) > (long) keys * VALUE_BYTES, "the snapshot is too small");
                });
                rows.times(laps -> {
                    laps.start();
                    // The restore verifies the checksum of the file.
                    Installation.run(restore, restored.toString());
                    laps.stop("snapshot restore as a process" + size);
                    BenchFolder.end(restored);
                });
                rows.measure();
            }
        }
    }

    private static void save(GrpcConnection server, Path file) throws IOException {
        try (FileChannel out = FileChannel.open(file, CREATE, WRITE, TRUNCATE_EXISTING)) {
            SnapshotRequest request = SnapshotRequest.getDefaultInstance();
            server.download("/etcdserverpb.Maintenance/Snapshot", request, response -> append(response, out))
                    .join();
        }
    }

    private static void append(byte[] response, FileChannel out) {
        ByteBuffer part =
                Answers.decode(SnapshotResponse.parser(), response).getBlob().asReadOnlyByteBuffer();
        try {
            while (part.hasRemaining()) {
                out.write(part);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
