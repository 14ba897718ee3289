package io.jangada.objects.outcome;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.ForwardingStateMachine;
import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.api.StateMachine;
import io.jangada.api.internal.UpgradeHold;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.node.NodeConfig;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Replicated;
import io.jangada.objects.SimulatedReplica;
import io.jangada.session.SessionCommand;
import io.jangada.session.SessionReply;
import io.jangada.testkit.sim.Scheduler;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.virtual.VirtualNetwork;
import io.jangada.testkit.virtual.VirtualNode;
import io.jangada.testkit.virtual.VirtualProcess;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A group that has its schema, but not the entry UPGRADE. In the simulations, that state lasts only for moments. */
final class CommandsBeforeUpgradeTest {
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final NodeId ID = NodeId.of(1);

    static final class Counter {
        long value;
    }

    record Increment() implements Command<Counter, Long> {
        @Override
        public Long applyTo(Counter counter, CommandContext context) {
            return ++counter.value;
        }
    }

    private final Scheduler time = new Scheduler();
    private final VirtualNetwork network = new VirtualNetwork(time, new SimRandom(1), 1_000_000);
    private final VirtualProcess process = new VirtualProcess(time);
    private final SimulatedReplica<Counter> replica;
    private OutcomeMachine machine = new OutcomeMachine();
    private boolean holds = true;

    private final class Held extends ForwardingStateMachine<SessionReply<byte[]>> implements UpgradeHold {
        Held() {
            super(machine);
        }

        @Override
        public SessionReply<byte[]> apply(long index, long term, byte[] entry) {
            return machine.apply(index, term, entry);
        }

        @Override
        public boolean holdsUpgrade() {
            return holds;
        }
    }

    CommandsBeforeUpgradeTest() {
        replica = new SimulatedReplica<>(
                Replicated.transactional(Counter::new).commands(Increment.class),
                this::startNode,
                new Surroundings(process, task -> process.after(1, task), Random::new));
        network.runFor(10 * SECOND_NANOS);
    }

    private RaftNode<SessionReply<byte[]>> startNode(StateMachine<SessionReply<byte[]>> ofReplica) {
        machine = (OutcomeMachine) ofReplica;
        NodeConfig config = NodeConfig.of(RaftConfig.of(ID, Membership.ofVoters(List.of(ID))));
        return new VirtualNode(network).start(process, config, new Held());
    }

    private long valueAfterASecond() {
        network.runFor(SECOND_NANOS);
        CompletableFuture<Long> value = replica.read(ReadLevel.LINEARIZABLE, counter -> counter.value);
        network.runFor(SECOND_NANOS);
        assertThat(value).isCompleted();
        return value.join();
    }

    private void endHold() {
        holds = false;
        // The node notices the end of a hold when its sessions apply an entry.
        replica.node().propose(SessionCommand.open(process.epochMillis()));
        network.runFor(5 * SECOND_NANOS);
    }

    @Test
    void commandsWaitOutsideTheLogAndThenRunOnce() {
        CompletableFuture<Long> first = replica.execute(new Increment());
        assertThat(valueAfterASecond()).isZero();
        // After the upgrade, a member that knows no leader sends its commands to the log.
        replica.node().stepDown();
        while (replica.node().status().raft().leads()) {
            time.runNext();
        }
        CompletableFuture<Long> second = replica.execute(new Increment());
        network.runFor(5 * SECOND_NANOS);

        assertThat(valueAfterASecond()).isZero();
        assertThat(machine.version().requests.map().rows()).isEmpty();

        endHold();

        assertThat(first).isCompletedWithValue(1L);
        assertThat(second).isCompletedWithValue(2L);
        assertThat(valueAfterASecond()).isEqualTo(2);
    }

    @Test
    void aDueTimerWaitsAndThenRunsOnce() {
        long nowMillis = process.epochMillis();
        byte[] request = RequestCodec.forLog(OutcomeMachine.COMMAND, "[\"Increment\",{}]".getBytes(UTF_8));
        var timer = TimerRows.schedule(machine.version().data(), "timer", nowMillis, nowMillis, request);
        BatchOutcome.Head head = new BatchOutcome.Head(new BatchOutcome.Id(0, 1), nowMillis, "");
        replica.node()
                .propose(new BatchOutcome(machine.version().head.id(), head, timer, List.of(), Map.of()).encode());

        assertThat(valueAfterASecond()).isZero();

        endHold();

        assertThat(valueAfterASecond()).isEqualTo(1);
    }
}
