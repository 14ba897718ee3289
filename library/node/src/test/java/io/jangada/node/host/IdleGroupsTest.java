package io.jangada.node.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.jangada.api.MetricsListener;
import io.jangada.api.ReadLevel;
import io.jangada.api.StorageSpace;
import io.jangada.core.message.CommitNotice;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SpaceLevel;
import io.jangada.node.Group;
import io.jangada.node.LocalNode;
import io.jangada.node.SharedTransport;
import io.jangada.node.disk.Journal;
import io.jangada.seeds.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Idle groups on hosts do no work, and react to failures as groups with their own heartbeats do. */
class IdleGroupsTest {
    private static final int GROUPS = 4;
    /** The longest election timeout and a second round of pre-votes. */
    private static final long ELECTION_MILLIS = 1_500;

    /** The time until the next heartbeat of a busy group, which repairs a lost message. */
    private static final long REPAIR_MILLIS = 300;

    private VirtualHosts hosts = new VirtualHosts(1);

    private static void eachGroup(LongConsumer action) {
        LongStream.rangeClosed(1, GROUPS).forEach(action);
    }

    /** Starts all groups, waits until they are idle, and returns the leader of group 1. */
    private long startIdle() {
        VirtualHosts.ALL.forEach(host -> eachGroup(group -> hosts.start(host, group)));
        assertBecomesIdle();
        return hosts.leader(1);
    }

    private void assertBecomesIdle() {
        hosts.pass(8_000);
        hosts.groupMessages = 0;
        hosts.loopTurns = 0;
        hosts.pass(3_000);
        assertThat(hosts.groupMessages).isZero();
        assertThat(hosts.loopTurns).isZero();
    }

    private CompletableFuture<String> write(long host, long group) {
        CompletableFuture<String> result = hosts.node(host, group).propose(Group.bytes("a"));
        hosts.pass(0);
        return result;
    }

    private static long other(long host) {
        return host % 3 + 1;
    }

    @Test
    void idleGroupsShareOneSmallHeartbeatAndKeepTheirLeaders() {
        long leader = startIdle();
        long term = hosts.node(leader, 1).status().raft().term();
        hosts.hostBytes = 0;
        hosts.pass(70_000);

        assertThat(hosts.hostBytes).isEqualTo(70 * 20 * 6 * 17);
        assertThat(hosts.groupMessages).as("one round a minute").isEqualTo(GROUPS * 4);
        assertThat(hosts.node(other(leader), 1).sinceLeaderContact().orElseThrow())
                .isLessThan(Duration.ofMillis(100));
        assertThat(write(other(leader), 1)).isCompletedWithValue("a#1");
        assertBecomesIdle();
        assertThat(hosts.node(leader, 1).status().raft().term()).isEqualTo(term);
    }

    @Test
    void aGroupThatWaitsForASlowDiskSendsFewHeartbeatsAndKeepsItsLeader() {
        long leader = startIdle();
        long term = hosts.node(leader, 1).status().raft().term();
        VirtualHosts.ALL.forEach(host -> hosts.blocked.add(new VirtualHosts.WorkerOf(host, 1, Journal.class)));
        CompletableFuture<String> command = write(leader, 1);
        hosts.groupMessages = 0;
        hosts.pass(450);
        assertThat(hosts.groupMessages)
                .as("messages in nine heartbeat intervals")
                .isBetween(4L, 12L);

        hosts.blocked.clear();
        hosts.pass(100);
        assertThat(command).isCompletedWithValue("a#1");
        assertThat(hosts.node(leader, 1).status().raft().term()).isEqualTo(term);
    }

    @Test
    void anIdleLeaderShowsTheFinalProgress() {
        for (int seed = 1; seed <= 5; seed++) {
            hosts = new VirtualHosts(seed);
            hosts.maxDelayMillis = 10;
            startIdle();

            eachGroup(group -> {
                LocalNode<String> leader = hosts.node(hosts.leader(group), group);
                long last = leader.status().raft().lastIndex();
                assertThat(leader.progress()).hasSize(2).allMatch(peer -> peer.matchIndex() == last);
            });
        }
    }

