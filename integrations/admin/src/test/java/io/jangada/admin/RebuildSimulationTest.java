package io.jangada.admin;

import static io.jangada.admin.SimulatedHost.GROUP;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.NodeStatus;
import io.jangada.api.Protection;
import io.jangada.api.StateSnapshot;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.seeds.Seeds;
import io.jangada.storage.PortableSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares and rebuilds replicas on simulated hosts, while operators are killed and hosts crash. */
final class RebuildSimulationTest {
    private static final class Hosts implements AutoCloseable {
        final SimulatedTime time;
        final List<SimulatedHost> all;
        final GroupAdmin admin;

        Hosts(long seed, int count) {
            time = new SimulatedTime(seed);
            all = SimulatedHost.startAll(time, count);
            admin = adminOf(time, all);
            admin.create(GROUP, all.stream().map(host -> host.id).toList());
            admin.members(GROUP);
            time.sleepUntil(all.get(0).node().orElseThrow().propose("a".getBytes(UTF_8))::isDone);
            assertThat(admin.compare(GROUP).equal()).hasSize(count);
        }

        static GroupAdmin adminOf(SimulatedTime time, List<SimulatedHost> all) {
            return new GroupAdmin(
                    all.stream().map(host -> "127.0.0.1:" + host.id).toList(),
                    new AdminCalls(new SimulatedCalls("operator", time, all), null, Protection.NONE),
                    Duration.ofSeconds(30));
        }

        /** Changes the state of a member, and also gives it a snapshot of the wrong state. */
        NodeId spoil(int id) {
            all.get(id - 1).store.history += id;
            all.forEach(host -> time.sleepUntil(host.node().orElseThrow().takeSnapshot()::isDone));
            return NodeId.of(id);
        }

        void requireHealed() {
            assertThat(admin.members(GROUP).membership().voters()).hasSameSizeAs(all);
            assertThat(admin.compare(GROUP).equal()).hasSameSizeAs(all);
            assertThat(all).allMatch(host -> host.store.history.equals("a"));
            assertThat(all).allMatch(host -> host.node().orElseThrow().status().divergence() == null);
        }

        @Override
        public void close() {
            time.close();
        }
    }

