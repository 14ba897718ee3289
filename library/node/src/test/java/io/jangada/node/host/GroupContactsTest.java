package io.jangada.node.host;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.core.RaftStatus;
import io.jangada.core.config.Timing;
import io.jangada.core.message.ExtensionCodec;
import io.jangada.core.message.GroupRow;
import io.jangada.core.message.HostHeartbeat;
import io.jangada.core.model.Damage;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.RoleName;
import io.jangada.node.NoPeers;
import io.jangada.node.SharedTransport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The rows of a group show which members it waits for, and distinguish unrelated groups with the same id. */
class GroupContactsTest {
    private static final NodeId SELF = NodeId.of(1);
    private static final NodeId LEADER = NodeId.of(2);

    private final HostedGroups groups = new HostedGroups(SharedTransport.Parts.NONE, () -> 0);
    private final HostHeartbeats heartbeats =
            new HostHeartbeats(SELF, new NoPeers(), Timing.DEFAULT, () -> 0, groups, group -> Membership.NONE, 1);
    private final GroupContacts contacts = new GroupContacts(GroupId.FIRST, groups, heartbeats);

    private GroupRow publish(long identity, long membershipIndex, long commitIndex) {
        Membership members =
                new Membership(List.of(SELF, LEADER), List.of(), List.of(), new TreeMap<>(), new TreeMap<>(), identity);
        MembershipAt at = new MembershipAt(membershipIndex, members);
        contacts.publish(new RaftStatus(SELF, RoleName.FOLLOWER, 3, LEADER, 1, 9, 9, commitIndex, 0, at, Damage.NONE));
        return requireNonNull(contacts.row());
    }

    private void hear(NodeId host, long term, long lagNanos) {
        Map<Long, GroupRow> table = new HashMap<>();
        table.put(GroupId.FIRST.value(), new GroupRow(0, false, term, SELF));
        new HostRow(LeaderPolicy.PASSIVE, lagNanos, 0).addTo(table);
        heartbeats.receive(ExtensionCodec.encode(new HostHeartbeat(host, SELF, -term, 0, table)));
        contacts.rowChanged();
        contacts.refresh((member, atNanos) -> {});
    }

    @Test
    void aLeaderWaitsForTheSlowestVoterUntilAMajorityHasContact() {
        NodeId fast = NodeId.of(2);
        NodeId slow = NodeId.of(3);
        MembershipAt at = new MembershipAt(1, Membership.ofVoters(SELF, fast, slow));
        contacts.publish(new RaftStatus(SELF, RoleName.LEADER, 3, SELF, 1, 9, 9, 9, 0, at, Damage.NONE));

        hear(fast, 2, 0);
        hear(slow, 2, 700);
        assertThat(contacts.awaitedLagNanos()).isEqualTo(700);

        hear(fast, 3, 0);
        assertThat(contacts.awaitedLagNanos()).isZero();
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