    @Test
    void aDeadHostIsReplacedAndCatchesUpAfterItsRestart() {
        long dead = startIdle();
        hosts.kill(dead);
        hosts.pass(ELECTION_MILLIS);
        eachGroup(group -> assertThat(write(hosts.leader(group), group)).isCompleted());
        assertBecomesIdle();

        eachGroup(group -> hosts.start(dead, group));
        hosts.pass(400);
        eachGroup(this::assertAllApplied);
        assertBecomesIdle();
    }

    private void assertAllApplied(long group) {
        long last = hosts.node(hosts.leader(group), group).status().raft().lastIndex();
        VirtualHosts.ALL.forEach(host ->
                assertThat(hosts.node(host, group).status().appliedIndex()).isEqualTo(last));
    }

    @Test
    void aLeaderIsReplacedIfItStopsOnARunningHost() {
        long leader = startIdle();
        hosts.stop(leader, 1);
        hosts.pass(ELECTION_MILLIS);
        assertThat(hosts.leader(1)).isNotEqualTo(leader);
    }

    @Test
    void aLeaderIsReplacedIfItFailsOnARunningHost() {
        long leader = startIdle();
        hosts.storage(leader, 1).failSync = true;
        assertThat(write(leader, 1)).isCompletedExceptionally();
        hosts.pass(ELECTION_MILLIS);
        assertThat(hosts.leader(1)).isNotEqualTo(leader);
    }

    @Test
    void aLeaderIsReplacedIfItsLoopBlocks() {
        long leader = startIdle();
        AtomicBoolean first = new AtomicBoolean(true);
        hosts.node(leader, 1).addMetricsListener(new MetricsListener() {
            @Override
            public void loopWorked(long nanos) {
                if (first.getAndSet(false)) {
                    hosts.pass(2_000 + ELECTION_MILLIS);
                }
            }
        });
        write(leader, 1);
        assertThat(hosts.leader(1)).isNotEqualTo(leader);
    }

    @Test
    void aLeaderThatReceivesNothingIsReplaced() {
        long leader = startIdle();
        hosts.lost = (group, message) -> message.to().value() == leader;
        hosts.pass(1_000 + ELECTION_MILLIS);
        assertThat(hosts.leader(1)).isNotEqualTo(leader);
    }

    @Test
    void oneFollowerWithoutContactCannotDeposeTheLeader() {
        long leader = startIdle();
        hosts.lost = (group, message) ->
                message.from().value() == leader && message.to().value() == other(leader);
        hosts.pass(5_000);
        assertThat(hosts.leader(1)).isEqualTo(leader);
    }

    @Test
    void theHeartbeatsOfHostsExtendNoLease() {
        LocalNode<String> leader = hosts.node(startIdle(), 1);
        hosts.lost = (group, message) -> !group.equals(SharedTransport.HOST_GROUP);
        CompletableFuture<String> read = leader.read(ReadLevel.LEASE, () -> "first");
        hosts.pass(300);
        assertThat(read).isNotDone();

        hosts.lost = (group, message) -> false;
        hosts.pass(REPAIR_MILLIS);
        assertThat(read).isCompleted();

        hosts.lost = (group, message) -> true;
        read = leader.read(ReadLevel.LEASE, () -> "with the new lease");
        hosts.pass(0);
        assertThat(read).isCompleted();
    }

    @Test
    void aGroupIsIdleOnlyAfterAllMembersKnowTheCommitIndex() {
        long leader = startIdle();
        hosts.lost = (group, message) -> message instanceof CommitNotice || message instanceof HeartbeatRequest;
        assertThat(write(leader, 1)).isCompleted();
        hosts.pass(300);
        hosts.lost = (group, message) -> false;
        hosts.pass(REPAIR_MILLIS);
        assertAllApplied(1);
    }

