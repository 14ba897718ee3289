package io.jangada.verify.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.etcd.admin.MemberState;
import io.jangada.etcd.admin.StateResponse;
import io.jangada.ports.FreePorts;
import io.jangada.testkit.history.HistoryRecorder;
import io.jangada.testkit.history.LinearizabilityChecker;
import io.jangada.testkit.history.Operation;
import io.jangada.testkit.history.RevisionOrder;
import io.jangada.testkit.history.VersionedRegisterModel;
import io.jangada.testkit.history.VersionedRegisterModel.Answer;
import io.jangada.testkit.history.VersionedRegisterModel.Op;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.EtcdProcess;
import io.jangada.verify.process.LocalCommand;
import io.jangada.verify.process.MemberChannels;
import io.jangada.verify.process.RealCluster;
import io.jangada.verify.process.ServerCommand;
import io.jangada.verify.process.ServerNode;
import io.jangada.verify.process.TreeRemoval;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Changes the members of a running cluster under load, with the commands of an operator. No operation of a client may
 * fail.
 */
@Tag("process")
final class MembershipTest {
    private static final int CLIENTS = 8;
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** Small limits, so that the log loses its first entries and a new member needs a snapshot. */
    private static final List<String> SMALL_LOG =
            List.of("--snapshot-count", "100", "--snapshot-catchup-entries", "20");

    private final Path folder;

    MembershipTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    @Timeout(value = 240, unit = TimeUnit.SECONDS)
    void allMembersAreReplacedWithoutAFailedOperation() {
        int count = 3;
        HistoryRecorder<Op, Answer> recorder = new HistoryRecorder<>(System::nanoTime);
        try (RealCluster cluster = RealCluster.start(3, count, folder, SMALL_LOG);
                MemberChannels channels = new MemberChannels(cluster.endpoints());
                PatientClients load = PatientClients.start(channels, recorder, CLIENTS, 3)) {
            Operator operator = new Operator(cluster, channels);
            awaitNames(operator);
            for (int old = 0; old < count; old++) {
                load.beginRound(old);
                awaitSnapshot(cluster, operator, old);
                replace(cluster, operator, load, old, old + 3);
            }
            load.beginRound(count);
            awaitOperations(cluster, load, 200);
            load.stop();
            StateResponse state = channels.state(count + 2, LIMIT);
            assertThat(Operator.names(state)).containsExactly("n" + (count + 1), "n" + (count + 2), "n" + (count + 3));
            assertThat(state.getMembership().getMembersList()).allMatch(MemberState::getVoter);
            assertThat(state.getFirstIndex())
                    .as("first entry in the log of a new member")
                    .isGreaterThan(1);
            report(count + " members replaced", load);
            judge(recorder, load);
        }
    }

    /** Transfers leadership, and promotes and demotes a learner, with the commands of Jangada and etcdctl. */
    @Test
    @Timeout(value = 240, unit = TimeUnit.SECONDS)
    void leadershipMovesAndLearnersVoteUnderLoad() {
        HistoryRecorder<Op, Answer> recorder = new HistoryRecorder<>(System::nanoTime);
        try (RealCluster cluster = RealCluster.start(3, 1, folder, SMALL_LOG);
                MemberChannels channels = new MemberChannels(cluster.endpoints());
                PatientClients load = PatientClients.start(channels, recorder, CLIENTS, 3)) {
            Operator operator = new Operator(cluster, channels);
            awaitNames(operator);
            for (int round = 0; round < 3; round++) {
                load.beginRound(round);
                int leader = cluster.awaitLeader(channels, LIMIT);
                long term = channels.status(leader, LIMIT).getRaftTerm();
                int target = (leader + 1) % 3;
                assertThat(operator.run("transfer", operator.nameOf(target)))
                        .contains(operator.nameOf(target) + " (")
                        .contains("is the leader now.");
                int next = cluster.awaitLeader(channels, LIMIT);
                // The transfer takes one term. Only an election in a later term can replace the target.
                if (channels.status(next, LIMIT).getRaftTerm() <= term + 1) {
                    assertThat(next).isEqualTo(target);
                }
            }
            load.beginRound(3);
            operator.run("member", "add", "n4", "--learner", "--peer-url", cluster.peerUrl(3));
            cluster.nodes().get(3).start();
            operator.await("n4 has applied entries", 3, state -> state.getAppliedIndex() > 0 && state.getLeader() != 0);
            Waiting.until(
                    "n4 is promoted",
                    LIMIT,
                    () -> operator.tryTo("member", "promote", "n4").exitCode() == 0,
                    cluster::logs);
            operator.awaitVoter(3);
            assertThat(operator.run("status")).contains("Followers, as the leader sees them:");
            assertThat(operator.run("member", "list")).contains("n1", "n2", "n3", "n4");
            operator.run("member", "demote", "n4");
            operator.await("n4 is a learner", 3, state -> state.getRole().equals("LEARNER"));
            EtcdProcess.programNamed("etcdctl").ifPresent(etcdctl -> tryEtcdctl(etcdctl, cluster, channels, operator));
            load.stop();
            report("leadership transferred and a learner promoted", load);
            judge(recorder, load);
        }
    }

