package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.etcd.rpc.AlarmRequest;
import io.jangada.etcd.rpc.AlarmResponse;
import io.jangada.etcd.rpc.AlarmType;
import io.jangada.etcd.rpc.CompactionRequest;
import io.jangada.etcd.rpc.CompactionResponse;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.command.ExitCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The commands for watches, leases, locks and elections, with real servers. */
class CoordinationCommandsTest {
    private final Path folder;

    CoordinationCommandsTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void aWatchContinuesOnAnotherServerAndMissesNothing() throws Exception {
        try (TestCluster cluster = new TestCluster(folder, 3);
                TestTerminal watching = new TestTerminal();
                TestTerminal other = new TestTerminal()) {
            String rest = "--endpoints=" + cluster.endpoint(1) + "," + cluster.endpoint(2);
            // Writes do not have to wait for an election when the first server stops.
            other.succeeds("transfer", rest + "," + cluster.endpoint(0), "n2");
            other.succeeds("put", rest, "a/1", "first");
            CompletableFuture<Integer> code = watching.start(
                    "watch",
                    "--endpoints=" + cluster.endpoint(0) + "," + cluster.endpoint(1) + "," + cluster.endpoint(2),
                    "a/",
                    "--prefix",
                    "--rev=2",
                    "--prev-kv");
            watching.out.await(text -> text.contains("first"));
            cluster.stop(0);
            other.succeeds("put", rest, "a/1", "second");
            other.succeeds("put", rest, "b", "not watched");
            other.succeeds("del", rest, "a/1");
            watching.out.await(text -> text.contains("DELETE") && text.endsWith("a/1\n\n"));
            assertThat(watching.out.toString().lines())
                    .containsExactly(
                            "PUT", "a/1", "first", "PUT", "a/1", "first", "a/1", "second", "DELETE", "a/1", "second",
                            "a/1", "");
            assertThat(watching.err.toString()).contains("continuing as soon as a server answers");
            assertThat(code).isNotDone();

            CompactionResponse _ = ServerEndpoint.parse(cluster.endpoint(1), Duration.ofSeconds(60))
                    .kv()
                    .compact(CompactionRequest.newBuilder().setRevision(4).build());
            assertThat(other.run("watch", rest, "a/1", "--rev=2")).isEqualTo(ExitCode.FAILED);
            assertThat(other.err.toString())
                    .contains("Cannot watch from revision 2: the changes before revision 4 have been compacted.")
                    .contains("start with --rev 4.");
        }
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    @Tag("process")
    void keysLocksAndLeadershipsEndWithTheirLease() throws Exception {
        try (TestCluster cluster = new TestCluster(folder, 1)) {
            String endpoints = "--endpoints=" + cluster.endpoint(0);
            keysEndWithTheirLease(endpoints);
            locksAreHeldByOneClient(endpoints);
            leadersAreObserved(endpoints);
            TestTerminal terminal = new TestTerminal();
            terminal.succeeds("alarm", "list", endpoints);
            terminal.succeeds("alarm", "disarm", endpoints);
            assertThat(terminal.out.toString()).isEmpty();
            alarmsAreDisarmed(cluster.endpoint(0));
        }
    }

    private static void alarmsAreDisarmed(String endpoint) {
        ServerEndpoint server = ServerEndpoint.parse(endpoint, Duration.ofSeconds(60));
        for (AlarmType type : List.of(AlarmType.NOSPACE, AlarmType.CORRUPT)) {
            AlarmResponse raised = server.maintenance()
                    .alarm(AlarmRequest.newBuilder()
                            .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                            .setMemberID(5)
                            .setAlarm(type)
                            .build());
            assertThat(raised.getAlarmsCount()).isEqualTo(1);
        }
        TestTerminal terminal = new TestTerminal();
        String endpoints = "--endpoints=" + endpoint;
        assertThat(terminal.run("put", endpoints, "a", "1")).isEqualTo(ExitCode.FAILED);
        assertThat(terminal.err.toString()).contains("mvcc: database space exceeded");
        terminal.succeeds("alarm", "list", endpoints);
        terminal.succeeds("alarm", "disarm", endpoints);
        terminal.succeeds("alarm", "disarm", endpoints, "-w", "json");
        terminal.succeeds("put", endpoints, "a", "1");
        assertThat(terminal.out
                        .toString()
                        .replaceAll("\"header\":\\{.*?}", "header")
                        .lines())
                .containsExactly(
                        "memberID:5 alarm:NOSPACE",
                        "memberID:5 alarm:CORRUPT",
                        "memberID:5 alarm:NOSPACE",
                        "memberID:5 alarm:CORRUPT",
                        "{header}",
                        "OK");
    }

    private static void keysEndWithTheirLease(String endpoints) {
        TestTerminal terminal = new TestTerminal();
        terminal.succeeds("lease", "grant", endpoints, "100");
        String lease = terminal.out.toString().split(" ", -1)[1];
        terminal.succeeds("put", endpoints, "leased", "value", "--lease", lease);
        terminal.succeeds("lease", "timetolive", endpoints, lease, "--keys");
        terminal.succeeds("lease", "list", endpoints);
        terminal.succeeds("lease", "keep-alive", endpoints, lease, "--once");
        terminal.succeeds("lease", "keep-alive", endpoints, lease, "--once", "-w", "json");
        terminal.succeeds("lease", "revoke", endpoints, lease);
        terminal.succeeds("get", endpoints, "leased");
        terminal.succeeds("lease", "timetolive", endpoints, lease);
        assertThat(terminal.run("lease", "keep-alive", endpoints, lease)).isEqualTo(ExitCode.FAILED);
        assertThat(terminal.run("lease", "revoke", endpoints, lease)).isEqualTo(ExitCode.FAILED);
        assertThat(terminal.err.toString()).contains("etcdserver: requested lease not found (NOT_FOUND)");
        assertThat(terminal.run("lease", "revoke", endpoints, "lease")).isEqualTo(ExitCode.USAGE);
        String name = "lease " + lease;
        assertThat(terminal.out
                        .toString()
                        .replaceAll("remaining\\(\\d+s\\)", "remaining")
                        .replaceAll("\"header\":\\{.*?}", "header")
                        .lines())
                .containsExactly(
                        name + " granted with TTL(100s)",
                        "OK",
                        name + " granted with TTL(100s), remaining",
                        "leased",
                        "found 1 leases",
                        lease,
                        name + " keepalived with TTL(100)",
                        "{header,\"ID\":\"" + Long.parseLong(lease, 16) + "\",\"TTL\":\"100\"}",
                        name + " revoked",
                        name + " already expired",
                        name + " expired or revoked.");
    }

    private void locksAreHeldByOneClient(String endpoints) throws Exception {
        Path file = folder.resolve("key");
        try (TestTerminal first = new TestTerminal();
                TestTerminal second = new TestTerminal()) {
            CompletableFuture<Integer> holding = first.start("lock", endpoints, "mutex", "--ttl=6");
            first.out.await(text -> text.endsWith("\n"));
            CompletableFuture<Integer> waiting = second.start(
                    "lock", endpoints, "mutex", "--ttl=60", "sh", "-c", "echo $ETCD_LOCK_KEY > " + file + "; exit 7");
            String lease = first.out.toString().strip().substring("mutex/".length());
            assertThat(waiting).isNotDone();
            new TestTerminal().succeeds("lease", "revoke", endpoints, lease);
            assertThat(waiting.get(60, TimeUnit.SECONDS)).isEqualTo(7);
            assertThat(file).content().startsWith("mutex/");
            assertThat(holding.get(60, TimeUnit.SECONDS)).isEqualTo(ExitCode.FAILED);
            assertThat(first.err.toString()).contains("Lost 'mutex': its lease was revoked");
        }
        TestTerminal afterwards = new TestTerminal();
        afterwards.succeeds("lease", "list", endpoints);
        assertThat(afterwards.out.toString()).startsWith("found 0 leases");
    }

    private static void leadersAreObserved(String endpoints) throws Exception {
        try (TestTerminal observer = new TestTerminal();
                TestTerminal leader = new TestTerminal()) {
            CompletableFuture<Integer> observing = observer.start("elect", endpoints, "-l", "election");
            CompletableFuture<Integer> leading = leader.start("elect", endpoints, "--ttl=60", "election", "@value");
            // The leader comes first: if its command fails, the observer has nothing to print.
            leader.out.await(text -> text.endsWith("@value\n"));
            observer.out.await(text -> text.endsWith("@value\n"));
            assertThat(observer.out.toString()).isEqualTo(leader.out.toString()).startsWith("election/");
            assertThat(observing).isNotDone();
            assertThat(leading).isNotDone();
        }
    }
}
