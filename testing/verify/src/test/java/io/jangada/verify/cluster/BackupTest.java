package io.jangada.verify.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.jangada.etcd.mvcc.KeyValue;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RangeResponse;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.EtcdProcess;
import io.jangada.verify.process.LocalCommand;
import io.jangada.verify.process.MemberChannels;
import io.jangada.verify.process.RealCluster;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes a backup of a cluster under load and starts a new cluster from it, with real processes and the commands of an
 * operator.
 */
@Tag("process")
final class BackupTest {
    private static final int WRITERS = 3;
    private static final int WRITES_BEFORE = 150;
    private static final int BIG_VALUE = 1 << 20;
    private static final int BIG_STORE = 6 * BIG_VALUE;
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** Small limits, so that the nodes take snapshots during the test. */
    private static final List<String> SMALL_LOG =
            List.of("--snapshot-count", "200", "--snapshot-catchup-entries", "50");

    private final Path folder;

    BackupTest(@TempDir Path folder) {
        this.folder = folder;
    }

    /** A client that puts one key after another at one member and records the acknowledged revisions in order. */
    private static final class Writer {
        private final List<Long> revisions = new ArrayList<>();
        private final MemberChannels channels;
        private final int member;
        private final Thread thread;
        private volatile boolean stopped;

        Writer(MemberChannels channels, int member) {
            this.channels = channels;
            this.member = member;
            this.thread = new Thread(this::run, "writer-" + member);
            thread.setDaemon(true);
            thread.start();
        }

        private void run() {
            try {
                for (int number = 0; !stopped; number++) {
                    long revision = channels.kv(member, LIMIT)
                            .put(PutRequest.newBuilder()
                                    .setKey(ByteString.copyFromUtf8(key(member, number)))
                                    .setValue(ByteString.copyFromUtf8(value(member, number)))
                                    .build())
                            .getHeader()
                            .getRevision();
                    synchronized (revisions) {
                        revisions.add(revision);
                    }
                }
            } catch (StatusRuntimeException e) {
                // The last write has an unknown outcome. The checks use only the acknowledged ones.
                stopped = true;
            }
        }

        List<Long> acknowledged() {
            synchronized (revisions) {
                return List.copyOf(revisions);
            }
        }

        void stop() {
            stopped = true;
            try {
                thread.join(LIMIT.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            assertThat(thread.isAlive()).as("writer %d", member).isFalse();
        }
    }

    private static String key(int member, int number) {
        return String.format("w%d/%06d", member, number);
    }

    private static String value(int member, int number) {
        return "value " + number + " of " + member + " " + "x".repeat(300);
    }

    @Test
    @Timeout(value = 240, unit = TimeUnit.SECONDS)
    void aNewClusterStartsFromABackupTakenUnderLoad() throws Exception {
        Path file = folder.resolve("backup");
        Path old = Files.createDirectory(folder.resolve("old"));
        List<List<Long>> before = new ArrayList<>();
        List<List<Long>> all = new ArrayList<>();
        long oldCluster;
        try (RealCluster cluster = RealCluster.start(3, 0, old, SMALL_LOG);
                MemberChannels channels = new MemberChannels(cluster.endpoints())) {
            List<Writer> writers = new ArrayList<>();
            for (int member = 0; member < WRITERS; member++) {
                writers.add(new Writer(channels, member));
            }
            Waiting.until(
                    WRITES_BEFORE + " acknowledged writes of each client",
                    LIMIT,
                    () -> writers.stream()
                            .allMatch(writer -> writer.acknowledged().size() >= WRITES_BEFORE),
                    cluster::logs);
            writers.forEach(writer -> before.add(writer.acknowledged()));
            jangada(
                    "snapshot",
                    "save",
                    file.toString(),
                    "--timeout=60000",
                    "--endpoints",
                    cluster.endpoints().get(1));
            etcdctlSaves(cluster.endpoints().get(2));
            writers.forEach(Writer::stop);
            writers.forEach(writer -> all.add(writer.acknowledged()));
            oldCluster = channels.status(0, LIMIT).getHeader().getClusterId();
        }
        long revision = number(jangada("snapshot", "status", "-w", "json", file.toString()), "revision");
        report(before, all, revision, Files.size(file));

        Path fresh = Files.createDirectory(folder.resolve("new"));
        try (RealCluster cluster = RealCluster.startPrepared(3, fresh, flags -> restore(file, flags));
                MemberChannels channels = new MemberChannels(cluster.endpoints())) {
            long raised = readAll(channels, 0).getHeader().getRevision();
            assertThat(raised).isGreaterThan(revision + 1_000_000_000);
            for (int member = 0; member < 3; member++) {
                RangeResponse found = readAll(channels, member);
                assertThat(found.getHeader().getRevision()).isEqualTo(raised);
                assertThat(found.getHeader().getClusterId()).isNotEqualTo(oldCluster);
                judge(found.getKvsList(), before, all, revision);
            }
            long next = channels.kv(2, LIMIT)
                    .put(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("after"))
                            .build())
                    .getHeader()
                    .getRevision();
            assertThat(next).isEqualTo(raised + 1);
        }
    }

