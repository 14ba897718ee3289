package io.jangada.verify.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.LocalCommand;
import io.jangada.verify.process.RealCluster;
import io.jangada.verify.process.ServerCommand;
import io.jangada.verify.process.ServerNode;
import io.jangada.verify.process.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs etcdctl and jetcd with all endpoints while members start slowly. The members have the timing of Kubespray. */
@Timeout(600)
@Tag("release")
final class SlowCatchUpTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String[] TIMING = {"--heartbeat-interval=250", "--election-timeout=5000"};
    private static final int TTL_SECONDS = 10;

    /** Longer than the request timeout and the leases. */
    private static final Duration CATCH_UP = Duration.ofSeconds(12);

    private final Path folder;
    private final List<String> written = new CopyOnWriteArrayList<>();
    private volatile boolean writing = true;

    SlowCatchUpTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void aRollingRestartFailsNoCallAndEndsNoWatchSessionOrLease() throws Exception {
        try (RealCluster cluster = RealCluster.startWithLinks(3, folder, TIMING);
                JetcdClient jetcd = new JetcdClient(cluster.endpoints())) {
            Etcdctl etcdctl = new Etcdctl(folder, cluster.endpoints()).patient();
            String lease = etcdctl.call("lease", "grant", "" + TTL_SECONDS).split(" ", -1)[1];
            try (ChildProcess renewals = etcdctl.start("renewals.log", "lease", "keep-alive", lease);
                    ChildProcess session = etcdctl.start("lock.log", "lock", "--ttl=" + TTL_SECONDS, "session");
                    ChildProcess watch = etcdctl.start("watch.log", "watch", "--rev=1", "key")) {
                etcdctl.call("put", "--lease=" + lease, "leased/etcdctl", "");
                List<String> held = new ArrayList<>(jetcd.hold("jetcd", TTL_SECONDS));
                Waiting.until("etcdctl has its lock", LIMIT, () -> session.log().contains("session/"), session::log);
                held.addAll(List.of(
                        "leased/etcdctl", Etcdctl.withoutWarnings(session.log()).strip()));
                jetcd.watch("key");
                Waiting.until("jetcd watches", LIMIT, () -> writeAndCheck(jetcd), () -> "");
                int watchedFrom = written.indexOf(jetcd.watched().get(0));

                List<CompletableFuture<Void>> writers =
                        List.of(repeat(() -> write(jetcd)), repeat(() -> etcdctl.call("put", "other", "value")));
                try {
                    for (int member = 0; member < 3; member++) {
                        restartSlowly(cluster, member);
                    }
                } finally {
                    writing = false;
                }
                writers.forEach(CompletableFuture::join);

                awaitAllValues(watch);
                String last = written.get(written.size() - 1);
                Waiting.until(
                        "jetcd has all events", LIMIT, () -> jetcd.watched().contains(last), cluster::logs);
                assertThat(jetcd.watched()).isEqualTo(written.subList(watchedFrom, written.size()));
                assertThat(List.of(renewals, session, watch)).allMatch(ChildProcess::isAlive);
                assertThat(etcdctl.call("get", "--prefix", "--keys-only", "").lines())
                        .containsAll(held);
            }
        }
    }

    /** The watch of etcdctl requires a leader. An etcd that has had none since its start does not report that. */
    @Test
    void aWatchSurvivesIfOneMemberReturnsBeforeTheOthers() throws Exception {
        try (RealCluster cluster = RealCluster.startWithLinks(3, folder, TIMING);
                JetcdClient jetcd = new JetcdClient(cluster.endpoints())) {
            Etcdctl etcdctl = new Etcdctl(folder, cluster.endpoints()).patient();
            try (ChildProcess watch = etcdctl.start("watch.log", "watch", "--rev=1", "key")) {
                jetcd.watch("key");
                Waiting.until("jetcd watches", LIMIT, () -> writeAndCheck(jetcd), () -> "");
                awaitAllValues(watch);
                cluster.nodes().forEach(ServerNode::kill9);

                cluster.nodes().get(0).start();
                String first = "--endpoints=" + cluster.endpoints().get(0);
                Waiting.until(
                        "the member serves a rescue",
                        LIMIT,
                        () -> LocalCommand.run("get", "key", "--serializable", first)
                                        .exitCode()
                                == 0,
                        cluster::logs);
                Thread.sleep(CATCH_UP.toMillis());
                cluster.nodes().subList(1, 3).forEach(ServerNode::start);
                cluster.awaitServing(LIMIT);

                written.add("value " + written.size());
                etcdctl.call("put", "key", written.get(written.size() - 1));
                awaitAllValues(watch);
                Waiting.until(
                        "jetcd has the next event",
                        LIMIT,
                        () -> jetcd.watched().contains(written.get(written.size() - 1)),
                        cluster::logs);
            }
        }
    }

    /** The member gets a leader, but its catch-up stalls before it has the entries that it has missed. */
    private void restartSlowly(RealCluster cluster, int member) throws InterruptedException {
        ServerNode node = cluster.nodes().get(member);
        assertThat(node.stop(LIMIT)).isZero();
        cluster.delayIncoming(member, Duration.ofSeconds(2));
        int logged = node.log().length();
        node.start();
        Waiting.until(
                node.name() + " has a leader",
                LIMIT,
                () -> node.log().indexOf("is the leader of term", logged) >= 0,
                cluster::logs);
        cluster.blockIncoming(member);
        List<String> status = ServerCommand.jangada("status", "--timeout=60000", "--endpoints=" + node.endpoint());
        assertThat(ChildProcess.run(status, folder, "", LIMIT).output())
                .containsAnyOf("has not caught up", "no leader");
        Thread.sleep(CATCH_UP.toMillis());
        assertThat(node.log().substring(logged)).doesNotContain("ready to serve");
        cluster.heal();
        cluster.awaitServing(LIMIT);
    }

    private void awaitAllValues(ChildProcess watch) {
        String last = written.get(written.size() - 1);
        Waiting.until(
                "etcdctl has all events",
                LIMIT,
                () -> !watch.isAlive() || watch.log().lines().anyMatch(last::equals),
                watch::log);
        assertThat(watch.log().lines().filter(line -> line.startsWith("value ")))
                .as(watch.log())
                .containsExactlyElementsOf(written);
    }

    private boolean writeAndCheck(JetcdClient jetcd) {
        write(jetcd);
        return !jetcd.watched().isEmpty();
    }

    private void write(JetcdClient jetcd) {
        String value = "value " + written.size();
        try {
            assertThat(jetcd.putAtVersion("key", written.size(), value)).isTrue();
        } catch (Exception e) {
            throw new AssertionError("jetcd cannot write " + value, e);
        }
        written.add(value);
    }

    private CompletableFuture<Void> repeat(Runnable call) {
        return CompletableFuture.runAsync(
                () -> {
                    while (writing) {
                        call.run();
                        LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
                    }
                },
                task -> new Thread(task).start());
    }
}
