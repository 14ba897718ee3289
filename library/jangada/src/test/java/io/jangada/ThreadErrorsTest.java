package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.error.NodeFailedException;
import io.jangada.api.error.RaftException;
import io.jangada.rig.Outcomes;
import io.jangada.rig.RealRig;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node reports its failure even if the handling of an error fails too, as it does with a full heap. */
@Timeout(180)
class ThreadErrorsTest {
    @RegisterExtension
    final RealRig rig = RealRig.overTcp().inMemory();

    /** The first attempts to describe this error fail. */
    private static final class FullHeap extends OutOfMemoryError {
        private static final long serialVersionUID = 1;
        private final AtomicInteger failuresLeft = new AtomicInteger(5);
        private final AtomicInteger successesUntilFailure = new AtomicInteger(-1);

        @Override
        public String getMessage() {
            if (failuresLeft.getAndDecrement() > 0 || successesUntilFailure.getAndDecrement() == 0) {
                throw this;
            }
            return "Java heap space";
        }
    }

    private RaftNode<String> start(String threads, StateMachine<String> machine) throws IOException {
        return rig.start(
                switch (threads) {
                    case "host" -> RealRig.group(rig.start(rig.host(1)), RealRig.GROUP, machine);
                    case "own" -> rig.node(1, machine).network(new LocalNetwork());
                    default -> rig.node(1, machine);
                });
    }

    /** One of these errors arrives after the loop has taken the command from its queue. */
    @Test
    void aCallEndsIfAnErrorLosesItsRequest() throws Exception {
        FullHeap error = new FullHeap();
        RaftNode<String> node = start("own", (index, term, command) -> {
            throw error;
        });
        Outcomes.failure(RaftException.class, node.propose(new byte[1]));
        Outcomes.untilFailed(node);

        for (int successes = 0; successes < 4; successes++) {
            error.successesUntilFailure.set(successes);
            Outcomes.failure(NodeFailedException.class, node.propose(new byte[1]));
        }
        error.successesUntilFailure.set(-1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"network", "own", "host"})
    void requestsAndListenersLearnOfTheFailure(String threads) throws Exception {
        RaftNode<String> node = start(threads, (index, term, command) -> {
            throw new FullHeap();
        });
        CompletableFuture<NodeStatus> failed = new CompletableFuture<>();
        node.onStatusChange(status -> {
            if (status.health() == NodeStatus.Health.FAILED) {
                failed.complete(status);
            }
        });

        CompletableFuture<String> first = node.propose(new byte[1]);

        assertThat(failed.get(1, TimeUnit.MINUTES).failure()).isInstanceOf(FullHeap.class);
        assertThatThrownBy(() -> first.get(1, TimeUnit.MINUTES)).hasCauseInstanceOf(RaftException.class);
        assertThatThrownBy(() -> node.propose(new byte[1]).get(1, TimeUnit.MINUTES))
                .hasCauseInstanceOf(NodeFailedException.class);
    }
}