    /** A relay withholds half of the backup, so that the server is always killed before the end. */
    @Test
    @Timeout(value = 300, unit = TimeUnit.SECONDS)
    void noFileRemainsIfTheServerIsKilledDuringABackup() throws Exception {
        Path file = folder.resolve("broken");
        Path part = folder.resolve("broken.part");
        try (RealCluster cluster = RealCluster.start(1, folder);
                MemberChannels channels = new MemberChannels(cluster.endpoints());
                StallingRelay relay = new StallingRelay(cluster.endpoints().get(0), BIG_STORE / 2)) {
            fill(channels);
            FutureTask<ChildProcess.Finished> save = new FutureTask<>(() -> LocalCommand.run(
                    "snapshot", "save", file.toString(), "--timeout=60000", "--endpoints", relay.endpoint()));
            Thread.ofPlatform().daemon().start(save);
            Waiting.until("the first bytes of the backup", LIMIT, () -> size(part) > BIG_VALUE, cluster::logs);
            cluster.nodes().get(0).kill9();
            relay.disconnect();

            ChildProcess.Finished client = save.get();
            assertThat(client.exitCode()).as(client.output()).isEqualTo(1);
            assertThat(client.output())
                    .contains("The backup from " + relay.endpoint() + " broke off: the connection was lost")
                    .doesNotContain("Saved", "near offset", "\tat ");
        }
        assertThat(file).doesNotExist();
        assertThat(part).doesNotExist();
        ChildProcess.Finished status = LocalCommand.run("snapshot", "status", file.toString());
        assertThat(status.exitCode()).as(status.output()).isEqualTo(1);
        assertThat(status.output()).contains("there is no file " + file);
    }

    /** Fills the store with random values, which cannot be compressed. */
    private static void fill(MemberChannels channels) {
        Random random = new Random(7);
        byte[] value = new byte[BIG_VALUE];
        for (int number = 0; number < BIG_STORE / BIG_VALUE; number++) {
            random.nextBytes(value);
            channels.kv(0, LIMIT)
                    .put(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("big/" + number))
                            .setValue(ByteString.copyFrom(value))
                            .build());
        }
    }

    private static long size(Path file) {
        try {
            return Files.exists(file) ? Files.size(file) : 0;
        } catch (NoSuchFileException e) {
            return 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Checks the keys of each client: writes that were acknowledged before the backup began are present, all others
     * were acknowledged later or were in progress, and there are no gaps.
     */
    private static void judge(List<KeyValue> found, List<List<Long>> before, List<List<Long>> all, long revision) {
        for (int member = 0; member < WRITERS; member++) {
            String prefix = "w" + member + "/";
            List<KeyValue> ofWriter = found.stream()
                    .filter(kv -> kv.getKey().toStringUtf8().startsWith(prefix))
                    .toList();
            assertThat(ofWriter.size())
                    .as("writes of client %d", member)
                    .isBetween(before.get(member).size(), all.get(member).size() + 1);
            for (int number = 0; number < ofWriter.size(); number++) {
                KeyValue kv = ofWriter.get(number);
                assertThat(kv.getKey().toStringUtf8()).isEqualTo(key(member, number));
                assertThat(kv.getValue().toStringUtf8()).isEqualTo(value(member, number));
                assertThat(kv.getModRevision()).isLessThanOrEqualTo(revision);
                if (number < all.get(member).size()) {
                    assertThat(kv.getModRevision()).isEqualTo(all.get(member).get(number));
                }
            }
        }
    }

    /** Restores the backup for a server with these flags. */
    private static void restore(Path file, List<String> flags) {
        List<String> words = new ArrayList<>(List.of("snapshot", "restore", file.toString()));
        words.addAll(flags);
        assertThat(jangada(words.toArray(String[]::new))).contains("of the new cluster");
    }

    /** Saves a backup with Debian's etcdctl, which verifies its digest. The file has the format of Jangada. */
    private void etcdctlSaves(String endpoint) {
        Path etcdctl = EtcdProcess.programNamed("etcdctl").orElse(null);
        if (etcdctl == null) {
            System.out.println("etcdctl is not installed (package etcd-client); its 'snapshot save' was not tested");
            return;
        }
        String file = folder.resolve("by-etcdctl").toString();
        List<String> save = List.of(
                "env",
                "ETCDCTL_API=3",
                etcdctl.toString(),
                "--endpoints=" + endpoint,
                "--dial-timeout=50s",
                "snapshot",
                "save",
                file);
        ChildProcess.Finished saved = ChildProcess.run(save, folder, "", LIMIT);
        assertThat(saved.exitCode()).as(saved.output()).isZero();
        assertThat(number(jangada("snapshot", "status", "-w", "json", file), "totalKey"))
                .isGreaterThanOrEqualTo(WRITERS * WRITES_BEFORE);
    }

    private static RangeResponse readAll(MemberChannels channels, int member) {
        return channels.kv(member, LIMIT)
                .range(RangeRequest.newBuilder()
                        .setKey(ByteString.copyFrom(new byte[1]))
                        .setRangeEnd(ByteString.copyFrom(new byte[1]))
                        .build());
    }

    private static String jangada(String... words) {
        ChildProcess.Finished finished = LocalCommand.run(words);
        assertThat(finished.exitCode())
                .as("%s: %s", String.join(" ", words), finished.output())
                .isZero();
        return finished.output();
    }

    private static long number(String json, String name) {
        return Long.parseLong(json.replaceAll("(?s).*\"" + name + "\":(\\d+).*", "$1"));
    }

    private static void report(List<List<Long>> before, List<List<Long>> all, long revision, long bytes) {
        System.out.printf(
                "backup under load: %d writes acknowledged before, %d at the end, saved at revision %d, %d bytes%n",
                before.stream().mapToInt(List::size).sum(),
                all.stream().mapToInt(List::size).sum(),
                revision,
                bytes);
    }
}
