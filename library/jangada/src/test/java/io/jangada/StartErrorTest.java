package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.core.model.NodeId;
import io.jangada.ports.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node whose start ends with an {@link Error} releases its folder, port and threads. */
class StartErrorTest {
    private final Path folder;
    private final String address;

    /** Another one in each test, because the names of threads contain it. */
    private final NodeId id;

    StartErrorTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.address = FreePorts.addresses(1).get(0);
        this.id = NodeId.of(Long.parseLong(address.substring(address.indexOf(':') + 1)));
    }

    private <R> Jangada<R> node(StateMachine<R> stateMachine) {
        return Jangada.builder(stateMachine).self(id, address).directory(folder);
    }

    private static final class Unloadable implements StateMachine<String> {
        @Override
        public String apply(long index, long term, byte[] command) {
            return "";
        }

        @Override
        public long lastApplied() {
            throw new NoClassDefFoundError("com/example/Missing");
        }
    }

    @Test
    void anErrorOfTheStateMachineReleasesEverything() throws IOException {
        assertThatThrownBy(() -> node(new Unloadable()).start()).isInstanceOf(NoClassDefFoundError.class);
        assertStartsAgain();
    }

    @Test
    void anErrorOfTheAddressReaderReleasesEverything() throws IOException {
        Jangada<String> node = node(new Lines()).addressReader(text -> {
            throw new ExceptionInInitializerError("no addresses");
        });
        assertThatThrownBy(node::start).isInstanceOf(ExceptionInInitializerError.class);
        assertStartsAgain();
    }

    private void assertStartsAgain() throws IOException {
        assertThat(threads()).isEmpty();
        try (RaftNode<String> node = node(new Lines()).start()) {
            assertThat(node.status().health()).isEqualTo(NodeStatus.Health.RUNNING);
            assertThat(threads()).isNotEmpty();
        }
    }

    private List<String> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.startsWith("jangada-" + id + "-"))
                .toList();
    }
}
