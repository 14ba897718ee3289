package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.error.NodeClosedException;
import io.jangada.api.error.ReadTimeoutException;
import io.jangada.core.config.Options;
import io.jangada.core.message.ExtensionCodec;
import io.jangada.core.message.Message;
import io.jangada.core.message.StateNotice;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The time of a group with one wrong clock, in virtual time. */
class GroupTimeTest {
    private static final long TODAY = 1_800_000_000_000L;
    private static final long HOUR = 3_600_000;

    private Group group = start(3, 0);

    private static Group start(int size, int witnesses) {
        Group started = new Group(new Group.Setup(size, Options.DEFAULT, SnapshotPolicy.DEFAULT), witnesses);
        started.membership.members().forEach(id -> started.skewMillis.put(id, TODAY));
        return started;
    }

    private void setError(int node, long millis) {
        group.skewMillis.put(NodeId.of(node), TODAY + millis);
    }

    private long errorOf(int node) {
        CompletableFuture<Long> error = group.node(node)
                .groupTime()
                .thenApply(time -> time.toEpochMilli() - TODAY - group.nowNanos / Group.MILLISECOND);
        group.passUntil(error::isDone);
        return error.join();
    }

    @ParameterizedTest
    @ValueSource(longs = {HOUR, -HOUR, 600, -600, -TODAY})
    void aClockThatIsWrongFromTheStartOrJumpsChangesNothing(long millis) {
        setError(1, millis);
        assertThat(List.of(errorOf(1), errorOf(2), errorOf(3))).containsOnly(0L);
        setError(1, 0);
        assertThat(errorOf(1)).isZero();
        setError(2, millis);
        assertThat(errorOf(2)).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {HOUR, -HOUR})
    void theAgreedTimeDecidesBetweenTwoClocksAndOutlastsRestarts(long millis) {
        assertThat(errorOf(3)).isZero();
        group.cutOff.add(NodeId.of(3));
        setError(1, millis);
        for (int restarted = 1; restarted <= 2; restarted++) {
            group.restart(NodeId.of(restarted));
            assertThat(List.of(errorOf(1), errorOf(2))).containsOnly(0L);
        }
    }

    @Test
    void aRestartedNodeAsksAgainIfTheAgreedTimeIsLost() {
        assertThat(errorOf(3)).isZero();
        group.cutOff.add(NodeId.of(3));
        setError(1, -HOUR);
        group.restart(NodeId.of(1));
        long untilNanos = group.nowNanos + Group.MILLISECOND;
        group.lost = message -> ExtensionCodec.decode(message) instanceof StateNotice notice
                && notice.id() == 0
                && group.nowNanos < untilNanos;
        assertThat(errorOf(1)).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {HOUR, -HOUR})
    void withoutAnAgreedTimeTheEarlierClockCountsUntilTheThirdAnswers(long millis) {
        group.cutOff.add(NodeId.of(3));
        setError(1, millis);
        assertThat(List.of(errorOf(1), errorOf(2))).containsOnly(Math.min(0, millis));
        group.cutOff.clear();
        group.pass(1_100);
        errorOf(1);
        group.settle();
        assertThat(errorOf(1)).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {HOUR, -HOUR})
    void aGroupOfTwoIgnoresAJumpOfOneClockAndFollowsBoth(long millis) {
        group = start(2, 0);
        assertThat(errorOf(2)).isZero();
        setError(1, millis);
        assertThat(errorOf(1)).isZero();
        setError(2, millis);
        assertThat(errorOf(2)).isEqualTo(millis);
    }

    @Test
    void aSlowAnswerDoesNotOutvoteAClockThatIsSlightlyAhead() {
        group = start(2, 0);
        group.elect();
        setError(1, 20);
        List<Message> answers = new ArrayList<>();
        group.lost = message -> ExtensionCodec.decode(message) instanceof StateNotice
                && message.to().value() == 1
                && answers.add(message);
        CompletableFuture<Instant> time = group.node(1).groupTime();
        group.settle();
        group.pass(900);
        group.redeliver(answers.getFirst());
        group.settle();
        assertThat(time).isCompletedWithValue(Instant.ofEpochMilli(TODAY + group.nowNanos / Group.MILLISECOND + 20));
    }

