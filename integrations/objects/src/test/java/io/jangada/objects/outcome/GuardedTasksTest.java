package io.jangada.objects.outcome;

import static io.jangada.rig.Outcomes.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.rig.RealRig;
import java.io.IOException;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class GuardedTasksTest {
    @RegisterExtension
    final RealRig rig = RealRig.local().inMemory();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anErrorInATaskFailsAnIdleNode(boolean timer) throws IOException {
        OutcomeMachine machine = new OutcomeMachine();
        RaftNode<?> node = rig.start(rig.node(1, machine));
        Surroundings guarded = GuardedTasks.around(Surroundings.on(Runnable::run), node, machine);
        Runnable task = () -> {
            throw new OutOfMemoryError("planned");
        };

        if (timer) {
            guarded.clock().after(1, task);
        } else {
            guarded.threads().execute(task);
        }

        until(() -> node.status().health() == NodeStatus.Health.FAILED);
        assertThat(node.status().failure()).hasRootCauseMessage("planned");
        assertThat(node.readBarrier()
                        .handle((index, failure) -> String.valueOf(failure))
                        .join())
                .contains("Restart the process")
                .doesNotContain("skip");
    }
}
