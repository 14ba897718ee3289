package io.jangada.core;

import static io.jangada.core.Core.A;
import static io.jangada.core.Core.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.event.Effects;
import io.jangada.core.event.Event;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.Message;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.RoleName;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A group has a random number that never changes, so that its members detect nodes of other groups. */
class GroupIdentityTest {
    private static final long FOLDER = 0x111;
    private static final long ALL_FOLDERS = 0x666;

    private static Membership membership(Core core) {
        return core.raft.status().currentMembership();
    }

    @Test
    void theLeaderSetsTheIdentityWhenAllMembersHaveConnected() {
        Core core = Core.settledLeaderOfFolder(FOLDER);
        core.step(new Event.PeerConnected(A, 0x222));
        core.timeOut();
        assertThat(membership(core).identity()).isZero();
        core.step(new Event.PeerConnected(B, 0x333));
        core.timeOut();
        assertThat(membership(core).identity()).isEqualTo(ALL_FOLDERS);
    }

    /** The removed node may run the last release, which cannot read all entries of an upgraded group. */
    @Test
    void aRemovedNodeReceivesNoEntryAfterItsRemoval() {
        Core core = Core.settledLeader();
        core.step(new Event.ChangeMembership(
                1, new MembershipChange(List.of(new MembershipStep.Remove(B)), MembershipChange.ANY, true)));
        core.sync();
        assertThat(receivers(core.receive(AppendResponse.matched(A, Core.ME, 5, 5))))
                .contains(A, B);
        assertThat(membership(core).members()).containsExactly(Core.ME, A);
        assertThat(receivers(core.propose(2))).containsExactly(A);
    }

    private static List<NodeId> receivers(Effects effects) {
        return effects.messages().stream()
                .filter(AppendRequest.class::isInstance)
                .map(Message::to)
                .toList();
    }

    /** A leader can crash before it has sent the identity. With another identity, the group would refuse it. */
    @Test
    void allLeadersOfAGroupChooseTheSameIdentity() {
        assertThat(chosenBy(0x111, 0x222, 0x333))
                .isEqualTo(chosenBy(0x222, 0x111, 0x333))
                .isNotIn(0L, 0x111L, chosenBy(0x111, 0x222, 0x444));
    }

    private static long chosenBy(long leaderFolder, long secondFolder, long thirdFolder) {
        Core core = Core.settledLeaderOfFolder(leaderFolder);
        core.step(new Event.PeerConnected(A, secondFolder));
        core.step(new Event.PeerConnected(B, thirdFolder));
        core.timeOut();
        return membership(core).identity();
    }

    /** A node that runs alone for a moment only must not be able to join another group later. */
    @Test
    void aNewGroupHasItsIdentityBeforeItsFirstCommand() {
        Core core = Core.aloneWithFolder(FOLDER);
        core.timeOut();
        core.sync();
        core.expectRole(RoleName.LEADER, 5);
        assertThat(membership(core).identity()).isEqualTo(FOLDER);
        assertThat(core.raft.status().membership().index()).isEqualTo(5);
    }

    @Test
    void aChangeOfTheMembersKeepsTheIdentity() {
        Core core = Core.settledLeaderOfFolder(FOLDER);
        core.step(new Event.PeerConnected(A, 0x222));
        core.step(new Event.PeerConnected(B, 0x333));
        core.timeOut();
        core.sync();
        core.receive(AppendResponse.matched(A, Core.ME, 5, 5));
        MembershipStep step = new MembershipStep.Describe(B, MemberInfo.at("elsewhere"));
        core.step(new Event.ChangeMembership(1, MembershipChange.of(step)));
        assertThat(membership(core).infoOf(B).address()).isEqualTo("elsewhere");
        assertThat(membership(core).identity()).isEqualTo(ALL_FOLDERS);
        assertThat(new Membership(
                                membership(core).voters(),
                                membership(core).learners(),
                                membership(core).voters(),
                                membership(core).promotions(),
                                membership(core).info(),
                                ALL_FOLDERS)
                        .leaveJoint())
                .isEqualTo(membership(core));
    }
}
