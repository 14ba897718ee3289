package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.membership.ReleaseNumber;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.Message;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.notice.Notice;
import io.jangada.core.replication.Notices;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The one gate for new formats. */
class UpgradeTest {
    private static boolean asks(Message message, NodeId member) {
        return Notices.decode(message) instanceof Notice.ReleaseQuery
                && message.to().equals(member);
    }

    private static boolean answer(Group group, CompletableFuture<Boolean> asked) {
        group.passUntil(asked::isDone);
        return asked.join();
    }

    @Test
    void anOnlyMemberNeedsNoAnswer() {
        Group group = new Group(Group.Setup.of(1));
        assertThat(answer(group, group.elect().allMembersUpgraded())).isTrue();
    }

    @Test
    void anAnswerWithTheNumberOfTheLastReleaseConfirmsNothing() {
        Group group = new Group(Group.Setup.of(3));
        LocalNode<String> leader = group.elect();
        NodeId old = Group.idOf(group.followerOf(leader));
        for (int number : List.of(ReleaseNumber.LAST, ReleaseNumber.OWN)) {
            group.lost = message -> {
                if (asks(message, old) && Notices.decode(message) instanceof Notice.ReleaseQuery(long round)) {
                    group.redeliver(Notices.encode(old, message.from(), new Notice.Release(round, number, 1)));
                }
                return asks(message, old);
            };
            assertThat(answer(group, leader.allMembersUpgraded())).isEqualTo(number == ReleaseNumber.OWN);
        }
    }

    @Test
    void eachCallAsksAgainBecauseAMemberCanRollBack() {
        Group group = new Group(Group.Setup.of(3), 1);
        LocalNode<String> follower = group.followerOf(group.elect());
        for (int id = 1; id <= 3; id++) {
            NodeId old = NodeId.of(id);
            group.lost = message -> false;
            assertThat(answer(group, follower.allMembersUpgraded())).isTrue();
            group.lost = message -> asks(message, old);
            assertThat(answer(group, follower.allMembersUpgraded())).isEqualTo(old.equals(Group.idOf(follower)));
        }
    }

    @Test
    void aMemberWhoseRemovalIsNotCommittedStillAnswers() {
        Group group = new Group(Group.Setup.of(3));
        LocalNode<String> leader = group.elect();
        group.pass(200);
        MembershipStep removal = new MembershipStep.Remove(Group.idOf(group.followerOf(leader)));
        // The joint membership commits, and the one without the member does not.
        long joint = leader.status().raft().lastIndex() + 1;
        group.lost = message -> message instanceof AppendResponse response && response.matchIndex() > joint;
        leader.changeMembership(MembershipChange.of(removal), Duration.ofMinutes(1));
        group.passUntil(() -> leader.status().raft().lastIndex() > joint);
        assertThat(answer(group, leader.allMembersUpgraded())).isTrue();
    }

    @Test
    void aRollbackAndAnUpgradeDuringOneCallConfirmNothing() {
        Group group = new Group(Group.Setup.of(3));
        LocalNode<String> leader = group.elect();
        NodeId first = Group.idOf(group.followerOf(leader));
        NodeId second = NodeId.of(6 - first.value() - Group.idOf(leader).value());
        group.lost = message -> asks(message, second);
        CompletableFuture<Boolean> asked = leader.allMembersUpgraded();
        // The members take turns, so one of them always has the last release.
        for (int turn = 0; turn < 6; turn++) {
            group.pass(400);
            NodeId rolledBack = turn % 2 == 0 ? first : second;
            group.lost = message -> asks(message, rolledBack);
            group.restart(first);
            group.restart(second);
        }
        assertThat(answer(group, asked)).isFalse();
    }
}
