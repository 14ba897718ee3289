package io.jangada.node;

import static io.jangada.node.Group.idOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.NodeEvent;
import io.jangada.api.NodeStatus.Health;
import io.jangada.core.config.Options;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.RoleName;
import io.jangada.core.model.SnapshotMeta;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A node reports elections, members, snapshots and its end to its observers. */
class NodeEventsTest {
    private final Group group = new Group(new Group.Setup(3, Options.DEFAULT, SnapshotPolicy.ON_REQUEST));
    private final Map<NodeId, List<NodeEvent>> events = new HashMap<>();

    NodeEventsTest() {
        group.nodes.forEach((id, node) -> {
            List<NodeEvent> seen = new ArrayList<>();
            events.put(id, seen);
            node.observe(NodeEvent.class, seen::add);
        });
    }

    private <E extends NodeEvent> List<E> eventsOf(LocalNode<String> node, Class<E> type) {
        return events.getOrDefault(idOf(node), List.of()).stream()
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }

    private void propose(LocalNode<String> node, int commands) {
        for (int i = 0; i < commands; i++) {
            CompletableFuture<String> done = node.propose(Group.bytes("c" + i));
            group.settle();
            assertThat(done).isCompleted();
        }
    }

    @Test
    void anElectionIsReportedByAllNodes() {
        LocalNode<String> leader = group.elect();
        LocalNode<String> follower = group.followerOf(leader);
        group.pass(100);
        long term = leader.status().raft().term();
        assertThat(eventsOf(leader, NodeEvent.RoleChanged.class))
                .last()
                .isEqualTo(new NodeEvent.RoleChanged(RoleName.LEADER, RoleName.CANDIDATE, term));
        assertThat(eventsOf(follower, NodeEvent.VoteRequested.class))
                .last()
                .isEqualTo(new NodeEvent.VoteRequested(idOf(leader), term));
        for (LocalNode<String> node : List.of(leader, follower)) {
            assertThat(eventsOf(node, NodeEvent.TermChanged.class)).last().isEqualTo(new NodeEvent.TermChanged(term));
            assertThat(eventsOf(node, NodeEvent.LeaderChanged.class))
                    .last()
                    .isEqualTo(new NodeEvent.LeaderChanged(idOf(leader), term));
        }
    }

    @Test
    void aLeaderReportsLostAndResumedContact() {
        LocalNode<String> leader = group.elect();
        LocalNode<String> follower = group.followerOf(leader);
        group.pass(1_000);
        assertThat(eventsOf(leader, NodeEvent.Contact.class)).isEmpty();
        group.cutOff.add(idOf(follower));
        group.pass(2_000);
        assertThat(eventsOf(leader, NodeEvent.Contact.class)).singleElement().satisfies(event -> {
            assertThat(event).isInstanceOf(NodeEvent.ContactLost.class);
            assertThat(event.member()).isEqualTo(idOf(follower));
        });
        group.cutOff.clear();
        group.pass(200);
        List<NodeEvent.ContactResumed> resumed = eventsOf(leader, NodeEvent.ContactResumed.class);
        assertThat(resumed).singleElement().satisfies(event -> {
            assertThat(event.member()).isEqualTo(idOf(follower));
            assertThat(event.unheardFor()).isBetween(Duration.ofMillis(1_900), Duration.ofMillis(2_200));
        });
    }

    @Test
    void aFollowerReportsTheTimeSinceTheLastContact() {
        assertThat(group.node(1).sinceLeaderContact()).isEmpty();
        LocalNode<String> leader = group.elect();
        LocalNode<String> follower = group.followerOf(leader);
        group.pass(500);
        assertThat(leader.sinceLeaderContact()).contains(Duration.ZERO);
        assertThat(follower.sinceLeaderContact().orElseThrow()).isLessThanOrEqualTo(Duration.ofMillis(50));
        group.cutOff.add(idOf(follower));
        group.pass(3_000);
        assertThat(follower.sinceLeaderContact().orElseThrow())
                .isBetween(Duration.ofMillis(3_000), Duration.ofMillis(3_050));
    }

    @Test
    void aRemovedNodeSaysSo() {
        LocalNode<String> leader = group.elect();
        LocalNode<String> follower = group.followerOf(leader);
        MembershipChange change = MembershipChange.of(new MembershipStep.Remove(idOf(follower)));
        CompletableFuture<MembershipAt> removed = leader.changeMembership(change, Duration.ofSeconds(5));
        assertThat(follower.status().removed()).isFalse();
        group.pass(2_000);
        assertThat(removed).isCompleted();
        assertThat(follower.status().removed()).isTrue();
        assertThat(leader.status().removed()).isFalse();
        assertThat(eventsOf(follower, NodeEvent.Removed.class))
                .containsExactly(new NodeEvent.Removed(follower.status().raft().membership()));
        assertThat(eventsOf(leader, NodeEvent.MembershipChanged.class))
                .last()
                .satisfies(event -> assertThat(event.membership()).isEqualTo(removed.join()));
    }

    @Test
    void bothSidesReportASnapshotTransfer() {
        LocalNode<String> leader = group.elect();
        LocalNode<String> follower = group.followerOf(leader);
        group.cutOff.add(idOf(follower));
        propose(leader, 100);
        CompletableFuture<SnapshotMeta> taken = leader.takeSnapshot();
        group.settle();
        SnapshotMeta snapshot = taken.join();
        assertThat(eventsOf(leader, NodeEvent.SnapshotTaken.class))
                .singleElement()
                .satisfies(event -> assertThat(event.snapshot()).isEqualTo(snapshot));
        group.cutOff.clear();
        group.pass(3_000);
        assertThat(eventsOf(follower, NodeEvent.Snapshot.class))
                .containsExactly(new NodeEvent.SnapshotReceived(idOf(leader), snapshot));
        assertThat(eventsOf(leader, NodeEvent.SnapshotSent.class))
                .containsExactly(new NodeEvent.SnapshotSent(idOf(follower), snapshot.index()));
    }

    @Test
    void aFailedSnapshotIsReported() {
        LocalNode<String> leader = group.elect();
        propose(leader, 1);
        group.snapshots(idOf(leader)).fail = true;
        CompletableFuture<SnapshotMeta> taken = leader.takeSnapshot();
        group.settle();
        assertThat(taken).isCompletedExceptionally();
        assertThat(eventsOf(leader, NodeEvent.SnapshotFailed.class))
                .singleElement()
                .satisfies(event -> assertThat(event.reason()).contains("the disk is full"));
    }

    @Test
    void theEndOfANodeIsReportedOnce() {
        LocalNode<String> leader = group.elect();
        Error failure = new AssertionError("test");
        group.machine(idOf(leader)).failWith = failure;
        leader.propose(Group.bytes("a"));
        group.settle();
        leader.close();
        leader.close();
        assertThat(eventsOf(leader, NodeEvent.HealthChanged.class))
                .containsExactly(
                        new NodeEvent.HealthChanged(Health.FAILED, failure),
                        new NodeEvent.HealthChanged(Health.CLOSED, null));
    }
}
