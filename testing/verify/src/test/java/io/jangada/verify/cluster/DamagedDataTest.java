package io.jangada.verify.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.verify.process.MemberChannels;
import io.jangada.verify.process.RealCluster;
import io.jangada.verify.process.ServerNode;
import io.jangada.verify.process.TreeRemoval;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Damages the key-value store and the snapshots of a stopped member whose log has been compacted. The member must
 * recover without help from an operator if there is another copy of the data.
 */
@Tag("process")
final class DamagedDataTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int BATCH = 120;
    private static final List<String> SMALL_LOG = List.of("--snapshot-count", "50", "--snapshot-catchup-entries", "5");

    private final Path folder;
    private final Random random = new Random(3);

    DamagedDataTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    @Timeout(value = 240, unit = TimeUnit.SECONDS)
    void aMemberOfAClusterRecoversFromItsStoreItsSnapshotOrTheLeader() throws IOException {
        try (RealCluster cluster = RealCluster.start(3, 0, folder, SMALL_LOG);
                MemberChannels channels = new MemberChannels(cluster.endpoints())) {
            Operator operator = new Operator(cluster, channels);
            int leader = cluster.awaitLeader(channels, LIMIT);
            int victim = (leader + 1) % 3;
            ServerNode node = cluster.nodes().get(victim);
            awaitSnapshotsOfFiles(cluster, operator, leader);
            put(operator, leader, 0);

            // The snapshot has its own copy of the manifest, so it is intact.
            node.kill9();
            damage(newest(cluster.storeOf(victim), "MANIFEST"));
            put(operator, leader, 1);
            node.start();
            awaitKeys(cluster, channels, victim, 2 * BATCH);
            node.awaitLog(0, "damaged-db-00000001");
            node.awaitLog(0, "its own snapshot and log");

            // A start does not read whole tables, and the compacted log lacks some of their data.
            Waiting.until("a table file in the store", LIMIT, () -> hasTable(cluster.storeOf(victim)), cluster::logs);
            node.kill9();
            damageTablesAndSnapshots(victim, cluster.storeOf(victim));
            node.start();
            awaitKeys(cluster, channels, victim, 2 * BATCH);
            node.awaitLog(0, "a snapshot of the leader");
            assertThat(asideIn(cluster.storeOf(victim))).hasSize(2);

            node.kill9();
            damageSnapshots(victim);
            put(operator, leader, 2);
            int before = node.log().length();
            node.start();
            awaitKeys(cluster, channels, victim, 3 * BATCH);
            node.awaitLog(before, "was taken from what the state machine has kept");

            // Nothing is left on this member.
            node.kill9();
            damageSnapshots(victim);
            TreeRemoval.remove(cluster.storeOf(victim));
            put(operator, leader, 3);
            before = node.log().length();
            node.start();
            awaitKeys(cluster, channels, victim, 4 * BATCH);
            node.awaitLog(before, "has to be sent a snapshot by a leader");
            node.awaitLog(before, "snapshot of index \\d+ received: \\d+ files");

            node.kill9();
            node.start();
            awaitKeys(cluster, channels, victim, 4 * BATCH);
            operator.awaitVoter(victim);
        }
    }

    @Test
    @Timeout(value = 300, unit = TimeUnit.SECONDS)
    void theOnlyCopyIsKeptAndTheServerReportsWhatToDo() throws IOException {
        try (RealCluster cluster = RealCluster.start(1, 0, folder, SMALL_LOG);
                MemberChannels channels = new MemberChannels(cluster.endpoints())) {
            Operator operator = new Operator(cluster, channels);
            awaitSnapshotsOfFiles(cluster, operator, 0);
            put(operator, 0, 0);
            ServerNode node = cluster.nodes().get(0);
            Waiting.until("a table file in the store", LIMIT, () -> hasTable(cluster.storeOf(0)), cluster::logs);
            node.kill9();
            List<Path> tables = files(cluster.storeOf(0), ".sst");
            for (Path table : tables) {
                damage(table);
            }
            for (int start = 0; start < 2; start++) {
                int before = node.log().length();
                node.start();
                assertThat(node.awaitEnd(LIMIT)).as(cluster.logs()).isEqualTo(5);
                assertThat(node.log().substring(before))
                        .contains("is damaged", "snapshot restore", "Nothing was changed");
            }
            assertThat(files(cluster.storeOf(0), ".sst")).containsAll(tables);
            // Repairs the tables: the same bits are flipped again.
            for (Path table : tables) {
                damage(table);
            }
            node.start();
            awaitKeys(cluster, channels, 0, BATCH);
        }
    }

    private static void awaitSnapshotsOfFiles(RealCluster cluster, Operator operator, int leader) {
        Waiting.until(
                "a snapshot of files on each member",
                LIMIT,
                () -> {
                    operator.put(leader, "key-0-0", "first");
                    return cluster.nodes().stream().allMatch(node -> node.log().contains("bytes are new"));
                },
                cluster::logs);
    }

    private void put(Operator operator, int node, int round) {
        for (int key = 0; key < BATCH; key++) {
            byte[] value = new byte[1_500];
            random.nextBytes(value);
            operator.put(node, "key-" + round + "-" + key, HexFormat.of().formatHex(value));
        }
    }

    /** Flips a bit in the middle of a file, where the data is. */
    private static void damage(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
    }

    /**
     * Damages all data files of the store and of the snapshots. They can share files by hard links, so each file is
     * damaged only once.
     */
    private void damageTablesAndSnapshots(int node, Path store) throws IOException {
        Set<Object> damaged = new HashSet<>();
        List<Path> all = new ArrayList<>(files(store, ".sst"));
        all.addAll(files(store, ".blob"));
        assertThat(all).anyMatch(table -> table.toFile().length() > 50_000);
        try (Stream<Path> parts = Files.list(folder.resolve("n" + (node + 1)).resolve("raft"))) {
            parts.filter(path -> path.toString().endsWith(".part")).forEach(all::add);
        }
        for (Path file : all) {
            if (damaged.add(Files.getAttribute(file, "unix:ino"))) {
                damage(file);
            }
        }
    }

    /** Flips a bit before the trailer, and so in the content. If the snapshot consists of files, this is their list. */
    private void damageSnapshots(int node) throws IOException {
        List<Path> snapshots;
        try (Stream<Path> found = Files.list(folder.resolve("n" + (node + 1)).resolve("raft"))) {
            snapshots =
                    found.filter(path -> path.toString().endsWith(".snapshot")).toList();
        }
        assertThat(snapshots).isNotEmpty();
        for (Path snapshot : snapshots) {
            byte[] bytes = Files.readAllBytes(snapshot);
            bytes[bytes.length - 40] ^= 1;
            Files.write(snapshot, bytes);
        }
    }

    private static Path newest(Path store, String name) throws IOException {
        List<Path> found = files(store, name);
        return found.get(found.size() - 1);
    }

    private static boolean hasTable(Path store) {
        try {
            return !files(store, ".sst").isEmpty();
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the files of the current database whose names contain this text. */
    private static List<Path> files(Path store, String name) throws IOException {
        try (Stream<Path> databases = Files.list(store)) {
            Path newest = databases
                    .filter(path -> path.getFileName().toString().startsWith("db-"))
                    .sorted()
                    .reduce((one, later) -> later)
                    .orElseThrow();
            try (Stream<Path> found = Files.list(newest)) {
                return found.filter(path -> path.getFileName().toString().contains(name))
                        .sorted()
                        .toList();
            }
        }
    }

    private static List<Path> asideIn(Path store) throws IOException {
        try (Stream<Path> found = Files.list(store)) {
            return found.filter(path -> path.getFileName().toString().startsWith("damaged-"))
                    .toList();
        }
    }

    /** Waits until the member itself has this many keys. */
    private static void awaitKeys(RealCluster cluster, MemberChannels channels, int member, long keys) {
        Waiting.until(keys + " keys", LIMIT, () -> count(channels, member) == keys, cluster::logs);
    }

    private static long count(MemberChannels channels, int member) {
        try {
            return channels.kv(member, Duration.ofSeconds(10))
                    .range(RangeRequest.newBuilder()
                            .setKey(ByteString.copyFrom(new byte[1]))
                            .setRangeEnd(ByteString.copyFrom(new byte[1]))
                            .setSerializable(true)
                            .build())
                    .getKvsCount();
        } catch (StatusRuntimeException e) {
            channels.connectAgain(member);
            return -1;
        }
    }
}
