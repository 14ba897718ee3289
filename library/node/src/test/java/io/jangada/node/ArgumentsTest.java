package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.NodeStatus.Health;
import io.jangada.api.ReadLevel;
import io.jangada.api.error.ChangeRefusedException;
import io.jangada.api.error.CommandTooLargeException;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.TransferFailedException;
import io.jangada.core.config.Limits;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Invalid arguments are rejected on the thread of the caller, and the node keeps running. */
class ArgumentsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration HUGE = Duration.ofSeconds(Long.MAX_VALUE);
    private static final NodeId FOREIGN = NodeId.of(99);

    private final Group group = new Group(3, true);
    private final LocalNode<String> node = group.elect();

    /** Returns null although the null checks of the compiler forbid it. Callers may not use these checks. */
    @SafeVarargs
    private static <T> T missing(T... none) {
        return none.length == 0 ? new ThreadLocal<T>().get() : none[0];
    }

    private void assertRejected(Class<? extends Exception> kind, String argument, ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOf(kind).hasMessageContaining(argument);
        assertStillRunning();
    }

    private void assertMissing(String argument, ThrowingCallable call) {
        assertRejected(NullPointerException.class, argument, call);
    }

    private void assertStillRunning() {
        CompletableFuture<String> next = node.propose(Group.bytes("next"));
        group.settle();
        assertThat(node.status().health()).isEqualTo(Health.RUNNING);
        assertThat(next).isCompleted();
    }

    @Test
    void aMissingArgumentIsNamed() {
        assertMissing("command", () -> node.propose(missing()));
        assertMissing("command", () -> node.propose(missing(), position -> {}));
        assertMissing("appended", () -> node.propose(Group.bytes("a"), ArgumentsTest.<Consumer<LogPosition>>missing()));
        assertMissing("timeout", () -> node.propose(Group.bytes("a"), ArgumentsTest.<Duration>missing()));
        assertMissing("command", () -> node.proposeForPosition(missing()));
        assertMissing("commands", () -> node.proposeAll(missing()));
        assertMissing("commands", () -> node.proposeAll(Arrays.asList(Group.bytes("a"), missing())));
        assertMissing("timeout", () -> node.barrier(missing()));
        assertMissing("backup", () -> node.restore(missing(), Runnable::run, Duration.ofSeconds(1)));
        assertMissing("query", () -> node.read(missing()));
        assertMissing("query", () -> node.read(ReadLevel.LOCAL, missing()));
        assertMissing("level", () -> node.read(missing(), () -> 1));
        assertMissing("maxLag", () -> ReadLevel.boundedStale(missing()));
        assertMissing("change", () -> node.changeMembership(missing(), SECOND));
        assertMissing("target", () -> node.transferLeadership(missing(), SECOND));
        assertMissing("timeout", () -> node.transferLeadership(NodeId.NONE, missing()));
        assertMissing("listener", () -> node.onStatusChange(missing()));
    }

    private CompletableFuture<?> change(MembershipStep step) {
        return node.changeMembership(MembershipChange.of(step), SECOND);
    }

    @Test
    void aMissingValueInAStepIsNamed() {
        MemberInfo info = MemberInfo.at("10.0.0.4:7000");
        assertMissing("timeout", () -> node.changeMembership(MembershipChange.of(remove(FOREIGN)), missing()));
        assertMissing("node", () -> change(remove(missing())));
        assertMissing("info", () -> change(new MembershipStep.AddVoter(FOREIGN, missing())));
        assertMissing("info", () -> change(new MembershipStep.AddLearner(FOREIGN, missing())));
        assertMissing("info", () -> change(new MembershipStep.Describe(NodeId.of(1), missing())));
        assertMissing("leaving", () -> change(new MembershipStep.Replace(FOREIGN, info, missing())));
        assertRejected(IllegalArgumentException.class, "node", () -> change(remove(NodeId.NONE)));
        assertRejected(
                IllegalArgumentException.class, "node", () -> change(new MembershipStep.AddVoter(NodeId.NONE, info)));
        assertRejected(
                IllegalArgumentException.class,
                "leaving",
                () -> change(new MembershipStep.Replace(FOREIGN, info, NodeId.NONE)));
    }

    private static MembershipStep remove(NodeId id) {
        return new MembershipStep.Remove(id);
    }

    @Test
    void aTimeoutMustBePositiveAndCanBeHuge() {
        assertRejected(
                IllegalArgumentException.class,
                "timeout",
                () -> node.transferLeadership(NodeId.NONE, Duration.ofSeconds(-1)));
        assertRejected(
                IllegalArgumentException.class,
                "timeout",
                () -> node.changeMembership(MembershipChange.of(remove(FOREIGN)), Duration.ZERO));
        CompletableFuture<?> stale = node.read(ReadLevel.boundedStale(HUGE), () -> 1);
        CompletableFuture<NodeId> transferred = node.transferLeadership(NodeId.NONE, HUGE);
        group.pass(2_000);
        assertThat(stale).isCompleted();
        assertThat(transferred).isCompleted();
    }

    /** The group rejects these requests, so the exception is in the future. */
    @Test
    void theGroupRejectsANodeThatIsNoMember() {
        CompletableFuture<?> removed = node.changeMembership(MembershipChange.of(remove(FOREIGN)), HUGE);
        CompletableFuture<NodeId> transferred = node.transferLeadership(FOREIGN, HUGE);
        group.settle();
        assertThat(Outcome.failureOf(removed)).isInstanceOf(ChangeRefusedException.class);
        assertThat(Outcome.failureOf(transferred)).isInstanceOf(TransferFailedException.class);
        assertStillRunning();
    }

    /** Regression: a client that repeats each command that is safe to retry never ended. */
    @Test
    void aTooLargeCommandHadNoEffectButIsNotSafeToRetry() {
        CompletableFuture<String> large = node.propose(new byte[Limits.DEFAULT.maxCommandBytes() + 1]);
        assertThat(Outcome.failureOf(large))
                .hasMessageContaining("has 2097153 bytes, and maxCommandBytes is 2097152")
                .isInstanceOfSatisfying(CommandTooLargeException.class, why -> {
                    assertThat(why.safeToRetry()).isFalse();
                    assertThat(why.hadNoEffect()).isTrue();
                });
    }

    /** Sessions set a timeout for each command. */
    @Test
    void aShortTimeoutIsKeptAfterARequestWithALongOne() {
        Group alone = new Group(3, true);
        LocalNode<String> lonely = alone.node(1);
        alone.cutOff.addAll(alone.nodes.keySet());
        CompletableFuture<String> usual = lonely.propose(Group.bytes("a"));
        CompletableFuture<String> urgent = lonely.proposeOwned(Group.bytes("b"), Duration.ofMillis(300));
        alone.pass(290);
        assertThat(urgent).isNotDone();
        alone.pass(20);
        assertThat(Outcome.failureOf(urgent)).isInstanceOf(NotLeaderException.class);
        assertThat(usual).isNotDone();
    }

    /** Regression: the leader kept the caller's array in its log, while the followers got copies. */
    @Test
    void laterChangesToTheArrayDoNotAffectTheCommand() {
        byte[] command = Group.bytes("a");
        CompletableFuture<String> atLeader = node.propose(command);
        command[0] = 'b';
        CompletableFuture<String> atFollower = group.followerOf(node).propose(command);
        command[0] = 'c';
        group.settle();
        command[0] = 'd';
        assertThat(atLeader).isCompletedWithValue("a#1");
        assertThat(atFollower).isCompletedWithValue("b#2");
        group.machines.values().forEach(machine -> assertThat(machine.applied).containsExactly("a", "b"));
    }
}
