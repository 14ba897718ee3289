package io.jangada.verify.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.ports.FreePorts;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Runs the subcommands of etcdctl once. Not included are {@code auth}, {@code user} and {@code role}, which
 * {@link EtcdctlUsersTest} runs, and {@code migrate}, which reads a data folder of etcd 2.
 */
final class EtcdctlSubcommands {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final Path folder;
    /** The revision at the end of the last run. Watches that started later do not need older revisions. */
    private String endOfLastRun = "";

    EtcdctlSubcommands(Path folder) {
        this.folder = folder;
    }

    /** Runs the subcommands against a cluster of three voters. All endpoints must work. */
    void tryAll(List<String> endpoints) {
        Etcdctl etcdctl = new Etcdctl(folder, endpoints).patient();
        String revision = keys(etcdctl);
        leases(etcdctl);
        locksAndElections(etcdctl);
        members(etcdctl);
        snapshot(etcdctl.at(endpoints.subList(0, 1)));
        maintenance(etcdctl, revision);
        endOfLastRun = revision(etcdctl);
    }

    private String keys(Etcdctl etcdctl) {
        assertThat(etcdctl.call("put", "ctl/a", "1")).isEqualTo("OK\n");
        String revision = revision(etcdctl);
        String compacted = endOfLastRun.isEmpty() ? revision : endOfLastRun;
        assertThat(etcdctl.call("put", "ctl/b", "2")).isEqualTo("OK\n");
        assertThat(etcdctl.call("get", "--prefix", "ctl/")).isEqualTo("ctl/a\n1\nctl/b\n2\n");
        String txn = "value(\"ctl/a\") = \"1\"\n\nput ctl/c 3\nget ctl/a\n\nget ctl/b\n\n";
        assertThat(etcdctl.callWithInput(txn, "txn")).isEqualTo("SUCCESS\n\nOK\n\nctl/a\n1\n");
        assertThat(etcdctl.call("compaction", compacted)).isEqualTo("compacted revision " + compacted + "\n");
        assertThat(etcdctl.fail("compaction", compacted)).contains("required revision has been compacted");
        try (ChildProcess watch = start(etcdctl, "watch", "--prefix", "ctl/", "--rev", revision)) {
            awaitOutput(watch, "PUT\nctl/b\n2\nPUT\nctl/c\n3\n");
            assertThat(etcdctl.call("del", "--prefix", "ctl/")).isEqualTo("3\n");
            awaitOutput(watch, "PUT\nctl/c\n3\nDELETE\nctl/a\n\nDELETE\nctl/b\n\nDELETE\nctl/c\n\n");
        }
        return revision;
    }

    private static String revision(Etcdctl etcdctl) {
        return etcdctl.call("get", "ctl/", "-w", "json").replaceAll("(?s).*\"revision\":(\\d+).*", "$1");
    }

    private static void leases(Etcdctl etcdctl) {
        String lease = etcdctl.call("lease", "grant", "60").split(" ", -1)[1];
        etcdctl.call("put", "ctl/leased", "1", "--lease", lease);
        assertThat(etcdctl.call("lease", "list")).contains(lease);
        assertThat(etcdctl.call("lease", "keep-alive", "--once", lease)).contains("keepalived with TTL(60)");
        assertThat(etcdctl.call("lease", "timetolive", "--keys", lease)).contains("attached keys([ctl/leased])");
        assertThat(etcdctl.call("lease", "revoke", lease)).isEqualTo("lease " + lease + " revoked\n");
        assertThat(etcdctl.call("get", "ctl/leased")).isEmpty();
    }

    private void locksAndElections(Etcdctl etcdctl) {
        assertThat(etcdctl.call("lock", "ctl-lock", "echo", "locked")).isEqualTo("locked\n");
        try (ChildProcess leader = start(etcdctl, "elect", "ctl-election", "me")) {
            awaitOutput(leader, "\nme\n");
            try (ChildProcess observer = start(etcdctl, "elect", "--listen", "ctl-election")) {
                awaitOutput(observer, leader.log());
            }
            leader.terminate();
            assertThat(leader.awaitExit(LIMIT)).as(leader.log()).isZero();
        }
        assertThat(etcdctl.call("get", "--prefix", "ctl-election")).isEmpty();
    }

    private static void members(Etcdctl etcdctl) {
        etcdctl.awaitStartedMembers(3);
        List<String> urls = FreePorts.take(2).stream()
                .map(port -> "http://127.0.0.1:" + port)
                .toList();
        String added = etcdctl.call("member", "add", "ctl", "--learner", "--peer-urls", urls.get(0));
        assertThat(added).contains("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
        String id = added.strip().split(" +", -1)[1];
        assertThat(etcdctl.fail("member", "promote", id))
                .contains("can only promote a learner member which is in sync with leader");
        assertThat(etcdctl.call("member", "update", id, "--peer-urls", urls.get(1)))
                .contains("updated in cluster");
        assertThat(etcdctl.call("member", "remove", id)).contains("removed from cluster");
    }

    /** Saves a backup. {@code snapshot status} and {@code snapshot restore} can only read those of etcd. */
    private void snapshot(Etcdctl member) {
        Path backup = folder.resolve("backup-" + System.nanoTime());
        assertThat(member.call("snapshot", "save", backup.toString())).contains("Snapshot saved");
        assertThat(backup).isNotEmptyFile();
    }

    private void maintenance(Etcdctl etcdctl, String revision) {
        assertThat(etcdctl.call("alarm", "list")).isEmpty();
        assertThat(etcdctl.call("alarm", "disarm")).isEmpty();
        assertThat(etcdctl.call("defrag")).contains("Finished defragmenting");
        assertThat(etcdctl.call("endpoint", "health")).contains("is healthy").doesNotContain("unhealthy");
        assertThat(etcdctl.call("endpoint", "hashkv", "--rev", revision)
                        .lines()
                        .map(line -> line.replaceAll(".*, ", ""))
                        .distinct())
                .as("hashes of all members")
                .hasSize(1);
        String follower = etcdctl.call("endpoint", "status")
                .lines()
                .map(line -> line.split(", ", -1))
                .filter(status -> status[4].equals("false"))
                .findFirst()
                .orElseThrow()[1];
        assertThat(etcdctl.call("move-leader", follower)).contains("to " + follower);
    }

    private static ChildProcess start(Etcdctl etcdctl, String... arguments) {
        return etcdctl.start("subcommand-" + System.nanoTime() + ".log", arguments);
    }

    private static void awaitOutput(ChildProcess process, String text) {
        Waiting.until(text, LIMIT, () -> process.log().contains(text), process::log);
    }
}