    @Test
    void aLearnerIsPromotedAfterManyIdlePeriods() {
        long leader = startIdle();
        hosts.start(4, 1);
        change(leader, new MembershipStep.AddLearner(NodeId.of(4), MemberInfo.UNKNOWN));
        for (int i = 0; i < 12; i++) {
            assertThat(write(leader, 1)).isCompleted();
            hosts.pass(1_000);
        }
        change(leader, new MembershipStep.AddVoter(NodeId.of(4), MemberInfo.UNKNOWN));
        change(leader, new MembershipStep.Remove(NodeId.of(other(leader))));
        assertThat(hosts.node(other(leader), 1).status().removed()).isTrue();
    }

    @Test
    void aFollowerThatMissesItsRemovalStopsFollowingTheLeader() {
        long leader = startIdle();
        NodeId removed = NodeId.of(other(leader));
        hosts.lost = (group, message) -> group.value() == 1 && message.to().equals(removed);
        change(leader, new MembershipStep.Remove(removed));
        hosts.pass(10_000);

        hosts.lost = (group, message) -> false;
        hosts.pass(5_000);

        assertThat(hosts.node(removed.value(), 1).status().removed()).isTrue();
        hosts.stop(removed.value(), 1);
        assertBecomesIdle();
    }

    @Test
    void aMemberCatchesUpIfItsNodeStartsLateOnARunningHost() {
        long leader = startIdle();
        hosts.start(4, GROUPS + 1);
        change(leader, new MembershipStep.AddLearner(NodeId.of(4), MemberInfo.UNKNOWN));
        hosts.pass(3_000);

        hosts.start(4, 1);
        hosts.pass(400);
        assertThat(hosts.node(4, 1).status().appliedIndex())
                .isEqualTo(hosts.node(leader, 1).status().appliedIndex());
    }

    private void change(long host, MembershipStep step) {
        CompletableFuture<?> done =
                hosts.node(host, 1).changeMembership(MembershipChange.of(step), Duration.ofSeconds(5));
        hosts.pass(2_000);
        assertThat(done).isCompleted();
    }

    @Test
    void theVoterWithTheHighestPriorityTakesOver() {
        hosts.membership = Membership.ofVoters(Map.of(
                NodeId.of(1),
                MemberInfo.UNKNOWN,
                NodeId.of(2),
                MemberInfo.UNKNOWN,
                NodeId.of(3),
                new MemberInfo("", 1, 0)));
        hosts.start(1, 1);
        hosts.start(2, 1);
        hosts.pass(2_000);
        hosts.start(3, 1);
        assertBecomesIdle();
        assertThat(hosts.leader(1)).isEqualTo(3);
    }

    @Test
    void aNewGroupNamesAndAwaitsItsLastFirstMember() {
        hosts.start(1, 1);
        hosts.start(2, 1);
        hosts.pass(30_000);
        assertThat(hosts.node(1, 1).status().waitingFor()).contains("(node 3: it has not answered)");
        assertThat(hosts.node(1, 1).status().raft().term()).isZero();

        hosts.start(3, 1);
        hosts.pass(2_000);
        assertThat(write(3, 1)).isCompletedWithValue("a#1");
    }

    @Test
    void anUnrelatedGroupWithTheSameIdKeepsItsLog() {
        Membership three = hosts.membership;
        hosts.membership = Membership.ofVoters(NodeId.of(3));
        hosts.start(3, 1);
        hosts.pass(1_000);
        assertThat(write(3, 1)).isCompletedWithValue("a#1");
        hosts.kill(3);

        hosts.membership = three;
        hosts.start(1, 1);
        hosts.start(2, 1);
        hosts.foundWithout(3, 1, 1, 2);
        hosts.pass(4_000);
        hosts.node(hosts.leader(1), 1).stepDown();
        hosts.pass(1_200);
        hosts.start(3, 1);
        assertBecomesIdle();

        assertThat(hosts.node(3, 1).status().raft().leads()).isTrue();
        assertThat(write(3, 1)).isCompletedWithValue("a#2");
    }

