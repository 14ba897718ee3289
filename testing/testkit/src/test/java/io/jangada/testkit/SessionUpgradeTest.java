package io.jangada.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.node.LocalNode;
import io.jangada.node.NodeConfig;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionCommand;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import io.jangada.testkit.sim.Scheduler;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.virtual.VirtualNetwork;
import io.jangada.testkit.virtual.VirtualNode;
import io.jangada.testkit.virtual.VirtualProcess;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The moment from which the sessions of a group keep the order. */
final class SessionUpgradeTest {
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final long FIRST = SessionCommand.FIRST_ORDERED_SEQUENCE;
    private static final List<NodeId> IDS = List.of(NodeId.of(1), NodeId.of(2), NodeId.of(3));

    private final Scheduler time = new Scheduler();
    private final VirtualNetwork network = new VirtualNetwork(time, new SimRandom(1), 20_000_000);
    private final List<VirtualNode> disks =
            Stream.generate(() -> new VirtualNode(network)).limit(3).toList();

    private static final class Stateless implements StateMachine<String> {
        @Override
        public String apply(long index, long term, byte[] command) {
            return "";
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            return Optional.of(StateSnapshot.of(new byte[0]));
        }

        @Override
        public void restore(long index, long term, InputStream state) {}
    }

    /** Forwards neither {@code batchApplied} nor {@code lastApplied}. */
    private record Wrapper(SessionStateMachine<String> sessions) implements StateMachine<SessionReply<String>> {
        @Override
        public void validateProposal(byte[] command) throws Exception {
            sessions.validateProposal(command);
        }

        @Override
        public SessionReply<String> apply(long index, long term, byte[] command) {
            return sessions.apply(index, term, command);
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            return sessions.snapshot();
        }

        @Override
        public void restore(long index, long term, InputStream state) throws IOException {
            sessions.restore(index, term, state);
        }
    }

    private LocalNode<SessionReply<String>> start(int slot) {
        NodeConfig config = NodeConfig.of(RaftConfig.of(IDS.get(slot), Membership.ofVoters(IDS)));
        Wrapper machine = new Wrapper(new SessionStateMachine<>(new Stateless(), ResultCodec.TEXT));
        return disks.get(slot).start(new VirtualProcess(time), config, machine);
    }

    private <T> T await(CompletableFuture<T> future) {
        for (int millis = 0; millis < 10_000 && !future.isDone(); millis++) {
            network.runFor(SECOND_NANOS / 1_000);
        }
        assertThat(future).isCompleted();
        return future.join();
    }

    private boolean keepsOrder(LocalNode<SessionReply<String>> node) {
        long id = ((SessionReply.Opened<String>) await(node.propose(SessionCommand.open(1)))).sessionId();
        byte[] second = SessionCommand.of(id, FIRST + 1, FIRST - 1, 1, new byte[1]);
        return await(node.propose(second)) instanceof SessionReply.Refused<String>;
    }

    @Test
    void aNewGroupKeepsTheOrderFromItsFirstCommand() {
        LocalNode<SessionReply<String>> first = start(0);
        start(1);
        start(2);
        assertThat(keepsOrder(first)).isTrue();
    }

    @Test
    void theUpgradeNeedsOnlyAQuorumAndIsAppendedOnce() {
        Set<Long> upgrades = new HashSet<>();
        network.observe(message -> {
            if (message instanceof AppendRequest append) {
                append.entries().stream()
                        .filter(entry -> entry.type() == EntryType.UPGRADE)
                        .forEach(entry -> upgrades.add(entry.index()));
            }
        });
        LocalNode<SessionReply<String>> first = start(0);
        start(1);
        LocalNode<SessionReply<String>> founder = start(2);
        // The founding needs only its answer, which precedes the first election.
        while (first.status().raft().term() == 0) {
            network.runFor(SECOND_NANOS / 1_000);
        }
        founder.close();
        assertThat(keepsOrder(first)).isTrue();

        disks.forEach(VirtualNode::kill);
        start(1);
        assertThat(keepsOrder(start(0))).isTrue();
        assertThat(upgrades).hasSize(1);
    }

    @Test
    void aSnapshotBeforeTheFirstCommandHasTheUpgradeAndNeedsNoThirdMember() {
        List<LocalNode<SessionReply<String>>> nodes = List.of(start(0), start(1), start(2));
        network.runFor(5 * SECOND_NANOS);
        nodes.forEach(node -> await(node.takeSnapshot()));
        disks.forEach(VirtualNode::kill);

        start(1);
        assertThat(keepsOrder(start(0))).isTrue();
    }
}
