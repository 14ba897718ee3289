package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.NodeStatus;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If a deployment stops the next member before a replacement is committed, the group can need the lost member. */
class ReadinessTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void anEmptyInstanceIsReadyOnlyAfterItsChangeIsCommitted(long seed) {
        OperatedWorld world = new OperatedWorld(seed);
        List<OperatedMachine> machines = world.machines.subList(0, 3);
        MemberList list =
                MemberList.of(machines.stream().map(OperatedMachine::address).toList());
        for (OperatedMachine machine : machines) {
            machine.settings = builder -> builder.members(list.self(machine.address()));
            machine.restart();
        }
        assertThat(world.await(
                        20_000,
                        () -> machines.stream()
                                .allMatch(machine -> machine.status().ready())))
                .isTrue();
        for (OperatedMachine machine : machines) {
            machine.erase();
            machine.restart();
            long endNanos = world.now() + 20_000_000_000L;
            while (!machine.status().ready() && world.now() < endNanos) {
                world.clock.runNext();
            }
            NodeStatus status = machine.status();
            assertThat(status.ready()).isTrue();
            assertThat(status.raft().currentMembership().isJoint()).isFalse();
            assertThat(status.raft().commitIndex())
                    .isGreaterThanOrEqualTo(status.raft().membership().index());
        }
    }
}
