package io.jangada.node.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.StorageSpace;
import io.jangada.core.message.Message;
import io.jangada.core.message.RepairResponse;
import io.jangada.core.message.TimeoutNow;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SpaceLevel;
import io.jangada.node.Group;
import io.jangada.node.LocalNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each reason in a group of three, in virtual time. Node 1 leads at first, and a timeout is one second. */
class AutomaticTransfersTest {
    private static final long SECOND = 1_000 * Group.MILLISECOND;

    private final Group group = new Group(Group.Setup.of(3));

    /** The target of each attempt, by the time of its first {@link TimeoutNow}. */
    private final TreeMap<Long, NodeId> attempts = new TreeMap<>();

    private boolean transfersFail;

    @BeforeEach
    void start() {
        group.inboxCapacity = 256;
        for (int id = 1; id <= 3; id++) {
            setSpace(id, SpaceLevel.AMPLE);
            group.restart(NodeId.of(id));
        }
        group.elect().transferLeadership(NodeId.of(1), Duration.ofSeconds(1));
        work(5);
        assertThat(leader()).isOne();
        group.lost = this::intercept;
    }

    private boolean intercept(Message message) {
        if (message instanceof TimeoutNow
                && attempts.tailMap(group.nowNanos - SECOND).isEmpty()) {
            attempts.put(group.nowNanos, message.to());
        }
        return message instanceof RepairResponse || (message instanceof TimeoutNow && transfersFail);
    }

    private void setSpace(long id, SpaceLevel level) {
        group.storage(NodeId.of(id)).space = new StorageSpace("/data", 900, 1_000, level);
    }

    private long leader() {
        return LongStream.rangeClosed(1, 3)
                .filter(id -> group.node(id).status().raft().leads())
                .findFirst()
                .orElseThrow();
    }

    /** Proposes ten commands a second, which even a full disk accepts. */
    private void work(int seconds) {
        for (int i = 0; i < 10 * seconds; i++) {
            group.node(leader()).propose(Group.bytes("delete"));
            group.pass(100);
        }
    }

    private void cause(TransferReason reason, long... ids) {
        List<NodeId> nodes = LongStream.of(ids).mapToObj(NodeId::of).toList();
        switch (reason) {
            case FULL_DISK -> nodes.forEach(id -> setSpace(id.value(), SpaceLevel.SCARCE));
            case BLOCKED_STATE_MACHINE -> group.blocked.addAll(nodes);
            case LIMPING -> nodes.forEach(id -> group.syncMillis.put(id, 200L));
            case UNREADABLE_ENTRY -> {
                // A restart makes the state machine read the log. The transfer restores the first leader.
                nodes.forEach(id -> group.storage(id).failReads = true);
                nodes.forEach(group::restart);
                group.elect().transferLeadership(NodeId.of(1), Duration.ofSeconds(1));
                group.settle();
                assertThat(leader()).isOne();
                attempts.clear();
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void theVoterWithoutTheProblemGetsTheLeadership(TransferReason reason) {
        cause(reason, 1, 2);
        work(25);
        assertThat(attempts.values()).containsExactly(NodeId.of(3));
        assertThat(leader()).isEqualTo(3);
    }

    @ParameterizedTest
    @EnumSource
    void theLeadershipStaysIfAllHaveTheProblem(TransferReason reason) {
        if (reason == TransferReason.FULL_DISK) {
            // Each node measures its space once a second.
            cause(reason, 2, 3);
            work(2);
        }
        cause(reason, 1, 2, 3);
        work(25);
        assertThat(attempts).isEmpty();
    }

    @Test
    void aLeaderWithAnUnreadableEntryTriesUnfitVotersInTurn() {
        cause(TransferReason.FULL_DISK, 2, 3);
        cause(TransferReason.UNREADABLE_ENTRY, 1);
        transfersFail = true;
        work(1);
        assertThat(attempts).isEmpty();
        work(6);
        assertThat(attempts.values()).containsExactlyInAnyOrder(NodeId.of(2), NodeId.of(3));
    }

    @Test
    void aVoterWithAnotherProblemIsNoSuccessor() {
        cause(TransferReason.BLOCKED_STATE_MACHINE, 1);
        cause(TransferReason.FULL_DISK, 2, 3);
        work(25);
        assertThat(attempts).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = "UNREADABLE_ENTRY", mode = EnumSource.Mode.EXCLUDE)
    void aFailedAttemptIsRepeatedAfterAPauseWithAnotherVoter(TransferReason reason) {
        transfersFail = true;
        cause(reason, 1);
        work(25);
        Map.Entry<Long, NodeId> first = attempts.pollFirstEntry();
        assertThat(attempts.firstKey() - first.getKey()).isBetween(10 * SECOND, 12 * SECOND);
        assertThat(attempts.firstEntry().getValue()).isNotEqualTo(first.getValue());
    }

    @Test
    void theOnlyPossibleSuccessorIsTriedAgain() {
        transfersFail = true;
        cause(TransferReason.FULL_DISK, 2);
        work(2);
        cause(TransferReason.FULL_DISK, 1);
        work(15);
        assertThat(attempts.values()).containsExactly(NodeId.of(3), NodeId.of(3));
    }

    @Test
    void aRequestedTransferThatFailsPausesToo() {
        transfersFail = true;
        group.node(2).requestTransfer(NodeId.of(2), Duration.ofSeconds(7));
        work(8);
        assertThat(attempts).hasSize(2);
    }

    @Test
    void aBlockedLeaderWaitsTenSecondsButALeadershipThatReturnsLeavesAtOnce() {
        cause(TransferReason.BLOCKED_STATE_MACHINE, 1);
        work(9);
        assertThat(attempts).isEmpty();
        work(3);
        assertThat(leader()).isNotEqualTo(1);
        LocalNode<String> next = group.node(leader());
        long term = next.status().raft().term();
        next.transferLeadership(NodeId.of(1), Duration.ofSeconds(1));
        work(2);
        assertThat(leader()).isNotEqualTo(1);
        assertThat(next.status().raft().term()).isEqualTo(term + 2);
    }

    @Test
    void aLimpingLeaderLeavesAfterSecondsAndRests() {
        cause(TransferReason.LIMPING, 1);
        work(3);
        assertThat(attempts).isEmpty();
        work(3);
        assertThat(leader()).isNotEqualTo(1);
        group.syncMillis.clear();
        group.node(1).requestTransfer(NodeId.of(1), Duration.ofMinutes(2));
        work(55);
        assertThat(leader()).isNotEqualTo(1);
        work(10);
        assertThat(leader()).isOne();
    }

    @Test
    void oneStallAShortDelayAndASmallDifferenceAreNoLimping() {
        group.syncMillis.put(NodeId.of(1), 2_000L);
        group.node(1).propose(Group.bytes("stalled"));
        group.settle();
        group.syncMillis.put(NodeId.of(1), 10L);
        work(10);
        group.syncMillis.putAll(Map.of(NodeId.of(1), 200L, NodeId.of(2), 100L, NodeId.of(3), 100L));
        work(10);
        assertThat(attempts).isEmpty();
    }

    @Test
    void anOverloadedLeaderDoesNotCountAsLimping() {
        cause(TransferReason.LIMPING, 1);
        for (int i = 0; i < 8; i++) {
            while (!group.node(1).propose(Group.bytes("a")).isDone()) {
                // Fills the inbox.
            }
            work(1);
        }
        assertThat(attempts).isEmpty();
    }
}
