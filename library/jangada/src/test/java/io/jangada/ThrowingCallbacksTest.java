package io.jangada;

import static io.jangada.rig.Outcomes.undeclared;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.StateMachineFactory;
import io.jangada.api.StateSnapshot;
import io.jangada.api.error.OverloadedException;
import io.jangada.api.error.SnapshotFailedException;
import io.jangada.rig.RealRig;
import java.io.OutputStream;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Callbacks that throw a checked exception without declaring it, or an error. */
@Timeout(120)
final class ThrowingCallbacksTest {
    private static final StateMachine<String> PLAIN = (index, term, command) -> "done";

    @RegisterExtension
    final RealRig rig = RealRig.local();

    private record Failing(String call) implements StateMachine<String>, StateSnapshot {
        private void reach(String name) {
            if (name.equals(call)) {
                undeclared(new TimeoutException("planned"));
            }
        }

        @Override
        public String apply(long index, long term, byte[] command) {
            return "done";
        }

        @Override
        public boolean freesSpace(byte[] command) {
            reach("freesSpace");
            return false;
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            reach("snapshot");
            return Optional.of(this);
        }

        @Override
        public void writeTo(OutputStream out) {
            reach("writeTo");
        }

        @Override
        public void close() {
            reach("close");
        }
    }

    private Jangada<String> alone(StateMachine<String> machine) {
        return rig.node(1, machine);
    }

    @Test
    void aFailureOfTheStateMachineEndsTheRequestForASnapshot() throws Exception {
        try (RaftNode<String> node = alone(new Failing("snapshot")).start()) {
            node.propose(new byte[1]).get();
            assertThatThrownBy(node.takeSnapshot()::get).hasCauseInstanceOf(SnapshotFailedException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"writeTo", "close"})
    void onlyTheSnapshotFails(String call) throws Exception {
        try (RaftNode<String> node = alone(new Failing(call)).start()) {
            for (int i = 0; i < 2; i++) {
                assertThat(node.propose(new byte[1]).get()).isEqualTo("done");
                assertThatThrownBy(node.takeSnapshot()::get)
                        .cause()
                        .isInstanceOf(SnapshotFailedException.class)
                        .hasCauseInstanceOf(TimeoutException.class);
            }
        }
    }

    @Test
    void aCommandWhoseCheckFailsFreesNoSpace() throws Exception {
        try (RaftNode<String> node =
                alone(new Failing("freesSpace")).diskReserve(1L << 50).start()) {
            node.readBarrier().get();
            assertThatThrownBy(node.propose(new byte[1])::get).hasCauseInstanceOf(OverloadedException.class);
        }
    }

    @Test
    void aHostStartsItsOtherGroups() throws Exception {
        HostBuilder builder = rig.host(1);
        try (RaftHost host = builder.start()) {
            for (int id = 1; id <= 2; id++) {
                host.group(new GroupId(id), PLAIN).start().close();
            }
        }
        StateMachineFactory<String> factory = group -> {
            if (group.equals(new GroupId(1))) {
                throw new NoClassDefFoundError("planned");
            }
            return PLAIN;
        };
        try (RaftHost host = builder.stateMachines(factory).start()) {
            assertThat(host.node(new GroupId(2))).isPresent();
        }
    }
}
