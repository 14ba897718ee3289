package io.jangada.node;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.api.Timers;
import io.jangada.core.config.Options;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.ExtensionCodec;
import io.jangada.core.message.StateNotice;
import io.jangada.core.model.NodeId;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Timers of a state machine, in virtual time. */
class ReplicatedTimersTest {
    /** A command is a time, and sets a timer for it. */
    private static final class Alarms implements StateMachine<String> {
        Timers timers = new Timers();
        String rung = "";

        @Override
        public String apply(long index, long term, byte[] command) {
            timers.schedule("entry " + index, ByteBuffer.wrap(command).getLong(), command);
            return "set";
        }

        @Override
        public long nextTimerMillis() {
            return timers.nextMillis();
        }

        @Override
        public void timeReached(long index, long term, long epochMillis) {
            timers.runDue(
                    epochMillis,
                    command -> rung += "[" + ByteBuffer.wrap(command).getLong() + " at " + epochMillis + "]");
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            byte[] first = timers.toBytes();
            byte[] second = Group.bytes(rung);
            return Optional.of(new StateSnapshot() {
                @Override
                public void writeTo(OutputStream out) throws IOException {
                    out.write(first);
                    out.write(second);
                }

                @Override
                public void close() {}
            });
        }

        @Override
        public void restore(long index, long term, InputStream state) throws IOException {
            timers = Timers.readFrom(state);
            rung = new String(state.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private final Group group = new Group(new Group.Setup(3, Options.DEFAULT, new SnapshotPolicy(15, 1 << 20)));
    private final Map<NodeId, Alarms> machines = new HashMap<>();

    ReplicatedTimersTest() {
        for (NodeId id : group.membership.members()) {
            group.otherMachines.put(id, () -> {
                Alarms machine = new Alarms();
                machines.put(id, machine);
                return machine;
            });
            group.restart(id);
        }
    }

    private static CompletableFuture<String> set(LocalNode<String> node, long epochMillis) {
        return node.propose(ByteBuffer.allocate(8).putLong(epochMillis).array());
    }

    private String rungOnAll() {
        List<String> all = machines.values().stream()
                .map(machine -> machine.rung)
                .distinct()
                .toList();
        assertThat(all).hasSize(1);
        return all.get(0);
    }

    @Test
    void aTimerRunsAtItsTimeAndCostsOneEntry() {
        LocalNode<String> leader = group.elect();
        CompletableFuture<String> set = set(group.followerOf(leader), 4_000);
        group.pass(4_000);
        assertThat(set).isCompleted();
        assertThat(rungOnAll()).isEqualTo("[4000 at 4000]");
        assertThat(leader.status().raft().lastIndex()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(longs = {3_600_000, -3_600_000})
    void aWrongClockOfTheLeaderOrItsSuccessorMovesNoTimer(long errorMillis) {
        long day = 86_400_000;
        group.membership.members().forEach(id -> group.skewMillis.put(id, day));
        LocalNode<String> leader = group.elect();
        NodeId wrong = Group.idOf(group.followerOf(leader));
        group.skewMillis.put(Group.idOf(leader), day + errorMillis);
        List<CompletableFuture<String>> set = List.of(set(leader, day + 4_000), set(leader, day + 20_000));
        group.pass(4_000);
        group.skewMillis.putAll(Map.of(Group.idOf(leader), day, wrong, day + errorMillis));
        CompletableFuture<NodeId> transfer = leader.transferLeadership(wrong, Duration.ofSeconds(5));
        group.passUntil(transfer::isDone);
        group.cutOff.add(Group.idOf(leader));
        group.skewMillis.put(wrong, day + 2 * errorMillis);
        group.pass(20_000 - group.nowNanos / Group.MILLISECOND - 100);
        assertThat(set).allMatch(CompletableFuture::isDone);
        assertThat(requireNonNull(machines.get(wrong)).rung).isEqualTo("[86404000 at 86404000]");
        group.pass(200);
        assertThat(requireNonNull(machines.get(wrong)).rung).endsWith("[86420000 at 86420000]");
    }

    @Test
    void aDistantTimerRunsIfAllClocksAreSetPastItAndThatOfTheLeaderFirst() {
        long day = 86_400_000;
        LocalNode<String> leader = group.elect();
        CompletableFuture<String> set = set(leader, day);
        group.skewMillis.put(Group.idOf(leader), day);
        group.pass(15_000);
        assertThat(set).isCompleted();
        assertThat(rungOnAll()).isEmpty();

        group.membership.members().forEach(id -> group.skewMillis.put(id, day));
        group.pass(45_000);
        assertThat(rungOnAll()).startsWith("[86400000 at ");
    }

    @Test
    void aDistantTimerCausesOneSurvey() {
        CompletableFuture<String> set = set(group.elect(), 86_400_000);
        group.settle();
        assertThat(set).isCompleted();
        group.lost = message -> {
            assertThat(ExtensionCodec.decode(message)).isNotInstanceOf(StateNotice.class);
            return false;
        };
        group.pass(80_000);
    }

    @Test
    void aLeaderThatCannotCommitAppendsTheTimeOnce() {
        LocalNode<String> leader = group.elect();
        CompletableFuture<String> set = set(leader, 4_000);
        group.settle();
        assertThat(set).isCompleted();
        group.lost = AppendResponse.class::isInstance;
        group.pass(4_000);
        assertThat(leader.status().raft().lastIndex()).isEqualTo(3);
        assertThat(rungOnAll()).isEmpty();
    }

    @RepeatedTest(3)
    void eachTimerRunsOnceDespiteFaults(RepetitionInfo repetition) {
        run(new Random(repetition.getCurrentRepetition()));
    }

    @RepeatedTest(100)
    @Tag("long")
    void eachTimerRunsOnceWithManySeeds(RepetitionInfo repetition) {
        run(new Random(1_000 + repetition.getCurrentRepetition()));
    }

    private void run(Random random) {
        Map<Long, CompletableFuture<String>> timers = new TreeMap<>();
        for (int step = 0; step < 200; step++) {
            NodeId id = NodeId.of(1 + random.nextInt(3));
            long due = group.nowNanos / Group.MILLISECOND + random.nextInt(4_000);
            timers.computeIfAbsent(due, time -> set(group.node(id.value()), time));
            switch (random.nextInt(25)) {
                case 0 -> group.cutOff.add(id);
                case 1 -> group.restart(id);
                case 2 -> group.skewMillis.put(id, random.nextLong(-2_000, 2_000));
                case 3, 4 -> group.cutOff.clear();
                default -> group.pass(100);
            }
        }
        group.cutOff.clear();
        group.membership.members().forEach(group::restart);
        group.pass(8_000);
        String rung = rungOnAll();
        timers.values().removeIf(CompletableFuture::isCompletedExceptionally);
        assertThat(timers).hasSizeGreaterThan(10);
        timers.keySet().forEach(due -> assertThat(rung).containsOnlyOnce("[" + due + " at"));
    }
}
