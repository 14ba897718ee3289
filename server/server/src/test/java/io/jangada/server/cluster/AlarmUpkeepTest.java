package io.jangada.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerProgress;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.model.Alarm;
import io.jangada.kv.model.AlarmChangeRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.DeleteRangeRequest;
import io.jangada.kv.model.PutRequest;
import io.jangada.server.TestMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests which alarms a member raises and disarms. */
class AlarmUpkeepTest {
    private static final NodeId SELF = NodeId.of(1);
    private static final NodeId OTHER = NodeId.of(2);
    private static final long QUOTA = 10_000;

    private final TestMember member = new TestMember(QUOTA, SELF, OTHER);
    private final KeyValueStore store = member.store();
    private final List<Boolean> exceeded = new ArrayList<>();
    private int endedStreams;
    private final AlarmUpkeep upkeep =
            new AlarmUpkeep(member.backend(), member.timer(), exceeded::add, () -> endedStreams++);

    @AfterEach
    void close() {
        member.close();
    }

    @Test
    void anAlarmExistsAsLongAsTheStoreExceedsItsQuota() {
        upkeep.check();
        assertThat(store.alarms()).isEmpty();
        member.propose(new PutRequest(Bytes.of("a"), Bytes.wrap(new byte[11_000]), 0, false, false, false));
        upkeep.check();
        assertThat(store.alarms()).singleElement().satisfies(alarm -> {
            assertThat(alarm.member()).isEqualTo(SELF.value());
            assertThat(alarm.type()).isEqualTo(Alarm.Type.NOSPACE);
            assertThat(alarm.detail()).contains("--quota-backend-bytes 10000", "compact");
        });
        // A client cannot disarm the alarm while the cause remains.
        member.propose(new AlarmChangeRequest(false, new Alarm(SELF.value(), Alarm.Type.NOSPACE, "")));
        upkeep.check();
        assertThat(store.alarms()).hasSize(1);

        member.propose(new DeleteRangeRequest(Bytes.of("a"), Bytes.EMPTY, false));
        member.propose(new CompactRequest(3, false));
        upkeep.check();
        assertThat(store.alarms()).isEmpty();
        assertThat(exceeded).containsExactly(true, false);
    }

    @Test
    void onlyTheAlarmsOfClientsOutliveTheirMembers() {
        Alarm own = new Alarm(SELF.value(), Alarm.Type.NOSPACE, "");
        Alarm ofClient = new Alarm(77, Alarm.Type.NOSPACE, "");
        Alarm ofServer = new Alarm(OTHER.value(), Alarm.Type.CORRUPT, "the keys differ");
        for (Alarm alarm : List.of(own, ofClient, ofServer)) {
            member.propose(new AlarmChangeRequest(true, alarm));
        }
        upkeep.check();
        assertThat(store.alarms()).containsExactly(own, ofClient, ofServer);
        member.become(9, SELF);
        member.node().lagBehind(-1);
        upkeep.check();
        assertThat(store.alarms()).as("before the removal is committed").contains(ofServer);
        member.node().lagBehind(0);
        upkeep.check();
        assertThat(store.alarms()).containsExactly(own, ofClient);
    }

    @Test
    void onlyTheStoreOfTheLeaderDecides() {
        member.propose(
                new AlarmChangeRequest(true, new Alarm(OTHER.value(), Alarm.Type.NOSPACE, "of the last leader")));
        upkeep.check();
        assertThat(store.alarms()).isEmpty();

        member.propose(new PutRequest(Bytes.of("a"), Bytes.wrap(new byte[11_000]), 0, false, false, false));
        member.node().lead(OTHER, 4);
        upkeep.check();
        assertThat(store.alarms()).isEmpty();
        assertThat(exceeded).as("a follower still frees space").containsExactly(true);
    }

    @Test
    void putsStopBeforeASmallVoterThatTheQuorumNeeds() {
        NodeId large = NodeId.of(3);
        try (TestMember leader = new TestMember(0, SELF)) {
            AlarmUpkeep checks = new AlarmUpkeep(leader.backend(), leader.timer(), _ -> {}, () -> {});
            leader.node()
                    .become(Membership.ofVoters(Map.of(
                            SELF, MemberInfo.at("peers=http://a:1"),
                            OTHER, MemberInfo.at("peers=http://b:1 max-index-bytes=1000000"),
                            large, MemberInfo.at("peers=http://c:1 max-index-bytes=1000000000"))));
            leader.propose(new PutRequest(Bytes.of("k".repeat(1 << 20)), Bytes.EMPTY, 0, false, false, false));
            for (long silence : new long[] {0, Long.MAX_VALUE, 0}) {
                leader.node().know(new PeerProgress(large, PeerProgress.State.PROBE, 1, 2, silence));
                checks.check();
                assertThat(leader.store().alarms()).hasSize(silence == 0 ? 0 : 1);
            }
        }
    }

    /** A leader sends its data to new members. */
    @Test
    void aCorruptMemberEndsItsWatchesAndItsLeadership() {
        upkeep.check();
        member.propose(new AlarmChangeRequest(true, new Alarm(OTHER.value(), Alarm.Type.CORRUPT, "")));
        upkeep.check();
        assertThat(member.node().status().raft().leader()).isEqualTo(SELF);
        assertThat(endedStreams).isZero();
        member.propose(new AlarmChangeRequest(false, new Alarm(OTHER.value(), Alarm.Type.CORRUPT, "")));
        member.propose(new AlarmChangeRequest(true, new Alarm(SELF.value(), Alarm.Type.CORRUPT, "")));
        upkeep.check();
        upkeep.check();
        assertThat(member.node().status().raft().leader()).isEqualTo(OTHER);
        assertThat(endedStreams).isEqualTo(1);
    }
}
