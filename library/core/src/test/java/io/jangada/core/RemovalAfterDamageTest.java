package io.jangada.core;

import static io.jangada.core.Core.A;
import static io.jangada.core.Core.B;
import static io.jangada.core.Core.ME;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.event.Event;
import io.jangada.core.event.Recovered;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.MovedNotice;
import io.jangada.core.message.RemovalReport;
import io.jangada.core.message.RemovalReport.Source;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogState;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.model.TermStart;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A node knows little of its group: it has lost its snapshot, or all members that it knows have left. */
class RemovalAfterDamageTest {
    @Test
    void onlyALeaderConvincesANodeWithoutItsSnapshotThatItWasRemoved() {
        Membership configured = Membership.ofVoters(Map.of(ME, folder(11), A, folder(12), B, folder(13)));
        LogState log = new LogState(new HardState(4, NodeId.NONE), 11, 12, 3, List.of(new TermStart(11, 4)), List.of());
        Core core = Core.recovered(new Recovered(log, 0), configured, 11);
        core.step(new Event.PeerConnected(A, 12));
        core.after(1_000);

        core.receive(new RemovalReport(A, ME, 4, 7, Source.NON_LEADER));
        assertThat(core.raft.isRemoved()).as("after the answer of a follower").isFalse();

        core.receive(new RemovalReport(A, ME, 4, 14, Source.LEADER_OF_FORMER_MEMBER));
        assertThat(core.raft.isRemoved()).as("after the answer of the leader").isTrue();
    }

    /** The older snapshot is from before the addition, and the node uses its latest membership with that index. */
    @Test
    void anOlderSnapshotDoesNotDateTheAddition() {
        Membership others = Membership.ofVoters(Map.of(A, folder(12), B, folder(13)));
        Membership all = Membership.ofVoters(Map.of(ME, folder(11), A, folder(12), B, folder(13)));
        SnapshotMeta older = new SnapshotMeta(5, 3, new MembershipAt(2, others), 100, 1);
        LogState log = new LogState(
                new HardState(4, NodeId.NONE),
                11,
                12,
                3,
                List.of(new TermStart(11, 4)),
                List.of(new MembershipAt(12, all)));
        Core core = Core.recovered(new Recovered(log, older, 5), Membership.NONE, 11);
        core.step(new Event.PeerConnected(A, 12));
        core.after(1_000);

        core.receive(new RemovalReport(A, ME, 4, 7, Source.NON_LEADER));
        assertThat(core.raft.isRemoved()).as("after the answer of a follower").isFalse();

        core.receive(new RemovalReport(A, ME, 4, 14, Source.LEADER));
        assertThat(core.raft.isRemoved()).as("after the answer of the leader").isTrue();
    }

    @Test
    void onlyANoticeOfTheSameGroupAddsMembersToAskAndOnlyWithoutALeader() {
        NodeId later = NodeId.of(4);
        Core core = Core.recovered(
                new Recovered(Core.logOf(new HardState(4, NodeId.NONE), Core.LOG), 0), groupOf(7, ME, A));
        core.receive(new MovedNotice(A, ME, groupOf(8, later)));
        assertThat(core.raft.knownMembership().members()).containsExactly(ME, A);
        core.receive(new MovedNotice(A, ME, groupOf(7, later)));
        assertThat(core.raft.knownMembership().members()).containsExactly(ME, A, later);
        assertThat(core.raft.isRemoved()).isFalse();
        core.receive(new HeartbeatRequest(A, ME, 4, 1, 0));
        core.receive(new MovedNotice(A, ME, groupOf(7, later)));
        assertThat(core.raft.knownMembership().members()).containsExactly(ME, A);
    }

    private static Membership groupOf(long identity, NodeId... voters) {
        return new Membership(List.of(voters), List.of(), List.of(), new TreeMap<>(), new TreeMap<>(), identity);
    }

    private static MemberInfo folder(long incarnation) {
        return MemberInfo.UNKNOWN.withIncarnation(incarnation);
    }
}