    @Test
    void aRepetitionFinishesAnInterruptedRebuild() {
        int interrupted = 0;
        for (long seed = 1; seed <= Long.getLong("sim.count", Seeds.count(20)); seed++) {
            Hosts hosts = new Hosts(seed, 2 + (int) (seed % 4));
            try (hosts) {
                interrupted += rebuildTwice(hosts) ? 1 : 0;
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e + "\n" + String.join("\n", hosts.time.trace), e);
            }
        }
        if (Seeds.isSample()) {
            return;
        }
        assertThat(interrupted).isPositive();
    }

    /** Two members differ, so both are suspects. A third one then needs a snapshot, with faults. */
    @Test
    void noMemberGetsTheSnapshotOfASuspect(@TempDir Path folder) throws IOException {
        Path first = folder.resolve("first");
        PortableSnapshot.write(StateSnapshot.of("a".getBytes(UTF_8)), first);
        for (long seed = 1; seed <= Long.getLong("sim.count", Seeds.count(20)); seed++) {
            try (SimulatedTime time = new SimulatedTime(seed)) {
                joinSuspects(time, first);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e, e);
            }
        }
    }

    private static void joinSuspects(SimulatedTime time, Path first) {
        List<SimulatedHost> all = SimulatedHost.startAll(time, 3);
        GroupAdmin admin = Hosts.adminOf(time, all);
        admin.create(GROUP, List.of(NodeId.of(1), NodeId.of(2)), first);
        admin.members(GROUP);
        SimulatedHost wrong = all.get(time.random.nextInt(2));
        // The start of the epoch restores the state, and would remove the difference.
        time.sleepUntil(() -> wrong.node().orElseThrow().status().ready());
        time.sleepUntil(wrong.node().orElseThrow().propose("b".getBytes(UTF_8))::isDone);
        wrong.store.history += "wrong";
        all.subList(0, 2)
                .forEach(host -> time.sleepUntil(host.node().orElseThrow().takeSnapshot()::isDone));
        if (time.random.nextBoolean()) {
            admin.transferLeadership(GROUP, NodeId.of(1 + time.random.nextInt(2)));
        }
        assertThat(admin.compare(GROUP).suspects()).hasSize(2);
        MembershipChange add = MembershipChange.of(new MembershipStep.AddLearner(NodeId.of(3), MemberInfo.UNKNOWN));
        assertThatThrownBy(() -> admin.changeMembership(GROUP, add)).hasMessageContaining("has not caught up");
        time.startFaults(0);
        time.sleepUpTo(30_000);
        time.endFaults();
        assertThat(all.get(2).store.history).as("the state of the new member").isEmpty();

        admin.changeMembership(GROUP, MembershipChange.of(new MembershipStep.Remove(wrong.id)));
        time.sleepUntil(() -> all.get(2).store.history.equals("ab"));
    }

    /** Returns whether the first attempt has left a learner. */
    private static boolean rebuildTwice(Hosts hosts) {
        SimulatedTime time = hosts.time;
        NodeId wrong = hosts.spoil(1 + time.random.nextInt(hosts.all.size()));
        Runnable rebuild = () -> hosts.admin.rebuild(GROUP, wrong, true, hosts.all.size() == 2);
        time.startFaults(0.03);
        time.spawn(() -> {
            try {
                rebuild.run();
            } catch (AdminException e) {
                time.note(e.toString());
            }
        });
        time.sleepUpTo(3_000);
        hosts.all.get(time.random.nextInt(hosts.all.size())).crash();
        time.awaitTasks();
        time.endFaults();
        hosts.all.forEach(host -> host.failAfter(Long.MAX_VALUE));
        time.sleepUntil(() -> hosts.all.stream().allMatch(host -> host.running() != null));
        boolean learner = hosts.admin.members(GROUP).membership().isLearner(wrong);
        rebuild.run();
        hosts.requireHealed();
        return learner;
    }

    @Test
    void anOnlyReplicaAndOneThatTheGroupNeedsStay() {
        try (Hosts one = new Hosts(1, 1);
                Hosts three = new Hosts(1, 3)) {
            assertThatThrownBy(() -> one.admin.rebuild(GROUP, NodeId.of(1), true, true))
                    .hasMessageContaining("no other host");
            NodeId wrong = three.spoil(3);
            assertThatThrownBy(() -> three.admin.rebuild(GROUP, NodeId.of(2), true, true))
                    .hasMessageContaining("[3] differ");
            // The outvoted replica stops after it has written its verdict.
            three.time.sleepUntil(() -> three.all
                    .get(2)
                    .node()
                    .filter(node -> node.status().health() == NodeStatus.Health.RUNNING)
                    .isEmpty());
            assertThatThrownBy(() -> three.admin.rebuild(GROUP, NodeId.of(2), true, true))
                    .hasMessageContaining("the group needs it");
            assertThat(requireNonNull(three.all.get(2).running()).status().divergences())
                    .containsOnlyKeys(GROUP);
            assertThat(three.admin.check(GROUP::equals).toString())
                    .contains("group rebuild")
                    .doesNotContain("restart");
            three.admin.rebuild(GROUP, wrong, true, false);
            three.requireHealed();
        }
    }

    @Test
    void ifAllDifferNothingIsCopiedUntilTheOperatorDecides(@TempDir Path folder) {
        try (Hosts hosts = new Hosts(1, 3)) {
            GroupAdmin admin = hosts.admin;
            NodeId second = hosts.spoil(2);
            NodeId third = hosts.spoil(3);
            assertThatThrownBy(() -> admin.download(GROUP, folder.resolve("backup")))
                    .hasMessageContainingAll("group 7", "no majority agrees");
            assertThatThrownBy(() -> admin.rebuild(GROUP, second, true, true))
                    .hasMessageContainingAll("remove-member 7 3", "--trust-others", "add-member");
            admin.changeMembership(GROUP, MembershipChange.of(new MembershipStep.Remove(third)));
            assertThatThrownBy(() -> admin.rebuild(GROUP, second, true, false)).hasMessageContaining("--trust-others");
            admin.rebuild(GROUP, second, true, true);
            admin.changeMembership(GROUP, MembershipChange.of(new MembershipStep.AddVoter(third, MemberInfo.UNKNOWN)));
            hosts.requireHealed();
        }
    }

    @Test
    void theCheckReportsSuspectsUntilARollback(@TempDir Path folder) {
        try (Hosts hosts = new Hosts(1, 2)) {
            hosts.all.forEach(host -> host.savedStates = folder);
            hosts.admin.download(GROUP, folder.resolve("backup"));
            hosts.spoil(2);
            hosts.admin.compare(GROUP);
            assertThat(hosts.admin.check(GROUP::equals))
                    .isNotEmpty()
                    .allMatch(problem -> problem.toString().contains("group rebuild"));

            hosts.admin.rollBack(GROUP, folder.resolve("backup"));
            // The comparison that clears the suspects follows the restore.
            long limitNanos = hosts.time.scheduler.now() + 20_000_000;
            hosts.time.sleepUntil(() -> hosts.time.scheduler.now() >= limitNanos);
            assertThat(hosts.admin.check(GROUP::equals)).isEmpty();
            hosts.requireHealed();
        }
    }

    @Test
    void aRebuildWithoutSpaceChangesNothing() {
        try (Hosts hosts = new Hosts(1, 3)) {
            hosts.all.get(2).setCapacity(1 << 20);
            assertThatThrownBy(() -> hosts.admin.rebuild(GROUP, NodeId.of(3), true, false))
                    .hasMessageContaining("too little space");
            assertThat(hosts.admin.members(GROUP).membership().voters()).hasSize(3);
        }
    }

    @Test
    void theCheckReportsAMemberThatIsStillJoining() {
        try (Hosts hosts = new Hosts(1, 2)) {
            List<HostReport> reports = hosts.admin.hosts(silent -> {});
            NodeId first = NodeId.of(1);
            NodeId second = NodeId.of(2);
            HostReport.Replica joining = new HostReport.Replica(
                    GROUP, "JOINING", first, 1, new MembershipAt(0, Membership.NONE), 0, 0, 0, 0);
            Map<NodeId, HostReport> stuck = Map.of(
                    first, reports.get(0), second, new HostReport("", second, "", null, false, 0, List.of(joining)));
            GroupSurvey survey = new GroupSurvey(
                    new AdminCalls(AdminEnvironment.SYSTEM, null, Protection.DEFAULT),
                    GROUP,
                    new TreeMap<>(stuck),
                    List.of());
            assertThat(ReplicaCheck.problems(survey, GROUP::equals).toString())
                    .contains("Member 2 of group 7 is JOINING");
        }
    }
}
