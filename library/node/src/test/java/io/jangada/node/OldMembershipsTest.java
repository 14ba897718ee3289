package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.NodeEvent;
import io.jangada.core.RaftStatus;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.model.Entry;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that catches up receives memberships from before its addition. They do not remove it. */
class OldMembershipsTest {
    private static final NodeId ADDED = NodeId.of(4);

    private final Group group = new Group(3, true);
    private final List<NodeEvent> removals = new ArrayList<>();
    private final LocalNode<String> leader;
    private final NodeId follower;

    OldMembershipsTest() {
        for (NodeId node : group.membership.members()) {
            group.incarnations.put(node, 100 + node.value());
            group.restart(node);
        }
        group.connectAll();
        leader = group.elect();
        group.pass(200);
        follower = group.followerOf(leader).status().raft().self();
        group.incarnations.put(ADDED, 104L);
    }

    /** Returns the index of the new membership. */
    private long change(MembershipStep step) {
        CompletableFuture<?> changed = leader.changeMembership(MembershipChange.of(step), Duration.ofSeconds(5));
        group.pass(3_000);
        assertThat(changed).isCompleted();
        return leader.status().raft().membership().index();
    }

    private long add() {
        return change(new MembershipStep.AddLearner(ADDED, MemberInfo.UNKNOWN));
    }

    private long remove() {
        return change(new MembershipStep.Remove(ADDED));
    }

    private void observe(LocalNode<String> node) {
        node.observe(NodeEvent.Removed.class, removals::add);
        group.connectAll();
    }

    /** Sends the node the leader's log up to this index, as a slow connection would before it breaks. */
    private void catchUpTo(long index) {
        RaftStatus status = leader.status().raft();
        List<Entry> entries = group.storage(status.self()).read(1, index, Integer.MAX_VALUE);
        group.redeliver(new AppendRequest(status.self(), ADDED, status.term(), 0, 0, entries, status.commitIndex()));
        group.pass(4_000);
        assertThat(group.node(4).status().raft().membership().index()).isEqualTo(index);
        assertThat(group.node(4).status().raft().leader()).isEqualTo(NodeId.NONE);
    }

    private void loseMessagesOfTheLeader() {
        group.lost = message -> message.to().equals(ADDED)
                && message.from().equals(leader.status().raft().self());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEarlierRemovalOfItsIdDoesNotCount(boolean restarts) {
        add();
        long removal = remove();
        add();
        loseMessagesOfTheLeader();
        observe(group.add(ADDED));
        catchUpTo(removal);
        if (restarts) {
            CompletableFuture<?> taken = group.node(4).takeSnapshot();
            group.settle();
            assertThat(taken).isCompleted();
            observe(group.restart(ADDED));
            group.pass(4_000);
        }
        assertThat(removals).isEmpty();
    }

    @Test
    void aFollowerThatKnowsOnlyTheEarlierRemovalIsNotBelieved() {
        long addition = add();
        remove();
        group.cutOff.add(follower);
        add();
        group.cutOff.clear();
        NodeId leads = leader.status().raft().self();
        group.lost = message ->
                message.from().equals(leads) && List.of(ADDED, follower).contains(message.to());
        observe(group.add(ADDED));
        catchUpTo(addition);
        assertThat(removals).isEmpty();
    }

    @Test
    void theInitialMembershipOfItsSettingsDoesNotCount() {
        long before = leader.status().raft().membership().index();
        add();
        loseMessagesOfTheLeader();
        group.initial.put(ADDED, Membership.ofVoters(NodeId.of(1), NodeId.of(2), NodeId.of(3), ADDED));
        observe(group.add(ADDED));
        catchUpTo(before);
        assertThat(removals).isEmpty();
    }

    @Test
    void anAdditionThatIsLostWithItsLeaderIsNoRemoval() {
        NodeId leads = leader.status().raft().self();
        observe(group.add(ADDED));
        group.lost = message -> message.from().equals(leads) && !message.to().equals(ADDED);
        MembershipStep step = new MembershipStep.AddLearner(ADDED, MemberInfo.UNKNOWN);
        leader.changeMembership(MembershipChange.of(step), Duration.ofSeconds(5));
        group.pass(5_000);
        assertThat(group.node(4).status().raft().currentMembership().isMember(ADDED))
                .isTrue();
        assertThat(group.elect().status().raft().currentMembership().isMember(ADDED))
                .isFalse();
        assertThat(removals).isEmpty();
    }

    @Test
    void aNodeThatIsRemovedWhileItCatchesUpLearnsItFromTheLeader() {
        long before = leader.status().raft().membership().index();
        add();
        loseMessagesOfTheLeader();
        observe(group.add(ADDED));
        catchUpTo(before);
        remove();
        assertThat(removals).isEmpty();
        group.lost = message -> false;
        group.pass(2_000);
        assertThat(removals).hasSize(1);
    }
}
