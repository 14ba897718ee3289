package io.jangada.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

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
        Alarm ofServer = new Alarm(OTHER.value(), Alarm.Type.NOSPACE, "the quota is exceeded");
        for (Alarm alarm : List.of(own, ofClient, ofServer)) {
            member.propose(new AlarmChangeRequest(true, alarm));
        }
        upkeep.check();
        assertThat(store.alarms()).containsExactly(own, ofServer, ofClient);
        member.become(9, SELF);
        member.node().lagBehind(-1);
        upkeep.check();
        assertThat(store.alarms()).as("before the removal is committed").contains(ofServer);
        member.node().lagBehind(0);
        upkeep.check();
        assertThat(store.alarms()).containsExactly(own, ofClient);
    }

    @Test
    void theLeaderEndsTheAlarmOfAMemberThatIsDown() {
        member.propose(
                new AlarmChangeRequest(true, new Alarm(OTHER.value(), Alarm.Type.NOSPACE, "the index of keys has 1")));
        member.node().know(new PeerProgress(OTHER, PeerProgress.State.REPLICATE, 1, 2, 0));
        upkeep.check();
        assertThat(store.alarms()).hasSize(1);
        member.node().know(new PeerProgress(OTHER, PeerProgress.State.PROBE, 1, 2, Long.MAX_VALUE));
        upkeep.check();
        assertThat(store.alarms()).isEmpty();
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