    @Test
    void aGroupOfOneFollowsItsClock() {
        group = start(1, 0);
        assertThat(errorOf(1)).isZero();
        setError(1, HOUR);
        assertThat(errorOf(1)).isEqualTo(HOUR);
    }

    /** A recovery leaves such a voter. */
    @ParameterizedTest
    @ValueSource(longs = {HOUR, -HOUR})
    void theLastVoterKeepsTheAgreedTimeUntilItsClockIsSet(long millis) {
        LocalNode<String> leader = group.elect();
        int last = (int) Group.idOf(leader).value();
        setError(last, millis);
        assertThat(errorOf(last % 3 + 1)).isZero();
        leaveOneVoter(leader, MembershipStep.Remove::new);
        for (int survey = 0; survey < 2; survey++) {
            group.pass(61_000);
            assertThat(errorOf(last)).isZero();
        }
        setError(last, 2_000);
        assertThat(errorOf(last)).isEqualTo(2_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLastVoterDoesNotKeepTheTimeOfALateNotice(boolean arrivesAfterTheChange) {
        LocalNode<String> leader = group.elect();
        int last = (int) Group.idOf(leader).value();
        assertThat(errorOf(last)).isZero();
        long sentMillis = TODAY + group.nowNanos / Group.MILLISECOND;
        group.pass(7_000);
        if (arrivesAfterTheChange) {
            leaveOneVoter(leader, MembershipStep.Demote::new);
        }
        group.redeliver(
                new StateNotice(NodeId.of(last % 3 + 1), NodeId.of(last), StateNotice.Kind.CLOCK, 0, 0, sentMillis));
        group.settle();
        if (!arrivesAfterTheChange) {
            leaveOneVoter(leader, MembershipStep.Demote::new);
        }
        group.pass(61_000);
        assertThat(errorOf(last)).isZero();
    }

    private void leaveOneVoter(LocalNode<String> leader, Function<NodeId, MembershipStep> step) {
        int last = (int) Group.idOf(leader).value();
        for (int other : List.of(last % 3 + 1, (last + 1) % 3 + 1)) {
            MembershipChange change = MembershipChange.of(step.apply(NodeId.of(other)));
            group.passUntil(leader.changeMembership(change, Duration.ofMinutes(1))::isDone);
        }
        assertThat(leader.status().raft().currentMembership().voters()).hasSize(1);
    }

    @Test
    void theClockOfAWitnessCounts() {
        group = start(3, 1);
        setError(1, -HOUR);
        assertThat(errorOf(1)).isZero();
    }

    @Test
    void anIdleGroupSendsNoQueryAndAnOldResultIsNotUsed() {
        assertThat(errorOf(1)).isZero();
        setError(2, HOUR);
        setError(3, HOUR);
        group.lost = message -> {
            assertThat(ExtensionCodec.decode(message)).isNotInstanceOf(StateNotice.class);
            return false;
        };
        group.pass(61_000);
        group.lost = message -> false;
        assertThat(errorOf(1)).isEqualTo(HOUR);
    }

    @Test
    void theCallFailsWithoutAnotherVoterAndAtTheClose() {
        group.cutOff.add(NodeId.of(1));
        assertThatThrownBy(() -> errorOf(1)).hasCauseInstanceOf(ReadTimeoutException.class);
        CompletableFuture<Instant> open = group.node(1).groupTime();
        group.node(1).close();
        for (CompletableFuture<Instant> each : List.of(open, group.node(1).groupTime())) {
            assertThatThrownBy(() -> each.getNow(Instant.EPOCH)).hasCauseInstanceOf(NodeClosedException.class);
        }
    }
}