    /** Manages members with etcdctl. The cluster has the voters n1 to n3 and the learner n4. */
    private void tryEtcdctl(Path etcdctl, RealCluster cluster, MemberChannels channels, Operator operator) {
        String endpoints = String.join(",", cluster.endpoints().subList(0, 3));
        List<String> lines = awaitMemberList(etcdctl, endpoints, ", true");
        assertThat(lines).hasSize(4).allMatch(line -> line.contains(", started, n"));
        assertThat(lines)
                .filteredOn(line -> line.endsWith(", true"))
                .singleElement()
                .satisfies(line -> assertThat(line).contains("n4"));
        assertThat(etcdctl(etcdctl, endpoints, "member", "promote", idOf(lines, "n4")))
                .contains("promoted in cluster");
        int target = (cluster.awaitLeader(channels, LIMIT) + 2) % 3;
        assertThat(etcdctl(etcdctl, endpoints, "move-leader", idOf(lines, operator.nameOf(target))))
                .contains("Leadership transferred");
        assertThat(etcdctl(etcdctl, endpoints, "member", "remove", idOf(lines, "n4")))
                .contains("removed from cluster");
        assertThat(cluster.nodes().get(3).awaitEnd(LIMIT)).isEqualTo(6);
        List<String> urls = FreePorts.addresses(2);
        assertThat(etcdctl(etcdctl, endpoints, "member", "add", "n5", "--peer-urls=http://" + urls.get(0)))
                .contains("ETCD_NAME=\"n5\"")
                .contains("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
        String unstarted = awaitMemberList(etcdctl, endpoints, "unstarted").stream()
                .filter(line -> line.contains("unstarted"))
                .findFirst()
                .orElseThrow();
        String id = unstarted.substring(0, unstarted.indexOf(','));
        assertThat(etcdctl(etcdctl, endpoints, "member", "update", id, "--peer-urls=http://" + urls.get(1)))
                .contains("updated in cluster");
        assertThat(etcdctl(etcdctl, endpoints, "member", "remove", id)).contains("removed from cluster");
    }

    /** Returns the first list that contains the text. Each member answers from its own state, which can be outdated. */
    private List<String> awaitMemberList(Path etcdctl, String endpoints, String text) {
        String[] list = {""};
        Waiting.until(
                "a member list with '" + text + "'",
                LIMIT,
                () -> {
                    list[0] = etcdctl(etcdctl, endpoints, "member", "list");
                    return list[0].contains(text);
                },
                () -> list[0]);
        return list[0].lines().toList();
    }

    private static String idOf(List<String> lines, String name) {
        return lines.stream()
                .filter(line -> line.contains(", " + name + ","))
                .map(line -> line.substring(0, line.indexOf(',')))
                .findFirst()
                .orElseThrow();
    }

    private String etcdctl(Path etcdctl, String endpoints, String... words) {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "ETCDCTL_API=3",
                etcdctl.toString(),
                "--endpoints",
                endpoints,
                "--dial-timeout=50s",
                "--command-timeout=50s"));
        command.addAll(List.of(words));
        ChildProcess.Finished finished = ChildProcess.run(command, folder, "", LIMIT);
        assertThat(finished.exitCode())
                .as("etcdctl %s: %s", String.join(" ", words), finished.output())
                .isZero();
        return finished.output();
    }

    /**
     * Checks two failures: a member that returns without its data must be refused and report what to do, and an
     * operator must be able to recover the cluster after a permanent loss of the majority.
     */
    @Test
    @Timeout(value = 240, unit = TimeUnit.SECONDS)
    void anErasedMemberIsRefusedAndALostMajorityCanBeRecovered() throws IOException {
        try (RealCluster cluster = RealCluster.start(3, 1, folder, SMALL_LOG);
                MemberChannels channels = new MemberChannels(cluster.endpoints())) {
            Operator operator = new Operator(cluster, channels);
            awaitNames(operator);
            // Without the third member, the log of the first one has every committed entry.
            cluster.nodes().get(2).kill9();
            for (int i = 0; i < 20; i++) {
                operator.put(0, "key-" + i, "value-" + i);
            }

            TreeRemoval.remove(cluster.dataOf(2));
            cluster.nodes().get(2).start();
            assertThat(cluster.nodes().get(2).awaitEnd(LIMIT)).isEqualTo(6);
            assertThat(cluster.nodes().get(2).log())
                    .contains("The disk was erased or replaced")
                    .contains("member replace n3 n3");

            assertThat(LocalCommand.run("recover", "--data-dir", data(cluster, 0), "--member", "n1", "--dry-run"))
                    .satisfies(busy -> assertThat(busy.exitCode()).isEqualTo(5))
                    .satisfies(busy -> assertThat(busy.output()).contains("is in use by another server"));
            cluster.nodes().get(0).kill9();
            cluster.nodes().get(1).kill9();
            recover(cluster);
            cluster.nodes().get(0).start();
            operator.await(
                    "n1 leads alone",
                    0,
                    state -> state.getRole().equals("LEADER")
                            && Operator.names(state).equals(List.of("n1")));
            assertThat(operator.get(0, "key-19")).isEqualTo("value-19");
            assertErasedMembersFoundNoCluster(cluster);
            operator.run("member", "add", "n4", "--peer-url", cluster.peerUrl(3));
            cluster.nodes().get(3).start();
            operator.awaitVoter(3);
            operator.put(3, "key-20", "value-20");
            assertThat(operator.get(0, "key-20")).isEqualTo("value-20");
        }
    }

    private static void assertErasedMembersFoundNoCluster(RealCluster cluster) throws IOException {
        List<ServerNode> erased = cluster.nodes().subList(1, 3);
        TreeRemoval.remove(cluster.dataOf(1));
        TreeRemoval.remove(cluster.dataOf(2));
        erased.forEach(ServerNode::start);
        for (ServerNode node : erased) {
            Waiting.until(
                    node.name() + " reports the existing cluster",
                    LIMIT,
                    () -> node.log().contains("this member does not start a new cluster"),
                    node::log);
            assertThat(node.isServing()).isFalse();
            assertThat(node.log()).contains("member replace", "member add").doesNotContain("join()");
        }
        erased.forEach(ServerNode::kill9);
    }

    private static void recover(RealCluster cluster) {
        String data = data(cluster, 0);
        ChildProcess.Finished dry = LocalCommand.run("recover", "--data-dir", data, "--member", "n1", "--dry-run");
        assertThat(dry.exitCode()).as(dry.output()).isZero();
        assertThat(dry.output())
                .containsPattern("members after +n1 \\([0-9a-f]+\\)\\R")
                .contains("Lost: all acknowledged writes that never reached this member.")
                .contains("nothing was changed");
        // This command asks for a confirmation, so it gets a standard input of its own.
        List<String> unconfirmed = ServerCommand.jangada("recover", "--data-dir", data, "--member", "n1");
        assertThat(ChildProcess.run(unconfirmed, cluster.dataOf(0), "", LIMIT))
                .satisfies(unasked -> assertThat(unasked.exitCode()).isEqualTo(2))
                .satisfies(unasked -> assertThat(unasked.output()).contains("Use --yes"));
        assertThat(LocalCommand.run("recover", "--data-dir", data, "--member", "n2", "--yes")
                        .output())
                .contains("which must be one of the remaining members");
        ChildProcess.Finished done = LocalCommand.run("recover", "--data-dir", data, "--member", "n1", "--yes");
        assertThat(done.exitCode()).as(done.output()).isZero();
        assertThat(done.output()).contains("Done: entry ");
    }

    private static String data(RealCluster cluster, int node) {
        return cluster.dataOf(node).toString();
    }

    /** Waits until each member has published its name and client URL. */
    private static void awaitNames(Operator operator) {
        operator.await(
                "all members have published their client URLs",
                0,
                state -> state.getMembership().getMembersList().stream()
                        .allMatch(member -> member.getClientUrlsCount() == 1));
    }

    private static void awaitSnapshot(RealCluster cluster, Operator operator, int old) {
        for (int node = old; node < old + 3; node++) {
            operator.await(
                    cluster.nodes().get(node).name() + " has compacted its log",
                    node,
                    state -> state.getFirstIndex() > 1);
        }
    }

    private static void replace(RealCluster cluster, Operator operator, PatientClients load, int old, int fresh) {
        String name = operator.nameOf(fresh);
        assertThat(operator.run("member", "add", name, "--peer-url", cluster.peerUrl(fresh)))
                .contains("Member " + name + " (")
                .contains("initial-cluster-state: existing");
        cluster.nodes().get(fresh).start();
        operator.awaitVoter(fresh);
        load.setUsable(fresh, true);
        load.setUsable(old, false);
        assertThat(operator.run("member", "remove", operator.nameOf(old)))
                .contains("Member " + operator.nameOf(old) + " (")
                .contains("has been removed.");
        assertThat(cluster.nodes().get(old).awaitEnd(LIMIT))
                .as("exit code of a removed member")
                .isEqualTo(6);
        assertThat(cluster.nodes().get(old).log()).contains("has been removed from the cluster and stops");
    }

    private static void awaitOperations(RealCluster cluster, PatientClients load, long more) {
        long enough = load.done() + more;
        Waiting.until(more + " more operations", LIMIT, () -> load.done() >= enough, cluster::logs);
    }

    private static void report(String what, PatientClients load) {
        System.out.printf(
                "%s under %d clients: %d operations, %d failed, %d retries, the longest operation took %d ms%n",
                what,
                CLIENTS,
                load.done(),
                load.failed(),
                load.retries(),
                load.longest().toMillis());
    }

    private static void judge(HistoryRecorder<Op, Answer> recorder, PatientClients load) {
        assertThat(load.failed())
                .as("operations that no member answered in time")
                .isZero();
        List<Operation<Op, Answer>> history = recorder.history();
        assertThat(new LinearizabilityChecker<>(new VersionedRegisterModel()).check(history))
                .satisfies(result -> assertThat(result.linearizable())
                        .as(result.explanation())
                        .isTrue());
        assertThat(RevisionOrder.violations(history)).isEmpty();
    }
}
