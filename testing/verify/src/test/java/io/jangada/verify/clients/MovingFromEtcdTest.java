package io.jangada.verify.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import com.google.protobuf.ByteString;
import io.jangada.etcd.mvcc.KeyValue;
import io.jangada.etcd.rpc.CompactionRequest;
import io.jangada.etcd.rpc.DeleteRangeRequest;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.TxnRequest;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.EtcdProcess;
import io.jangada.verify.process.KvTarget;
import io.jangada.verify.process.LocalCommand;
import io.jangada.verify.process.MemberChannels;
import io.jangada.verify.process.RealCluster;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Moves data from a real etcd to Jangada and back, as docs/server/moving-from-etcd.md describes. */
@Tag("process")
final class MovingFromEtcdTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);
    private static final int COMPACTED = 40;
    private static final String ROOT = "--user=root:secret";
    private static final String LAST_KEY = "the-last-key";

    private final Path folder;
    private final Path program = EtcdProcess.program().orElseGet(() -> abort("etcd is not installed"));
    private String lease = "";

    MovingFromEtcdTest(@TempDir Path folder) {
        this.folder = folder;
    }

    /** The keys at several revisions, and the output of a watch from the compaction on. */
    private record Seen(List<List<KeyValue>> keys, String events) {}

    @Test
    @Timeout(value = 400, unit = TimeUnit.SECONDS)
    void historyLeasesAndUsersSurviveBothDirections() throws IOException {
        Seen original;
        String database = file("old/reference.etcd/member/snap/db");
        try (EtcdProcess etcd = EtcdProcess.start(program, subfolder("old"))) {
            fill(etcd);
            original = look(etcd);
            addUsers(ctl(etcd));
            ctl(etcd).call(ROOT, "snapshot", "save", file("etcd.db"));
            Path link = Files.createSymbolicLink(folder.resolve("link"), Path.of(database));
            assertThat(LocalCommand.run("snapshot", "status", link.toString()).output())
                    .contains("in use by a running etcd");
        }
        assertThat(jangada("snapshot", "status", database)).contains("write-ahead log", "at revision " + COMPACTED);

        List<String> flags = List.of("--backup-format", "etcd");
        try (RealCluster cluster = RealCluster.startPrepared(1, subfolder("new"), flags, this::restore)) {
            Etcdctl ctl = ctl(cluster);
            ctl.call(ROOT, "user", "add", "late:password");
            ctl.call(ROOT, "snapshot", "save", file("sent.db"));
            jangada(
                    "snapshot",
                    "save",
                    file("saved.db"),
                    ROOT,
                    "--timeout=60000",
                    "--endpoints",
                    cluster.endpoints().get(0));
            assertUsable(cluster, original);
            assertThat(ctl.call("snapshot", "status", file("sent.db")))
                    .isEqualTo(ctl.call("snapshot", "status", file("saved.db")));
            Files.writeString(folder.resolve("passwords"), "late:other\n");
            jangada(
                    "snapshot",
                    "convert",
                    "--to=etcd",
                    file("sent.db"),
                    file("back.db"),
                    "--passwords",
                    file("passwords"));
            String data = subfolder("back").resolve("reference.etcd").toString();
            ctl.call("snapshot", "restore", file("back.db"), "--data-dir", data);
        }

        try (EtcdProcess etcd = EtcdProcess.start(program, folder.resolve("back"))) {
            Etcdctl ctl = ctl(etcd);
            assertThat(ctl.fail("--user=late:other", "get", "x")).contains("permission denied");
            assertUsable(etcd, original);
            // This removes almost all pages of the converted tree.
            ctl.call("del", "", "--from-key");
            String revision = ctl.call("put", "a", "b", "-w", "json").replaceAll("(?s).*\"revision\":(\\d+).*", "$1");
            ctl.call("compact", revision, "--physical");
            assertThat(ctl.call("get", "a", "--print-value-only")).isEqualToIgnoringNewLines("b");
        }
    }

    private void restore(List<String> flags) {
        List<String> words = new ArrayList<>(List.of("snapshot", "restore", "--keep-revision", file("etcd.db")));
        words.addAll(flags);
        assertThat(jangada(words.toArray(String[]::new))).contains("Converting the values: 100%");
    }

    private void fill(KvTarget etcd) {
        lease = ctl(etcd).call("lease", "grant", "86400").split(" ")[1];
        Random random = new Random(5);
        try (MemberChannels channels = new MemberChannels(etcd.endpoints())) {
            for (int i = 0; i < 120; i++) {
                TxnRequest.Builder txn = TxnRequest.newBuilder()
                        .addSuccess(RequestOp.newBuilder()
                                .setRequestDeleteRange(
                                        DeleteRangeRequest.newBuilder().setKey(key(9, random))));
                for (int group = 0; group < 10; group += group == 8 && i % 2 == 0 ? 2 : 1) {
                    byte[] value = new byte[random.nextInt(40) == 0 ? 9_000 : random.nextInt(3) * 400];
                    random.nextBytes(value);
                    txn.addSuccess(RequestOp.newBuilder()
                            .setRequestPut(PutRequest.newBuilder()
                                    .setKey(key(group, random))
                                    .setValue(ByteString.copyFrom(value))));
                }
                // etcd rejects a transaction that deletes and puts the same key.
                channels.kv(0, LIMIT).txn((i % 2 == 0 ? txn : txn.removeSuccess(0)).build());
            }
            channels.kv(0, LIMIT)
                    .compact(CompactionRequest.newBuilder()
                            .setRevision(COMPACTED)
                            .build());
        }
        ctl(etcd).call("put", LAST_KEY, "v", "--lease", lease);
    }

    private static ByteString key(int group, Random random) {
        return ByteString.copyFrom(new byte[] {(byte) (group * 28), 0, (byte) random.nextInt(group == 9 ? 3 : 30)});
    }

    private static void addUsers(Etcdctl ctl) {
        ctl.call("user", "add", "root:secret");
        ctl.call("user", "grant-role", "root", "root");
        ctl.call("user", "add", "app:wonder");
        ctl.call("role", "add", "app");
        ctl.call("role", "grant-permission", "app", "read", "the-", "--prefix");
        ctl.call("user", "grant-role", "app", "app");
        ctl.call("auth", "enable");
    }

    private void assertUsable(KvTarget target, Seen original) {
        Etcdctl ctl = ctl(target);
        assertThat(ctl.call("--user=app:wonder", "get", LAST_KEY)).contains(LAST_KEY);
        assertThat(ctl.fail("--user=app:wonder", "put", LAST_KEY, "x")).contains("permission denied");
        assertThat(ctl.fail("--user=app:wrong", "get", LAST_KEY)).contains("authentication failed");
        ctl.call(ROOT, "auth", "disable");
        assertThat(look(target)).isEqualTo(original);
        assertThat(ctl.fail("get", "a", "--rev=" + (COMPACTED - 1))).contains("has been compacted");
        assertThat(ctl.call("lease", "timetolive", lease, "--keys")).contains("TTL(86400s)", LAST_KEY);
        ctl.call("lease", "revoke", lease);
        assertThat(ctl.call("get", LAST_KEY)).isEmpty();
    }

    private Seen look(KvTarget target) {
        List<List<KeyValue>> keys = new ArrayList<>();
        try (MemberChannels channels = new MemberChannels(target.endpoints())) {
            for (int revision : List.of(0, COMPACTED, COMPACTED + 1, 80)) {
                RangeRequest.Builder all = RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL);
                keys.add(channels.kv(0, LIMIT)
                        .range(all.setRevision(revision).build())
                        .getKvsList());
            }
        }
        String[] words = {"watch", "", "--prefix", "--prev-kv", "--hex", "--rev=" + (COMPACTED + 1)};
        String last = "\\x6b\\x65\\x79\n\\x76\n";
        try (ChildProcess watch =
                ctl(target).start("watch-" + target.endpoints().hashCode(), words)) {
            Waiting.until("the last event", LIMIT, () -> watch.log().endsWith(last), watch::log);
            return new Seen(keys, watch.log());
        }
    }

    private Etcdctl ctl(KvTarget target) {
        return new Etcdctl(folder, target.endpoints()).patient();
    }

    private String file(String name) {
        return folder.resolve(name).toString();
    }

    private Path subfolder(String name) throws IOException {
        return Files.createDirectory(folder.resolve(name));
    }

    private static String jangada(String... words) {
        ChildProcess.Finished finished = LocalCommand.run(words);
        assertThat(finished.exitCode()).as(finished.output()).isZero();
        return finished.output();
    }
}
