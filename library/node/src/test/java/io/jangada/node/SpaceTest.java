package io.jangada.node;

import static io.jangada.node.Group.idOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.NodeStatus.Health;
import io.jangada.api.StorageSpace;
import io.jangada.api.error.OverloadedException;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.DiskStall;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.model.SpaceLevel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A group whose disks fill up: the nodes reject commands, serve everything else, and recover when there is space. */
class SpaceTest {
    private static final long RESERVE = 1_000;

    private final Group group = new Group(3, true);
    private final LocalNode<String> leader = group.elect();
    private final LocalNode<String> follower = group.followerOf(leader);

    private void set(LocalNode<String> node, SpaceLevel level, long usable) {
        group.storage(idOf(node)).space = new StorageSpace("/data", usable, RESERVE, level);
    }

    /** Sets the free space of these nodes and lets them measure it. */
    private void measure(SpaceLevel level, long usable, List<LocalNode<String>> nodes) {
        nodes.forEach(node -> {
            set(node, level, usable);
            // A restart is necessary, because the journal measures a storage without limits only once.
            group.restart(idOf(node));
        });
        group.settle();
    }

    private static OverloadedException refusal(CompletableFuture<String> proposal) {
        assertThat(Outcome.failureOf(proposal)).isInstanceOf(OverloadedException.class);
        return (OverloadedException) Outcome.failureOf(proposal);
    }

    private LocalNode<String> electWithAll(SpaceLevel level, long usable) {
        measure(level, usable, List.copyOf(group.nodes.values()));
        return group.elect();
    }

    @Test
    void commandsAreRejectedWithTheSizesWhileReadsContinue() {
        LocalNode<String> now = electWithAll(SpaceLevel.SCARCE, 800);
        CompletableFuture<String> refused = now.propose(Group.bytes("a"));
        CompletableFuture<Long> read = now.readBarrier();
        CompletableFuture<Long> readElsewhere = group.followerOf(now).readBarrier();
        group.pass(100);
        assertThat(refusal(refused).limit()).isEqualTo(OverloadedException.Limit.SPACE);
        assertThat(refusal(refused)).hasMessageContainingAll("/data", "800 bytes", "1000", "free space");
        assertThat(refusal(refused).safeToRetry()).isTrue();
        assertThat(read).isCompleted();
        assertThat(readElsewhere).isCompleted();
        assertThat(now.status().health()).isEqualTo(Health.RUNNING);
        assertThat(now.status().disk().space().usableBytes()).isEqualTo(800);
    }

    @Test
    void commandsThatFreeSpaceAreAcceptedUntilTheDiskIsFull() {
        LocalNode<String> now = electWithAll(SpaceLevel.EXHAUSTED, 300);
        CompletableFuture<String> atTheLeader = now.propose(Group.bytes("delete a"));
        group.settle();
        CompletableFuture<String> forwarded = group.followerOf(now).propose(Group.bytes("delete b"));
        group.settle();
        assertThat(atTheLeader).isCompletedWithValue("delete a#1");
        assertThat(forwarded).isCompletedWithValue("delete b#2");
        group.nodes.values().forEach(node -> set(node, SpaceLevel.EXHAUSTED, 100));
        group.pass(1_100);
        CompletableFuture<String> refused = now.propose(Group.bytes("delete c"));
        group.settle();
        assertThat(refusal(refused)).hasMessageContaining("100 bytes");
    }

    @Test
    void aForwardedCommandIsRejectedIfTheLeadersDiskIsFull() {
        LocalNode<String> now = electWithAll(SpaceLevel.SCARCE, 800);
        CompletableFuture<String> forwarded = group.followerOf(now).propose(Group.bytes("a"));
        group.settle();
        assertThat(refusal(forwarded).limit()).isEqualTo(OverloadedException.Limit.SPACE);
        assertThat(refusal(forwarded)).hasMessageContaining("node " + idOf(now));
    }

    @Test
    void commandsAreAcceptedAgainWithoutARestartAndSnapshotsAlways() {
        CompletableFuture<String> before = leader.propose(Group.bytes("before"));
        group.settle();
        assertThat(before).isCompleted();
        LocalNode<String> now = electWithAll(SpaceLevel.EXHAUSTED, 300);
        CompletableFuture<SnapshotMeta> snapshot = now.takeSnapshot();
        CompletableFuture<String> refused = now.propose(Group.bytes("a"));
        group.settle();
        assertThat(snapshot).isCompleted();
        assertThat(refusal(refused).limit()).isEqualTo(OverloadedException.Limit.SPACE);
        group.nodes.values().forEach(node -> set(node, SpaceLevel.AMPLE, 2_000));
        group.pass(1_100);
        CompletableFuture<String> taken = now.propose(Group.bytes("b"));
        group.settle();
        assertThat(taken).isCompleted();
    }

