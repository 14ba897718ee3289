package io.jangada.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.RaftStatus;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.seeds.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Simulates large messages on slow links, which delay the rows of a group that has just changed. */
class DelayedRowsTest {
    private static final long GROUP = 1;
    private static final long OTHER_GROUP = 2;

    enum Change {
        NEW_HOSTS,
        NEW_GROUP,
        TRANSFER,
        RESTARTED_REPLICA,
        RESTARTED_HOST
    }

    enum Failure {
        STOPPED_LEADER,
        RESTARTED_LEADER,
        LEADER_RECEIVES_NOTHING,
        STOPPED_FOLLOWERS
    }

    @ParameterizedTest
    @EnumSource
    void aLeaderThatAllMembersKnowStays(Change change) {
        for (int seed = 1; seed <= Seeds.count(100); seed++) {
            VirtualHosts hosts = hosts(seed);
            Random random = hosts.random;
            make(change, hosts);
            RaftStatus before = awaitLeader(hosts, List.of(1, 2));
            hosts.pass(random.nextBoolean() ? 0 : random.nextInt(100));
            for (int left = 1 + random.nextInt(3); left > 0; left--) {
                hosts.sendLarge(1 + random.nextInt(2), 500 + random.nextInt(2_000));
                hosts.pass(random.nextInt(random.nextBoolean() ? 150 : 1_000));
            }
            for (int step = 0; step < 90; step++) {
                hosts.pass(100);
                assertThat(List.of(status(hosts, 1), status(hosts, 2)))
                        .as("seed %d", seed)
                        .allMatch(now ->
                                now.term() == before.term() && now.leader().equals(before.leader()));
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void theBytesOfOtherGroupsHideNoFailure(Failure failure) {
        for (int seed = 1; seed <= Seeds.count(20); seed++) {
            VirtualHosts hosts = hosts(seed);
            for (int host : VirtualHosts.ALL) {
                hosts.start(host, GROUP);
                hosts.start(host, OTHER_GROUP);
            }
            RaftStatus before = awaitLeader(hosts, VirtualHosts.ALL);
            long leader = before.leader().value();
            hosts.pass(hosts.random.nextInt(200));
            long follower = leader % 3 + 1;
            boolean leaderFails = failure != Failure.STOPPED_FOLLOWERS;
            switch (failure) {
                case STOPPED_LEADER -> hosts.stop(leader, GROUP);
                case RESTARTED_LEADER -> {
                    hosts.stop(leader, GROUP);
                    hosts.start(leader, GROUP);
                }
                case LEADER_RECEIVES_NOTHING ->
                    hosts.lost = (group, message) -> message.to().value() == leader;
                case STOPPED_FOLLOWERS -> List.of(follower, follower % 3 + 1).forEach(host -> hosts.stop(host, GROUP));
            }
            for (int i = 0; i < 4; i++) {
                hosts.sendLarge(leaderFails ? leader : follower, 2_000);
                hosts.pass(2_000);
            }
            assertThat(status(hosts, leaderFails ? follower : leader))
                    .as("seed %d", seed)
                    .matches(now -> leaderFails ? now.term() > before.term() : !now.leads());
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 10, 50, 1100", "0, 200, 200, 2000", "2000, 8000, 8000, 1100"})
    void aFollowerLeavesAStoppedLeaderInTime(int ageMillis, int messageMillis, int periodMillis, int limitMillis) {
        for (int seed = 1; seed <= Seeds.count(40); seed++) {
            VirtualHosts hosts = hosts(seed);
            startBoth(hosts, OTHER_GROUP);
            startBoth(hosts, GROUP);
            NodeId leader = awaitLeader(hosts, List.of(1, 2)).leader();
            hosts.pass(ageMillis);
            hosts.stop(leader.value(), GROUP);
            hosts.pass(100);
            for (int millis = 0; millis < limitMillis; millis += 50) {
                hosts.sendLarge(leader.value(), millis % periodMillis == 0 ? messageMillis + 10 : 0);
                hosts.pass(50);
            }
            assertThat(status(hosts, 3 - leader.value()).leader())
                    .as("seed %d", seed)
                    .isNotEqualTo(leader);
        }
    }

    @Test
    void aLeaderStaysIfAReturningFollowerSendsALargeMessage() {
        for (int seed = 1; seed <= Seeds.count(20); seed++) {
            VirtualHosts hosts = hosts(seed);
            for (int host : VirtualHosts.ALL) {
                hosts.start(host, GROUP);
                hosts.start(host, OTHER_GROUP);
            }
            long leader = awaitLeader(hosts, VirtualHosts.ALL).leader().value();
            long follower = leader % 3 + 1;
            hosts.stop(follower, GROUP);
            hosts.pass(2_000);
            hosts.start(follower, GROUP);
            awaitLeader(hosts, VirtualHosts.ALL);
            hosts.kill(follower % 3 + 1);
            hosts.sendLarge(follower, 3_000);
            hosts.pass(2_500);
            assertThat(status(hosts, leader).leads()).as("seed %d", seed).isTrue();
        }
    }

    @Test
    void aLeaderStaysIfBothHostsSendBeforeTheFirstHeartbeatOfTheFollower() {
        for (int seed = 1; seed <= Seeds.count(20); seed++) {
            VirtualHosts hosts = hosts(seed);
            hosts.lost = (group, message) -> group.equals(HostHeartbeats.GROUP);
            startBoth(hosts, GROUP);
            NodeId leader = awaitLeader(hosts, List.of(1, 2)).leader();
            hosts.lost = (group, message) -> false;
            hosts.sendLarge(3 - leader.value(), 4_000);
            hosts.pass(1_000);
            hosts.sendLarge(leader.value(), 3_000);
            hosts.pass(2_000);
            assertThat(status(hosts, 3 - leader.value()).leader())
                    .as("seed %d", seed)
                    .isEqualTo(leader);
        }
    }

    private static VirtualHosts hosts(int seed) {
        VirtualHosts hosts = new VirtualHosts(new SplittableRandom(seed).nextLong());
        hosts.latencyMillis = 10 * hosts.random.nextInt(4);
        return hosts;
    }

    private static void make(Change change, VirtualHosts hosts) {
        if (change != Change.NEW_HOSTS) {
            startBoth(hosts, OTHER_GROUP);
        }
        startBoth(hosts, GROUP);
        if (change == Change.NEW_HOSTS || change == Change.NEW_GROUP) {
            return;
        }
        long leader = awaitLeader(hosts, List.of(1, 2)).leader().value();
        long follower = 3 - leader;
        hosts.pass(1_000 + hosts.random.nextInt(1_000));
        if (change == Change.TRANSFER) {
            var transfer = hosts.node(leader, GROUP).transferLeadership(NodeId.of(follower), Duration.ofSeconds(5));
            while (!transfer.isDone()) {
                hosts.pass(10);
            }
            return;
        }
        if (change == Change.RESTARTED_HOST) {
            hosts.kill(follower);
        } else {
            hosts.stop(follower, GROUP);
        }
        hosts.pass(hosts.random.nextBoolean() ? hosts.random.nextInt(100) : 2_000 + hosts.random.nextInt(1_000));
        hosts.start(follower, GROUP);
    }

    private static void startBoth(VirtualHosts hosts, long group) {
        hosts.membership = Membership.ofVoters(NodeId.of(1), NodeId.of(2));
        hosts.start(1, group);
        hosts.pass(hosts.random.nextInt(2_000));
        hosts.start(2, group);
    }

    private static RaftStatus awaitLeader(VirtualHosts hosts, List<Integer> members) {
        for (int step = 0; step < 2_000; step++) {
            hosts.pass(10);
            NodeId leader = status(hosts, 1).leader();
            if (!leader.isNone()
                    && members.stream()
                            .allMatch(host -> status(hosts, host).leader().equals(leader))) {
                return status(hosts, leader.value());
            }
        }
        throw new AssertionError("the members agree on no leader");
    }

    private static RaftStatus status(VirtualHosts hosts, long host) {
        return hosts.node(host, GROUP).status().raft();
    }
}
