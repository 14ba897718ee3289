package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.MetricsListener;
import io.jangada.core.config.Options;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.RoleName;
import io.jangada.core.model.SnapshotMeta;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The metrics have the times and sizes of each stage. */
class MetricsTest {
    private static final long MS = Group.MILLISECOND;

    /** Writes each call as a line. Leaves out calls that come in each turn or second. */
    private static final class Lines implements MetricsListener {
        final List<String> lines = new ArrayList<>();
        final List<String> members = new ArrayList<>();

        private void add(String what, long size, long nanos) {
            lines.add(what + " " + size + " " + nanos / MS + "ms");
        }

        @Override
        public void commandsTaken(int commands, long nanos) {
            add("taken", commands, nanos);
        }

        @Override
        public void commandsCommitted(int commands, long nanos) {
            add("committed", commands, nanos);
        }

        @Override
        public void commandsCompleted(int commands, long nanos) {
            add("completed", commands, nanos);
        }

        @Override
        public void entriesWritten(int entries, long bytes, long writeNanos, long syncNanos) {
            add("written", entries, writeNanos + syncNanos);
            assertThat(bytes).isGreaterThanOrEqualTo(entries);
        }

        @Override
        public void entriesApplied(long entries, long nanos) {
            add("applied", entries, nanos);
        }

        @Override
        public void roleChanged(RoleName role, long term) {
            add(role.name(), term, 0);
        }

        @Override
        public void leaderFound(long term, long nanos) {
            add("leader", term, nanos);
        }

        @Override
        public void memberMeasured(long member, long missingEntries, long unheardForNanos) {
            members.add(member + ": " + missingEntries);
        }

        @Override
        public void snapshotSending(long member, long sentBytes, long totalBytes) {
            add("sending to " + member, 100 * sentBytes / totalBytes, 0);
        }

        @Override
        public void snapshotReceiving(long receivedBytes, long totalBytes) {
            add("receiving", 100 * receivedBytes / totalBytes, 0);
        }

        @Override
        public void snapshotRestored(long bytes, long nanos) {
            add("restored", bytes, nanos);
        }
    }

    private final Group group = new Group(new Group.Setup(2, Options.DEFAULT, SnapshotPolicy.ON_REQUEST));
    private final Lines metrics = new Lines();

    @Test
    void batchesAndCommandsWithPositionsAreMeasuredFromTheirCall() {
        LocalNode<String> leader = group.elect();
        group.settle();
        leader.addMetricsListener(metrics);
        List<?> unusedBatch = leader.proposeAll(List.of(Group.bytes("a"), Group.bytes("b")));
        group.settle();
        leader.proposeForPosition(Group.bytes("c"));
        group.settle();
        assertThat(metrics.lines).contains("taken 2 0ms", "taken 1 0ms");
    }

    @Test
    void eachStageOfACommandIsMeasured() {
        LocalNode<String> leader = group.elect();
        LocalNode<String> follower = group.followerOf(leader);
        group.settle();
        leader.addMetricsListener(metrics);
        group.paused.add(follower.status().raft().self());
        CompletableFuture<String> first = leader.propose(Group.bytes("a"));
        CompletableFuture<String> second = leader.propose(Group.bytes("b"));
        group.nowNanos += 3 * MS;
        group.settle();
        assertThat(metrics.lines).containsExactly("taken 2 3ms", "written 2 0ms");
        group.nowNanos += 4 * MS;
        group.paused.clear();
        group.settle();
        assertThat(first).isCompleted();
        assertThat(second).isCompleted();
        assertThat(metrics.lines)
                .containsExactly("taken 2 3ms", "written 2 0ms", "committed 2 4ms", "applied 2 0ms", "completed 2 7ms");
    }

    @Test
    void electionsAndMissingEntriesAreMeasured() {
        group.nodes.values().forEach(node -> node.addMetricsListener(metrics));
        LocalNode<String> leader = group.elect();
        long term = leader.status().raft().term();
        assertThat(metrics.lines).contains("CANDIDATE " + term + " 0ms", "LEADER " + term + " 0ms");
        assertThat(metrics.lines).anyMatch(line -> line.matches("leader " + term + " [0-9]{3,}ms"));
        NodeId follower = group.followerOf(leader).status().raft().self();
        group.cutOff.add(follower);
        leader.propose(Group.bytes("a"));
        metrics.members.clear();
        group.pass(900);
        assertThat(metrics.members).containsExactly(follower.value() + ": 1");
    }

    @Test
    void theTransferOfASnapshotIsMeasured() {
        LocalNode<String> leader = group.elect();
        for (int i = 0; i < 100; i++) {
            leader.propose(Group.bytes("c" + i));
            group.settle();
        }
        CompletableFuture<SnapshotMeta> taken = leader.takeSnapshot();
        group.settle();
        long bytes = taken.join().sizeBytes();
        leader.addMetricsListener(metrics);
        NodeId joining = NodeId.of(9);
        LocalNode<String> added = group.add(joining);
        added.addMetricsListener(metrics);
        MembershipStep add = new MembershipStep.AddVoter(joining, MemberInfo.UNKNOWN);
        CompletableFuture<MembershipAt> change =
                leader.changeMembership(MembershipChange.of(add), Duration.ofSeconds(5));
        group.pass(5_000);
        assertThat(change).isCompleted();
        assertThat(metrics.lines).contains("sending to 9 100 0ms", "receiving 100 0ms", "restored " + bytes + " 0ms");
        Lines late = new Lines();
        added.addMetricsListener(late);
        assertThat(late.lines).containsExactly("restored " + bytes + " 0ms");
    }

    @Test
    void aFailingListenerIsRemoved() {
        LocalNode<String> leader = group.elect();
        leader.addMetricsListener(new MetricsListener() {
            @Override
            public void commandsTaken(int commands, long nanos) {
                metrics.lines.add("called");
                throw new IllegalStateException("test");
            }
        });
        for (int i = 0; i < 2; i++) {
            CompletableFuture<String> done = leader.propose(Group.bytes("a"));
            group.settle();
            assertThat(done).isCompleted();
        }
        assertThat(metrics.lines).containsExactly("called");
    }
}
