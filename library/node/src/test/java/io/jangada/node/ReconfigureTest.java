package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.RuntimeSettings;
import io.jangada.core.config.Options;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import io.jangada.core.model.NodeId;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Settings that change while the nodes run. */
class ReconfigureTest {
    private final Group group = new Group(3, true);
    private final LocalNode<String> leader = group.elect();
    private final NodeId id = leader.status().raft().self();

    private void propose(int commands) {
        List<CompletableFuture<String>> results = leader.proposeAll(Collections.nCopies(commands, Group.bytes("abc")));
        group.pass(10);
        assertThat(results.get(commands - 1)).isCompleted();
    }

    private void setTiming(Timing timing) {
        for (LocalNode<String> node : group.nodes.values()) {
            node.reconfigure(settings -> settings.withTiming(timing));
            group.pass(1_100);
        }
    }

    @Test
    void aSlowerTimingKeepsTheLeaderAndTakesEffect() {
        long term = leader.status().raft().term();
        setTiming(Timing.ofMillis(200, 3_000, 6_000));
        long sent = group.sent;
        group.pass(2_000);
        assertThat(group.sent - sent).as("ten rounds with two followers").isEqualTo(40);
        group.cutOff.add(id);
        group.pass(2_500);
        assertThat(group.nodes.values())
                .allMatch(node -> node.status().raft().leader().equals(id));
        assertThat(leader.status().raft().term()).isEqualTo(term);
    }

    @Test
    void aFasterTimingReplacesALeaderSooner() {
        setTiming(Timing.ofMillis(20, 100, 200));
        group.cutOff.add(id);
        long startNanos = group.nowNanos;
        group.elect();
        assertThat(group.nowNanos - startNanos).isLessThan(400 * Group.MILLISECOND);
    }

    @Test
    void aFasterTimingAlsoShortensTheTimeoutThatIsRunning() {
        setTiming(Timing.ofMillis(50, 30_000, 60_000));
        group.cutOff.add(id);
        group.pass(100);
        long startNanos = group.nowNanos;
        group.nodes
                .values()
                .forEach(node -> node.reconfigure(settings -> settings.withTiming(Timing.ofMillis(50, 100, 200))));
        group.elect();
        assertThat(group.nowNanos - startNanos).isLessThan(1_000 * Group.MILLISECOND);
    }

    @Test
    void aRequestTimeoutAppliesToLaterRequests() {
        group.cutOff.add(id);
        CompletableFuture<Long> earlier = leader.readBarrier();
        leader.reconfigure(settings -> settings.withRequestTimeout(Duration.ofMillis(100)));
        CompletableFuture<Long> later = leader.readBarrier();
        group.pass(300);
        assertThat(later).isCompletedExceptionally();
        assertThat(earlier).isNotDone();
    }

    @Test
    void snapshotsFollowTheNewPolicyAndLimits() {
        propose(30);
        leader.reconfigure(
                settings -> settings.withSnapshotEntries(20).withSnapshotLimits(new SnapshotLimits(3, 64, 64)));
        group.pass(10);
        assertThat(leader.status().raft().snapshotIndex()).isEqualTo(31);
        assertThat(leader.status().raft().firstIndex()).isEqualTo(29);
    }

    @Test
    void anOpenTransferGetsTheNewSpeed() {
        LocalNode<String> follower = group.followerOf(leader);
        group.cutOff.add(follower.status().raft().self());
        leader.reconfigure(
                settings -> settings.withSnapshotEntries(20).withSnapshotLimits(new SnapshotLimits(0, 64, 64)));
        propose(300);
        group.cutOff.clear();
        group.pass(3_000);
        assertThat(follower.status().appliedIndex()).isLessThan(300);
        leader.reconfigure(settings -> settings.withSnapshotLimits(new SnapshotLimits(0, 64, 1 << 20)));
        group.pass(1_500);
        assertThat(follower.status().appliedIndex()).isEqualTo(301);
    }

    @Test
    void anIntervalCausesASnapshotOnlyAfterNewEntries() {
        Worker applier = leader.workers().get(2);
        leader.reconfigure(settings -> settings.withSnapshotInterval(Duration.ofSeconds(1)));
        group.settle();
        assertThat(applier.runOnce(group.nowNanos)).isEqualTo(group.nowNanos + 1_000 * Group.MILLISECOND);
        group.pass(990);
        assertThat(group.snapshots(id).taken).isZero();
        group.pass(3_000);
        assertThat(group.snapshots(id).taken).isEqualTo(1);
        assertThat(applier.runOnce(group.nowNanos)).isEqualTo(Long.MAX_VALUE);
        propose(1);
        group.pass(1_010);
        assertThat(group.snapshots(id).taken).isEqualTo(2);
    }

    private static void assertRejects(LocalNode<String> node, String why, UnaryOperator<RuntimeSettings> change) {
        RuntimeSettings before = node.settings();
        assertThatThrownBy(() -> node.reconfigure(settings -> change.apply(settings.withSnapshotBytes(7))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why);
        assertThat(node.settings()).isEqualTo(before);
    }

    @Test
    void anUnsafeChangeIsRejectedAsAWhole() {
        assertRejects(leader, "would depose", settings -> settings.withTiming(Timing.ofMillis(600, 6_000, 9_000)));
        assertRejects(leader, "would depose", settings -> settings.withTiming(Timing.ofMillis(4, 40, 80)));
        assertRejects(leader, "maxChunkBytes", settings -> settings.withSnapshotLimits(SnapshotLimits.DEFAULT));
        assertRejects(leader, "requestTimeout", settings -> settings.withRequestTimeout(Duration.ZERO));
        assertRejects(leader, "interval", settings -> settings.withSnapshotInterval(Duration.ofSeconds(-1)));
    }

    @Test
    void theLengthOfALeaseCannotChange() {
        Options leases = Options.DEFAULT.withLeaseReads(true);
        LocalNode<String> node = new Group(new Group.Setup(1, leases, SnapshotPolicy.ON_REQUEST)).elect();
        assertRejects(node, "lease", settings -> settings.withTiming(Timing.ofMillis(50, 400, 1_000)));
        assertRejects(node, "lease", settings -> settings.withTiming(Timing.ofMillis(50, 600, 1_000)));
        node.reconfigure(settings -> settings.withTiming(Timing.ofMillis(100, 500, 2_000)));
        assertThat(node.settings().timing()).isEqualTo(Timing.ofMillis(100, 500, 2_000));
    }
}
