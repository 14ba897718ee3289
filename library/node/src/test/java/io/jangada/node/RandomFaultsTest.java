package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.ReadLevel;
import io.jangada.api.error.RaftException;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.ForwardResponse;
import io.jangada.core.message.Message;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;

/** Requests of all kinds on nodes that are cut off, paused, fail and restart at random, in virtual time. */
class RandomFaultsTest {
    private static final int SIZE = 3;
    private static final int STEPS = 1_500;
    /** Overdue requests are searched only from time to time. */
    private static final long TOLERANCE_NANOS = 300 * Group.MILLISECOND;

    private record Sent(String what, NodeId node, CompletableFuture<?> future, long deadlineNanos) {}

    private final Group group = new Group(SIZE, true);
    private final List<Sent> open = new ArrayList<>();
    private final Set<NodeId> failed = new HashSet<>();
    private final List<Throwable> unexpected = new ArrayList<>();
    private long ended;
    /** The time since which no node has been paused, if none is. */
    private long resumedAtNanos;

    @RepeatedTest(5)
    void everyRequestEndsAtItsDeadlineAtTheLatest(RepetitionInfo repetition) {
        run(repetition.getCurrentRepetition());
    }

    @RepeatedTest(300)
    @Tag("long")
    void everyRequestEndsWithManySeeds(RepetitionInfo repetition) {
        run(1_000 + repetition.getCurrentRepetition());
    }

    private void run(long seed) {
        Random random = new Random(seed);
        group.lost = message -> random.nextInt(50) == 0;
        for (int step = 0; step < STEPS; step++) {
            send(random);
            if (random.nextInt(10) == 0) {
                disturb(random, NodeId.of(1 + random.nextInt(SIZE)));
            }
            group.pass(10);
            requireNoneOverdue();
        }
        assertThat(unexpected).isEmpty();
        assertThat(ended).isGreaterThan(STEPS / 2);
        group.nodes.values().forEach(LocalNode::close);
        assertThat(open).allMatch(sent -> sent.future().isDone());
    }

    private void send(Random random) {
        NodeId id = NodeId.of(1 + random.nextInt(SIZE));
        LocalNode<String> node = group.node(id.value());
        Duration timeout = Duration.ofMillis(50 + random.nextInt(3_000));
        Duration usual = Duration.ofSeconds(5);
        switch (random.nextInt(15)) {
            case 0, 1 -> sent("propose", id, node.propose(Group.bytes("a")), usual);
            case 2, 3 -> sent("propose in time", id, node.propose(Group.bytes("b"), timeout), timeout);
            case 4 -> sent("propose with position", id, node.propose(Group.bytes("c"), position -> {}), usual);
            case 5 -> sent("readBarrier", id, node.readBarrier(), usual);
            case 6 -> sent("lease read", id, node.read(ReadLevel.LEASE, () -> 1), usual);
            case 7 -> sent("stale read", id, node.read(ReadLevel.boundedStale(timeout), () -> 1), usual);
            case 8 -> sent("local read", id, node.read(ReadLevel.LOCAL, () -> 1), usual);
            case 9 -> {
                NodeId learner = NodeId.of(SIZE + 1);
                MembershipStep step = random.nextBoolean()
                        ? new MembershipStep.AddLearner(learner, MemberInfo.UNKNOWN)
                        : new MembershipStep.Remove(learner);
                sent("changeMembership", id, node.changeMembership(MembershipChange.of(step), timeout), timeout);
            }
            case 10 -> {
                // The election that may follow has a time of its own.
                Duration limit = timeout.plusSeconds(4);
                sent("transferLeadership", id, node.transferLeadership(NodeId.NONE, timeout), limit);
            }
            case 11 -> sent("proposeForPosition", id, node.proposeForPosition(Group.bytes("d")), usual);
            case 12 ->
                node.proposeAll(List.of(Group.bytes("e"), Group.bytes("f")))
                        .forEach(future -> sent("proposeAll", id, future, usual));
            case 13 -> sent("barrier", id, node.barrier(timeout), timeout);
            default -> {
                if (random.nextInt(5) == 0) {
                    sent("stepDown", id, node.stepDown(), usual);
                } else {
                    sent("takeSnapshot", id, node.takeSnapshot(), usual);
                }
            }
        }
    }

    private void sent(String what, NodeId node, CompletableFuture<?> future, Duration timeout) {
        open.add(new Sent(what, node, future, group.nowNanos + TimeUnit.NANOSECONDS.convert(timeout)));
    }

    private void disturb(Random random, NodeId id) {
        switch (random.nextInt(8)) {
            case 0 -> group.cutOff.add(id);
            case 1 -> group.paused.add(id);
            case 2 -> {
                group.storage(id).failSync = true;
                failed.add(id);
            }
            case 3 -> {
                Set<NodeId> unconnected = Set.of(id);
                group.notSent = message -> isForwarded(message) && unconnected.contains(message.from());
            }
            case 4 -> restart(id);
            default -> heal();
        }
    }

    private static boolean isForwarded(Message message) {
        return message instanceof ForwardRequest || message instanceof ForwardResponse;
    }

    private void heal() {
        group.cutOff.clear();
        group.paused.clear();
        resumedAtNanos = group.nowNanos;
        group.notSent = message -> false;
        Set.copyOf(failed).forEach(this::restart);
        group.connectAll();
    }

    private void restart(NodeId id) {
        group.storage(id).failSync = false;
        failed.remove(id);
        group.restart(id);
        assertThat(open)
                .allMatch(sent -> !sent.node().equals(id) || sent.future().isDone());
    }

    private void requireNoneOverdue() {
        open.removeIf(sent -> {
            if (sent.future().isDone()) {
                ended++;
                sent.future().whenComplete((result, failure) -> {
                    if (failure != null && !(failure instanceof RaftException)) {
                        unexpected.add(failure);
                    }
                });
                return true;
            }
            return false;
        });
        assertThat(open)
                .allMatch(sent -> group.paused.contains(sent.node())
                        || group.nowNanos - Math.max(sent.deadlineNanos(), resumedAtNanos) < TOLERANCE_NANOS);
    }
}