    @Test
    void aFollowerWithoutSpaceFallsBehindAndCatchesUp() {
        measure(SpaceLevel.EXHAUSTED, 300, List.of(follower));
        LocalNode<String> now = group.elect();
        NodeId full = idOf(follower);
        LocalNode<String> without = group.node(full.value());
        assertThat(now).as("the seed elects another leader").isNotSameAs(without);
        CompletableFuture<String> a = now.propose(Group.bytes("a"));
        CompletableFuture<String> there = without.propose(Group.bytes("there"));
        group.pass(3_000);
        assertThat(a).isCompleted();
        assertThat(refusal(there)).hasMessageContaining("300 bytes");
        assertThat(group.machine(full).applied).isEmpty();
        assertThat(without.status().health()).isEqualTo(Health.RUNNING);
        set(without, SpaceLevel.AMPLE, 2_000);
        group.pass(2_500);
        assertThat(group.machine(full).applied).containsExactly("a");
    }

    @Test
    void statusListenersGetEachSpaceLevelOnce() {
        List<SpaceLevel> levels = new ArrayList<>();
        measure(SpaceLevel.AMPLE, 5_000, List.of(follower));
        LocalNode<String> node = group.node(idOf(follower).value());
        node.onStatusChange(status -> {
            SpaceLevel level = status.disk().space().level();
            if (levels.isEmpty() || levels.get(levels.size() - 1) != level) {
                levels.add(level);
            }
        });
        group.pass(1_100);
        for (SpaceLevel level : List.of(SpaceLevel.SCARCE, SpaceLevel.EXHAUSTED, SpaceLevel.AMPLE)) {
            set(node, level, 900);
            group.pass(2_200);
        }
        assertThat(levels).containsExactly(SpaceLevel.AMPLE, SpaceLevel.SCARCE, SpaceLevel.EXHAUSTED, SpaceLevel.AMPLE);
    }

    @Test
    void aStorageWithoutLimitsIsMeasuredOnce() {
        group.pass(10_000);
        assertThat(group.storage(idOf(leader)).spaceAsked).isEqualTo(1);
        assertThat(leader.status().disk().stall()).isEqualTo(DiskStall.NONE);
    }

    @Test
    void aLeaderWithAFullDiskTransfersToTheVoterWithSpace() {
        measure(SpaceLevel.SCARCE, 800, List.of(group.node(1), group.node(2)));
        group.pass(5_000);
        group.elect().transferLeadership(NodeId.of(1), Duration.ofSeconds(5));
        long term = group.node(1).status().raft().term();
        group.pass(30_000);
        assertThat(group.node(3).status().raft().leads()).isTrue();
        assertThat(group.node(3).status().raft().term()).isEqualTo(term + 2);
        CompletableFuture<NodeId> request = group.node(2).requestTransfer(NodeId.of(2), Duration.ofSeconds(3));
        group.pass(3_000);
        assertThat(Outcome.failureOf(request)).hasMessageContaining("free disk space");
    }

    @Test
    void theLeadershipStaysIfAllDisksAreFull() {
        RaftStatus before = electWithAll(SpaceLevel.SCARCE, 800).status().raft();
        group.pass(30_000);
        assertThat(group.elect().status().raft().term()).isEqualTo(before.term());
    }

    @Test
    void commandsAreRejectedWhileNoQuorumHasSpace() {
        LocalNode<String> now = electWithAll(SpaceLevel.AMPLE, 2_000);
        group.nodes.values().stream().filter(node -> node != now).forEach(node -> set(node, SpaceLevel.EXHAUSTED, 300));
        group.pass(1_100);
        CompletableFuture<String> refused = now.propose(Group.bytes("a"));
        CompletableFuture<String> deletion = now.propose(Group.bytes("delete a"));
        group.pass(6_000);
        assertThat(refusal(refused).limit()).isEqualTo(OverloadedException.Limit.SPACE);
        assertThat(deletion).isCompletedWithValue("delete a#1");

        set(group.followerOf(now), SpaceLevel.SCARCE, 800);
        group.pass(1_100);
        CompletableFuture<String> accepted = now.propose(Group.bytes("b"));
        group.settle();
        assertThat(accepted).isCompletedWithValue("b#2");

        group.cutOff.add(idOf(group.followerOf(now)));
        group.pass(1_100);
        CompletableFuture<String> withoutVoter = now.propose(Group.bytes("c"));
        group.settle();
        assertThat(refusal(withoutVoter).limit()).isEqualTo(OverloadedException.Limit.SPACE);
    }
}
