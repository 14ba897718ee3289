package io.jangada.node.host;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.core.RaftStatus;
import io.jangada.core.config.Timing;
import io.jangada.core.message.GroupRow;
import io.jangada.core.model.Damage;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.RoleName;
import io.jangada.node.NoPeers;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The row of a group tells unrelated groups with the same id apart. */
class GroupContactsTest {
    private static final NodeId SELF = NodeId.of(1);
    private static final NodeId LEADER = NodeId.of(2);

    private final HostedGroups groups = new HostedGroups(0);
    private final GroupContacts contacts = new GroupContacts(
            GroupId.FIRST, groups, new HostHeartbeats(SELF, new NoPeers(), Timing.DEFAULT, () -> 0, groups, 1));

    private GroupRow publish(long identity, long membershipIndex, long commitIndex) {
        Membership members =
                new Membership(List.of(SELF, LEADER), List.of(), List.of(), new TreeMap<>(), new TreeMap<>(), identity);
        MembershipAt at = new MembershipAt(membershipIndex, members);
        contacts.publish(new RaftStatus(SELF, RoleName.FOLLOWER, 3, LEADER, 1, 9, 9, commitIndex, 0, at, Damage.NONE));
        return requireNonNull(contacts.row());
    }

    @Test
    void anIdentityStaysCommittedDuringAMembershipChange() {
        publish(7, 2, 2);

        assertThat(publish(7, 5, 4).isForeign(new GroupRow(8, true, 3, LEADER))).isTrue();
    }

    /** After the loss of its snapshot, a node receives the log again, with the memberships before the identity. */
    @Test
    void aNodeThatFallsBackToAnEarlierMembershipStillAcceptsItsGroup() {
        GroupRow group = publish(7, 2, 2);

        assertThat(publish(0, 0, 1).isForeign(group)).isFalse();
    }

    @Test
    void aNodeThatFallsBackToAnEarlierMembershipStillRejectsAnotherGroup() {
        publish(7, 2, 2);

        assertThat(publish(0, 0, 1).isForeign(new GroupRow(8, true, 9, LEADER))).isTrue();
    }
}
