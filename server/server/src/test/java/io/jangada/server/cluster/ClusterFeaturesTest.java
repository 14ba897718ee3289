package io.jangada.server.cluster;

import static io.jangada.server.cluster.ClusterFeature.ALARMS;
import static io.jangada.server.cluster.ClusterFeature.LEASES;
import static io.jangada.server.cluster.ClusterFeature.SNAPSHOT_FILES;
import static io.jangada.server.cluster.ClusterFeature.STATE_MARKS;
import static io.jangada.server.cluster.ClusterFeature.USERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.spi.Clock;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ClusterFeaturesTest {
    private static final NodeId VOTER = NodeId.of(1);
    private static final NodeId LEARNER = NodeId.of(2);

    private volatile Membership membership = Membership.NONE;
    private final ClusterFeatures features = new ClusterFeatures(() -> membership);

    /** Sets a membership with a voter of this version and a learner with this field in its address. */
    private void setMembers(long identity, String levelOfLearner) {
        Map<NodeId, MemberInfo> info = Map.of(
                VOTER, MemberInfo.at("peers=http://a:1 level=" + ClusterFeatures.OWN_LEVEL),
                LEARNER, MemberInfo.at("peers=http://b:1 " + levelOfLearner));
        membership = new Membership(
                List.of(VOTER), List.of(LEARNER), List.of(), new TreeMap<>(), new TreeMap<>(info), identity);
    }

    private List<ClusterFeature> available() {
        return Arrays.stream(ClusterFeature.values())
                .filter(features::isAvailable)
                .toList();
    }

    @Test
    void aNodeThatKnowsNoMembersHasNoFeatures() {
        assertThat(available()).isEmpty();
    }

    @Test
    void aMemberOfTheFirstReleaseBlocksAllFeatures() {
        setMembers(0, "");
        assertThat(available()).isEmpty();
        assertThat(features.membersWithout(LEASES)).containsExactly(LEARNER);
    }

    @Test
    void theIdentityProvesLevelOneAlsoForAMemberThatWasNotStarted() {
        setMembers(7, "");
        assertThat(available()).containsExactly(LEASES, ALARMS, STATE_MARKS);
        assertThat(features.membersWithout(LEASES)).isEmpty();
        assertThat(features.membersWithout(USERS)).containsExactly(LEARNER);
    }

    @Test
    void theLowestLevelDecides() {
        setMembers(7, "level=2");
        assertThat(available()).containsExactly(LEASES, ALARMS, STATE_MARKS, USERS);
        setMembers(7, "level=3");
        assertThat(available()).containsExactly(LEASES, ALARMS, STATE_MARKS, USERS);
        setMembers(7, "level=4");
        assertThat(available()).containsExactly(LEASES, ALARMS, STATE_MARKS, USERS, SNAPSHOT_FILES);
        setMembers(7, "level=" + (ClusterFeatures.OWN_LEVEL + 1));
        assertThat(available()).containsExactly(ClusterFeature.values());
    }

    @Test
    void aWaitEndsWithTheAnnouncementOrTheTimeout() throws Exception {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try {
            setMembers(7, "");
            CompletableFuture<Boolean> patient =
                    new Polling(Clock.SYSTEM, timer).until(() -> features.isAvailable(USERS), Duration.ofDays(1));
            assertThat(new Polling(Clock.SYSTEM, timer)
                            .until(() -> features.isAvailable(USERS), Duration.ofMillis(10))
                            .get(1, TimeUnit.MINUTES))
                    .isFalse();
            assertThat(patient).isNotDone();
            setMembers(7, "level=2");
            assertThat(patient.get(1, TimeUnit.MINUTES)).isTrue();
        } finally {
            timer.shutdownNow();
        }
    }
}
