package io.jangada.core;

import static io.jangada.core.Core.A;
import static io.jangada.core.Core.B;
import static io.jangada.core.Core.ME;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.event.Event;
import io.jangada.core.event.Recovered;
import io.jangada.core.harness.LogImage;
import io.jangada.core.message.FoundingQuery;
import io.jangada.core.message.FoundingReport;
import io.jangada.core.message.HistoryNotice;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A follower whose membership lacks the incarnation of A, so that only a notice can show the group of A. */
class PeerHistoriesTest {
    private static final Membership OURS = members(11, 0, 33);
    private static final Membership THEIRS = members(0, 44, 55);

    private final Core core = Core.recovered(
            new Recovered(
                    new LogImage(new HardState(1, NodeId.NONE), List.of(Entry.membership(1, 1, OURS))).state(), 1),
            Membership.ofVoters(ME, A, B),
            11);

    private static Membership members(long own, long ofA, long ofB) {
        MemberInfo info = MemberInfo.at("a");
        return Membership.ofVoters(new TreeMap<>(
                Map.of(ME, info.withIncarnation(own), A, info.withIncarnation(ofA), B, info.withIncarnation(ofB))));
    }

    private void connect(long incarnation) {
        core.step(new Event.PeerConnected(A, incarnation));
    }

    private void notice(Membership members) {
        core.receive(new HistoryNotice(A, ME, HistoryNotice.Stage.STARTED, new MembershipAt(1, members), false));
    }

    private boolean takesEntry() {
        long last = core.raft.status().lastIndex();
        core.receive(Core.append(1, last, 1, 1, Core.command(last + 1, 1)));
        return core.raft.status().lastIndex() > last;
    }

    /** Sends heartbeats as A, and answers only the founding queries. */
    private void leadWithoutNotices(int heartbeats) {
        for (int i = 0; i < heartbeats; i++) {
            core.now += 100 * Core.MS;
            if (core.receive(Core.append(1, 1, 1, 1)).messages().contains(new FoundingQuery(ME, A))) {
                core.receive(new FoundingReport(A, ME, FoundingReport.Finding.GROUP_EXISTS));
            }
        }
    }

    @Test
    void aLeaderIsAskedForItsNoticeFirst() {
        connect(22);
        assertThat(core.receive(Core.append(1, 1, 1, 1)).messages())
                .anyMatch(message -> message instanceof HistoryNotice notice && notice.asks());
        assertThat(takesEntry()).isFalse();
        notice(OURS);
        assertThat(takesEntry()).isTrue();
    }

    @Test
    void anotherGroupGetsNoVoteAndNoFollowerAndOneWarning() {
        connect(44);
        notice(THEIRS);
        core.now += 10_000 * Core.MS;
        assertThat(core.receive(new PreVoteRequest(A, ME, 9, 9, 8)).warnings()).hasSize(1);
        assertThat(core.receive(new VoteRequest(A, ME, 9, 9, 8)).warnings()).isEmpty();
        assertThat(core.raft.status().term()).isEqualTo(1);
        leadWithoutNotices(10);
        assertThat(takesEntry()).isFalse();
    }

    @Test
    void aProofHoldsOnlyForOneDataFolder() {
        connect(22);
        notice(OURS);
        connect(22);
        assertThat(takesEntry()).isTrue();
        connect(44);
        assertThat(takesEntry()).isFalse();
    }

    @Test
    void aLaterNoticeEndsAProof() {
        notice(OURS);
        assertThat(takesEntry()).isTrue();
        notice(THEIRS);
        assertThat(takesEntry()).isFalse();
    }

    @Test
    void aTransportNeedNotReportIncarnations() {
        connect(0);
        assertThat(takesEntry()).isTrue();
    }

    @Test
    void aTransportNeedNotReportConnections() {
        assertThat(takesEntry()).isFalse();
        leadWithoutNotices(10);
        assertThat(takesEntry()).isTrue();
    }

    @Test
    void aLeaderThatSendsNoNoticeIsNeverFollowed() {
        connect(22);
        leadWithoutNotices(50);
        assertThat(takesEntry()).isFalse();
    }
}
