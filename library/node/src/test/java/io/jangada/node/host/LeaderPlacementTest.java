package io.jangada.node.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.GroupId;
import io.jangada.api.StorageSpace;
import io.jangada.core.message.TimeoutNow;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SpaceLevel;
import io.jangada.node.Group;
import io.jangada.node.SharedTransport;
import io.jangada.node.apply.Applier;
import io.jangada.node.disk.Journal;
import io.jangada.node.host.VirtualHosts.WorkerOf;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Hosts spread their leaders evenly, and a draining host has none. */
class LeaderPlacementTest {
    private final VirtualHosts hosts = new VirtualHosts(1);
    private int groupCount = 30;

    private LongStream groups() {
        return LongStream.rangeClosed(1, groupCount);
    }

    private void start(boolean spreads) {
        hosts.spreads = spreads;
        VirtualHosts.ALL.forEach(host -> groups().forEach(group -> hosts.start(host, group)));
        hosts.pass(12_000);
    }

    /** Starts with all leaders on host 1. */
    private void startUneven() {
        start(false);
        hosts.host(2).drain();
        hosts.host(3).drain();
        hosts.pass(3_000);
        assertThat(counts()).containsExactly(30L, 0L, 0L);
        hosts.host(2).resume();
        hosts.host(3).resume();
        hosts.pass(3_000);
    }

    private void spreadOn(int... spreading) {
        for (int host : spreading) {
            hosts.host(host).spreadLeaders(true);
        }
    }

    private List<Long> counts() {
        return VirtualHosts.ALL.stream()
                .map(host ->
                        groups().filter(group -> hosts.leader(group) == host).count())
                .toList();
    }

    private long terms() {
        return groups().map(group ->
                        hosts.node(hosts.leader(group), group).status().raft().term())
                .sum();
    }

    private void assertAtRest() {
        long terms = terms();
        hosts.groupMessages = 0;
        hosts.loopTurns = 0;
        hosts.pass(5_000);
        assertThat(terms()).isEqualTo(terms);
        assertThat(hosts.groupMessages).isZero();
        assertThat(hosts.loopTurns).isZero();
    }

    private void setPriorities(int first, int second, int third) {
        hosts.membership = Membership.ofVoters(Map.of(
                NodeId.of(1), new MemberInfo("", first, 0),
                NodeId.of(2), new MemberInfo("", second, 0),
                NodeId.of(3), new MemberInfo("", third, 0)));
    }

    @Test
    void spreadingMovesAndWakesOnlyTheSurplus() {
        startUneven();
        long terms = terms();
        Set<GroupId> woken = new HashSet<>();
        hosts.lost = (group, message) -> {
            woken.add(group);
            return false;
        };

        spreadOn(1, 2, 3);
        hosts.pass(10_000);

        assertThat(counts()).containsExactly(10L, 10L, 10L);
        assertThat(terms() - terms).isEqualTo(20);
        woken.remove(SharedTransport.HOST_GROUP);
        assertThat(woken).hasSize(20);
        assertAtRest();
    }

    @Test
    void aHostThatDoesNotSpreadNeitherGivesNorTakes() {
        startUneven();
        spreadOn(2, 3);
        hosts.pass(5_000);
        assertThat(counts()).containsExactly(30L, 0L, 0L);

        hosts.host(3).spreadLeaders(false);
        hosts.pass(200);
        spreadOn(1);
        hosts.pass(10_000);
        assertThat(counts()).containsExactly(15L, 15L, 0L);
    }

    @Test
    void aHostWithTooLittleSpaceTakesNoLeaders() {
        groups().forEach(group ->
                hosts.storage(3, group).space = new StorageSpace("disk", 1L << 40, 1 << 30, SpaceLevel.AMPLE));
        startUneven();
        groups().forEach(group ->
                hosts.storage(3, group).space = new StorageSpace("disk", 1 << 29, 1 << 30, SpaceLevel.SCARCE));
        hosts.pass(4_000);

        spreadOn(1, 2, 3);
        hosts.pass(10_000);

        assertThat(counts()).containsExactly(15L, 15L, 0L);
    }

    @Test
    void aFailedTransferPausesItsTargetForAllGroups() {
        startUneven();
        Set<GroupId> blocked = new HashSet<>();
        hosts.lost = (group, message) -> {
            if (message instanceof TimeoutNow) {
                blocked.add(group);
            }
            return message instanceof TimeoutNow;
        };

        spreadOn(1, 3);
        hosts.pass(20_000);
        assertThat(blocked).hasSize(15);

        hosts.lost = (group, message) -> false;
        hosts.pass(20_000);
        assertThat(counts()).containsExactly(15L, 0L, 15L);
    }