    @Test
    void aLeaderThatWasAddedDuringAnOutageIsAccepted() {
        long leader = startIdle();
        hosts.kill(other(leader));
        hosts.start(4, 1);
        change(leader, new MembershipStep.AddVoter(NodeId.of(4), new MemberInfo("", 1, 0)));
        assertBecomesIdle();
        assertThat(hosts.leader(1)).isEqualTo(4);

        hosts.start(other(leader), 1);
        hosts.pass(3_000);
        assertAllApplied(1);
    }

    @Test
    void allIdleGroupsNoticeAFullDisk() {
        eachGroup(
                group -> hosts.storage(1, group).space = new StorageSpace("disk", 1L << 40, 1 << 30, SpaceLevel.AMPLE));
        startIdle();
        assertThat(hosts.storage(1, 1).spaceAsked).isLessThan(8);

        StorageSpace scarce = new StorageSpace("disk", 1 << 29, 1 << 30, SpaceLevel.SCARCE);
        eachGroup(group -> hosts.storage(1, group).space = scarce);
        hosts.pass(2_100);
        eachGroup(group ->
                assertThat(hosts.node(1, group).status().disk().space()).isEqualTo(scarce));
    }

    @Test
    void groupsRecoverFromRandomFaults() {
        runFaults(2);
    }

    @Test
    @Tag("long")
    void groupsRecoverFromManyRandomFaults() {
        runFaults(200);
    }

    private void runFaults(int seeds) {
        for (int seed = 1; seed <= Seeds.count(seeds); seed++) {
            hosts = new VirtualHosts(seed);
            assertThatCode(this::runFaults).as("seed " + seed).doesNotThrowAnyException();
        }
    }

    /** No lease read misses an acknowledged command, and all groups end complete and idle. */
    private void runFaults() {
        startIdle();
        AtomicLong acknowledged = new AtomicLong();
        List<CompletableFuture<Boolean>> reads = new ArrayList<>();
        for (int step = 0; step < 30; step++) {
            injectFault(hosts.random);
            hosts.node(1 + hosts.random.nextInt(3), 1)
                    .proposeForPosition(Group.bytes("a"))
                    .thenAccept(result ->
                            acknowledged.accumulateAndGet(result.position().index(), Math::max));
            hosts.pass(hosts.random.nextInt(2_000));
            long before = acknowledged.get();
            for (int host : VirtualHosts.ALL) {
                LocalNode<String> node = hosts.node(host, 1);
                reads.add(node.read(ReadLevel.LEASE, () -> node.status().appliedIndex() >= before));
            }
        }
        hosts.lost = (group, message) -> false;
        hosts.maxDelayMillis = 0;
        hosts.pass(6_000);
        eachGroup(this::assertAllApplied);
        assertThat(reads.stream()
                        .filter(read -> read.isDone() && !read.isCompletedExceptionally())
                        .map(CompletableFuture::join))
                .containsOnly(true);
        eachGroup(group -> assertThat(write(1, group)).isCompleted());
        assertBecomesIdle();
    }

    private void injectFault(Random random) {
        int host = 1 + random.nextInt(3);
        switch (random.nextInt(8)) {
            case 0 -> {
                hosts.kill(host);
                eachGroup(group -> hosts.start(host, group));
            }
            case 1 -> {
                int group = 1 + random.nextInt(GROUPS);
                hosts.stop(host, group);
                hosts.start(host, group);
            }
            case 2 ->
                hosts.lost = (group, message) ->
                        message.from().value() == host || message.to().value() == host;
            case 3 -> hosts.lost = (group, message) -> message.from().value() == host;
            case 4 -> hosts.lost = (group, message) -> random.nextInt(3) == 0;
            case 5 -> hosts.maxDelayMillis = random.nextInt(200);
            default -> hosts.lost = (group, message) -> false;
        }
    }
}
