package io.jangada.core;

import static io.jangada.core.Core.A;
import static io.jangada.core.Core.B;
import static io.jangada.core.Core.ME;
import static io.jangada.core.Core.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.event.Effects;
import io.jangada.core.event.Event;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.Message;
import io.jangada.core.model.ChangeRefusal;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A leader has added a learner with entry 5. It promotes the learner only while its state machine works. */
class MemberStatesTest {
    private static final NodeId LEARNER = NodeId.of(4);

    private final Core core = Core.settledLeader();

    MemberStatesTest() {
        core.step(new Event.PeerConnected(LEARNER, 0));
        change(new MembershipStep.AddLearner(LEARNER, MemberInfo.UNKNOWN));
        commit();
    }

    private Effects change(MembershipStep step) {
        return core.step(new Event.ChangeMembership(9, MembershipChange.of(step)));
    }

    private void commit() {
        core.sync();
        for (NodeId node : List.of(A, B, LEARNER)) {
            core.receive(AppendResponse.matched(node, ME, 5, core.raft.status().lastIndex()));
        }
    }

    /** Lets this time pass, in which all members answer each heartbeat with this applied index. */
    private void report(long millis, long applied) {
        for (long end = core.now + millis * MS; core.now < end; ) {
            for (Message sent : core.timeOut().messages()) {
                if (sent instanceof HeartbeatRequest request) {
                    core.receive(new HeartbeatResponse(
                            sent.to(),
                            ME,
                            5,
                            request.round(),
                            core.raft.status().lastIndex(),
                            applied));
                }
            }
        }
    }

    private boolean promotes() {
        return change(new MembershipStep.Promote(LEARNER)).changesRefused().isEmpty();
    }

    @Test
    void progressBeforeTheStateOfItsAdditionIsNotEnough() {
        report(200, 3);
        report(200, 4);
        assertThat(promotes()).isFalse();
        report(200, 5);
        assertThat(promotes()).isTrue();
    }

    @Test
    void aLearnerThatLagsMustAdvance() {
        report(200, 5);
        core.propose(1, 2, 3);
        commit();
        report(3_000, 5);
        assertThat(promotes()).isFalse();
        report(200, 6);
        assertThat(promotes()).isTrue();
    }

    @Test
    void aRepeatedReplacementIsStillOpen() {
        MembershipStep step = new MembershipStep.Replace(LEARNER, MemberInfo.UNKNOWN, B);
        change(step);
        commit();
        assertThat(change(step).changesRefused())
                .map(Effects.ChangeRefused::reason)
                .containsExactly(ChangeRefusal.CHANGE_OPEN);
    }

    @Test
    void aLearnerThatHasRestartedMustReportAgain() {
        report(200, 5);
        core.step(new Event.PeerConnected(LEARNER, 0));
        commit();
        assertThat(promotes()).isFalse();
        report(200, 5);
        assertThat(promotes()).isTrue();
    }
}