    @Test
    void aHostTakesNoLeadersForAsLongAsItsDiskHangs() {
        startUneven();
        hosts.blocked.add(new WorkerOf(3, 30, Journal.class));
        hosts.node(1, 30).propose(Group.bytes("a"));
        hosts.pass(310_000);

        spreadOn(1, 2, 3);
        hosts.pass(10_000);
        assertThat(counts()).containsExactly(15L, 15L, 0L);

        hosts.blocked.clear();
        hosts.pass(10_000);
        assertThat(counts()).containsExactly(10L, 10L, 10L);
    }

    /** Restarts host 3 with a state machine that does not apply its log. Its transport spreads before it has groups. */
    private void restartWithABlockedStateMachine() {
        start(true);
        hosts.kill(3);
        hosts.pass(5_000);
        hosts.blocked.add(new WorkerOf(3, 30, Applier.class));
        groups().forEach(group -> hosts.start(3, group));
        hosts.pass(20_000);
        assertThat(counts()).containsExactly(15L, 15L, 0L);
    }

    @Test
    void aRestartedHostTakesLeadersOnlyWhenItsStateMachinesHaveCaughtUp() {
        restartWithABlockedStateMachine();

        hosts.blocked.clear();
        hosts.pass(10_000);

        assertThat(counts()).containsExactly(10L, 10L, 10L);
    }

    @Test
    void aBlockedStateMachineKeepsLeadersAwayForOnlyFiveMinutes() {
        restartWithABlockedStateMachine();

        hosts.pass(300_000);

        assertThat(counts()).containsExactly(10L, 10L, 10L);
    }

    @Test
    void aFailedGroupKeepsNoLeadersAway() {
        restartWithABlockedStateMachine();

        hosts.storage(3, 30).failSync = true;
        hosts.node(hosts.leader(30), 30).propose(Group.bytes("a"));
        hosts.pass(10_000);

        assertThat(counts()).containsExactly(10L, 10L, 10L);
    }

    /** Starts with all leaders on host 1 and a drained host 2. The first groups decline each move to host 3. */
    private void startWithDecliningGroups(int declining) {
        start(false);
        hosts.host(1).drain();
        hosts.host(3).drain();
        hosts.pass(2_000);
        hosts.lost = (group, message) -> !group.equals(SharedTransport.HOST_GROUP)
                && group.value() <= declining
                && (message.to().value() == 3 || message.from().value() == 3);
        hosts.host(1).resume();
        hosts.host(2).drain();
        hosts.pass(2_000);
        hosts.host(3).resume();
        hosts.pass(1_000);
        assertThat(counts()).containsExactly((long) groupCount, 0L, 0L);
    }

    @Test
    void groupsThatDeclineDoNotStopTheSpreading() {
        startWithDecliningGroups(15);

        spreadOn(1, 3);
        hosts.pass(10_000);

        assertThat(counts()).containsExactly(15L, 0L, 15L);
    }

    @Test
    void groupsThatDeclineDoNotStopADrain() {
        groupCount = 270;
        startWithDecliningGroups(260);

        hosts.host(1).drain();
        hosts.pass(1_000);

        assertThat(counts()).containsExactly(260L, 0L, 10L);
    }

    @Test
    void aDrainBacksOffWhenALeadershipKeepsReturning() {
        groupCount = 1;
        start(false);
        hosts.host(1).drain();
        hosts.pass(1_000);
        int returns = 0;

        // A leader of an older release does this if host 1 has the highest priority.
        for (int seconds = 0; seconds < 200; seconds += 4) {
            if (hosts.leader(1) != 1) {
                transfer(1, 1);
                returns++;
            }
            hosts.pass(4_000);
        }

        assertThat(returns).isBetween(3, 5);
        assertThat(hosts.leader(1)).isEqualTo(1);
        CompletableFuture<List<GroupId>> drained = hosts.host(1).drain();
        hosts.pass(1_000);
        assertThat(drained).isCompletedWithValue(List.of());
    }

    @Test
    void leadersSpreadOnlyWithinPriorities() {
        setPriorities(1, 1, 0);
        start(true);
        hosts.pass(5_000);

        assertThat(counts()).containsExactly(15L, 15L, 0L);
        assertAtRest();
    }

    @Test
    void theTransfersOfAUserStayForAMinute() {
        start(true);
        groups().forEach(group -> transfer(group, 2));
        hosts.pass(100);
        groups().forEach(group -> transfer(group, 1));

        hosts.pass(55_000);
        assertThat(counts()).containsExactly(30L, 0L, 0L);
        hosts.pass(15_000);
        assertThat(counts()).containsExactly(10L, 10L, 10L);
    }

