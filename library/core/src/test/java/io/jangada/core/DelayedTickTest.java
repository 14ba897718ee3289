package io.jangada.core;

import static io.jangada.core.Core.A;
import static io.jangada.core.Core.B;
import static io.jangada.core.Core.COMMAND;
import static io.jangada.core.Core.ME;
import static io.jangada.core.Core.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.config.Options;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.config.Timing;
import io.jangada.core.event.Effects;
import io.jangada.core.event.Event;
import io.jangada.core.event.Proposal;
import io.jangada.core.event.Recovered;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.LogState;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.Promised;
import io.jangada.core.protocol.Raft;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A host delays the ticks of a busy leader. Acknowledged entries replace the heartbeats of that time too. */
class DelayedTickTest {
    private static final long DELAY = 250 * MS;

    private final Core core = Core.settledLeader();

    /** Proposes a command, and lets these followers acknowledge it after 200 ms. */
    private void replicate(NodeId... followers) {
        core.step(new Event.Propose(List.of(new Proposal(1, COMMAND))));
        core.sync();
        core.now += 200 * MS;
        for (NodeId follower : followers) {
            core.receive(
                    AppendResponse.matched(follower, ME, 5, core.raft.status().lastIndex()));
        }
        core.raft.contact(A, core.now);
        core.raft.contact(B, core.now);
    }

    private boolean delayedTickSendsHeartbeats() {
        core.now = Math.max(core.now, core.raft.nextDeadline() + DELAY);
        return core.tick().messages().stream().anyMatch(HeartbeatRequest.class::isInstance);
    }

    @Test
    void slowCommandsNeedNoHeartbeats() {
        core.now += 10 * MS;
        for (int i = 0; i < 10; i++) {
            replicate(A, B);
            assertThat(delayedTickSendsHeartbeats()).isFalse();
        }
    }

    @Test
    void theTickAfterTheLastCommandSendsHeartbeats() {
        core.now += 10 * MS;
        replicate(A, B);
        assertThat(delayedTickSendsHeartbeats()).isFalse();

        assertThat(delayedTickSendsHeartbeats()).isTrue();
    }

    /** The heartbeats of hosts keep a leader, but their senders have promised nothing about votes. */
    @Test
    void contactsGiveNoLease() {
        Core leader = Core.settledLeader(Options.DEFAULT.withLeaseReads(true));
        assertThat(leader.step(new Event.LeaseRead(List.of(1L))).readReady()).hasSize(1);
        leader.now += Timing.DEFAULT.electionTimeoutMinNanos();
        leader.raft.contact(A, leader.now);
        leader.raft.contact(B, leader.now);
        assertThat(leader.step(new Event.LeaseRead(List.of(2L))).readReady()).isEmpty();
    }

    @Test
    void aMissingAcknowledgementCausesHeartbeats() {
        core.now += 10 * MS;
        replicate(A);

        assertThat(delayedTickSendsHeartbeats()).isTrue();
    }

    /** An old response can make the leader believe that this follower is complete. */
    @Test
    void aFollowerThatHasLostEntriesAsksASteadyLeaderForHeartbeats() {
        LogPosition lost = new LogPosition(3, 5);
        LogState damaged = new LogState(
                new HardState(5, NodeId.NONE), 1, 0, 0, List.of(), List.of(), new Promised(lost, lost), List.of());
        Raft follower = Raft.start(RaftConfig.of(ME, Membership.ofVoters(ME, A, B)), new Recovered(damaged, 0), 1, 0);
        follower.receive(new HeartbeatRequest(A, ME, 5, 1, 0), 0, new Effects());
        follower.contact(A, 200 * MS);
        Effects effects = new Effects();

        assertThat(follower.nextDeadline(A::equals, 200 * MS)).isLessThanOrEqualTo(300 * MS);
        follower.step(new Event.Tick(), 300 * MS, effects);

        assertThat(effects.promises()).map(Effects.Promise::message).contains(new HeartbeatResponse(ME, A, 5, 0, 0));
    }

    @Test
    void aSteadyLeaderAnswersAReportWithHeartbeats() {
        replicate(A, B);
        assertThat(core.raft.nextDeadline(node -> true, core.now)).isEqualTo(Long.MAX_VALUE);

        assertThat(core.receive(new HeartbeatResponse(A, ME, 5, 0, 0)).messages())
                .hasSize(2)
                .allMatch(HeartbeatRequest.class::isInstance);
    }
}