    private void transfer(long group, long host) {
        hosts.node(hosts.leader(group), group).transferLeadership(NodeId.of(host), Duration.ofSeconds(1));
    }

    @Test
    void aDrainLosesNoCommandAndItsLeadersReturnAfterIt() {
        start(true);
        List<CompletableFuture<String>> writes = new ArrayList<>();
        hosts.maxDelayMillis = 10;

        CompletableFuture<List<GroupId>> drained = hosts.host(1).drain();
        for (int step = 0; step < 40; step++) {
            groups().forEach(
                            group -> writes.add(hosts.node(1 + group % 2, group).propose(Group.bytes("a"))));
            hosts.pass(10);
        }
        hosts.maxDelayMillis = 0;
        hosts.pass(5_000);

        assertThat(drained).isCompletedWithValue(List.of());
        // This network reorders messages, so a follower can apply its command before it learns the index.
        assertThat(writes)
                .allMatch(CompletableFuture::isDone)
                .filteredOn(CompletableFuture::isCompletedExceptionally)
                .allSatisfy(
                        write -> assertThatThrownBy(write::join).hasMessageContaining("after this node had applied"));
        assertThat(counts()).containsExactly(0L, 15L, 15L);
        assertAtRest();

        hosts.host(1).resume();
        hosts.pass(10_000);
        assertThat(counts()).containsExactly(10L, 10L, 10L);
    }

    @Test
    void aDrainOutranksThePriorityOfItsHost() {
        setPriorities(1, 0, 0);
        start(true);

        hosts.host(1).drain();
        hosts.pass(8_000);
        assertThat(counts()).containsExactly(0L, 15L, 15L);
        assertAtRest();

        hosts.host(1).resume();
        hosts.pass(1_000);
        assertThat(counts()).containsExactly(30L, 0L, 0L);
    }

    @Test
    void aDrainingHostWinsNoElectionThatAnotherCanWin() {
        start(true);
        hosts.host(1).drain();
        hosts.pass(2_000);
        long terms = terms();

        hosts.kill(2);
        hosts.pass(3_000);

        assertThat(counts()).containsExactly(0L, 0L, 30L);
        assertThat(terms() - terms).isEqualTo(15);
    }

    @Test
    void aDrainReportsTheGroupsWithoutASuccessor() {
        setPriorities(0, MemberInfo.NEVER_LEADS, MemberInfo.NEVER_LEADS);
        start(true);

        CompletableFuture<List<GroupId>> drained = hosts.host(1).drain();
        hosts.pass(300);

        assertThat(drained).isCompletedWithValue(groups().mapToObj(GroupId::new).toList());
        assertAtRest();
    }

    @Test
    void aDrainTriesAnotherTargetAndThenStopsBlockingTheGroup() {
        startUneven();
        hosts.lost = (group, message) ->
                message instanceof TimeoutNow && (message.to().value() == 2 || group.value() == 1);

        CompletableFuture<List<GroupId>> drained = hosts.host(1).drain();
        hosts.pass(5_000);

        assertThat(drained).isCompletedWithValue(List.of(new GroupId(1)));
        assertThat(counts()).containsExactly(1L, 0L, 29L);
        assertAtRest();
    }

    @Test
    void eachGroupOfADeadHostElectsOnceWithoutATimeout() {
        groupCount = 1_000;
        VirtualHosts.ALL.forEach(host -> groups().forEach(group -> hosts.start(host, group)));
        hosts.pass(3_000);
        groups().filter(group -> group % 2 == 0)
                .forEach(group -> hosts.node(1, group).propose(Group.bytes("a")));
        hosts.pass(1_000);
        long lost = counts().get(0);
        long terms = terms();
        hosts.groupMessages = 0;

        hosts.kill(1);
        hosts.reportUnreachable(1);
        hosts.pass(0);

        assertThat(terms() - terms).isEqualTo(lost).isPositive();
        assertThat(hosts.groupMessages).isLessThan(15 * lost);
        assertThat(counts().get(1)).isBetween(400L, 600L);
        hosts.pass(2_000);
        assertThat(terms() - terms).isEqualTo(lost);
    }

    @Test
    void aLimpingHostLosesItsBusyLeadersAndGetsThemBackMuchLater() {
        start(true);
        for (int i = 0; i < 40; i++) {
            groups().forEach(group -> hosts.node(2, group).propose(Group.bytes("a")));
            hosts.paused = 1;
            hosts.pass(240);
            hosts.paused = 0;
            hosts.pass(10);
        }
        assertThat(counts().get(0)).isZero();
        hosts.pass(40_000);
        assertThat(counts().get(0)).isZero();
        hosts.pass(30_000);
        assertThat(counts()).containsExactly(10L, 10L, 10L);
    }
}
