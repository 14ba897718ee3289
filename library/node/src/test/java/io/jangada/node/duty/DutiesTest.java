package io.jangada.node.duty;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.Message;
import io.jangada.core.message.StateNotice;
import io.jangada.core.model.NodeId;
import io.jangada.core.notice.Notice;
import io.jangada.node.Group;
import io.jangada.node.LocalNode;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The duties of real nodes. The test reads private fields, because a duty without work has no visible effect. */
class DutiesTest {
    private final Group group = new Group(Group.Setup.of(3));
    private final Set<String> created = new TreeSet<>();
    private final Set<String> visited = new TreeSet<>();

    @Test
    void aSteadyGroupNeitherCreatesNorRunsADutyWithoutWork() {
        group.elect();
        work();
        for (int id = 1; id <= 3; id++) {
            watch(group.node(id));
        }
        work();

        assertThat(visited).containsExactlyInAnyOrder("AutomaticTransfers", "Lateness");
        assertThat(created)
                .containsExactlyInAnyOrder(
                        "AutomaticTransfers", "ClockSurvey", "InstanceDriver", "Lateness", "ReplicaChecks");
    }

    @Test
    void damagedAndUnknownNoticesStopNoNode() {
        NodeId leader = group.elect().status().raft().self();
        NodeId follower = NodeId.of(leader.value() % 3 + 1);
        for (long id = -9; id <= 0; id++) {
            for (int length : new int[] {0, 7, 16, 64}) {
                byte[] bytes = new byte[length];
                Arrays.fill(bytes, (byte) -1);
                group.redeliver(new ForwardRequest(follower, leader, 0, id, bytes));
                group.redeliver(new ForwardRequest(leader, follower, 0, id, bytes));
            }
        }
        for (StateNotice.Kind kind : StateNotice.Kind.values()) {
            group.redeliver(new StateNotice(NodeId.of(9), leader, kind, -1, -1, -1));
        }
        work();

        assertThat(group.node(leader.value()).status().raft().leads()).isTrue();
    }

    /** Proposes commands on all members for three seconds. */
    private void work() {
        for (int i = 0; i < 30; i++) {
            CompletableFuture<String> command = group.node(i % 3 + 1).propose(Group.bytes("a"));
            group.pass(100);
            assertThat(command).isCompleted();
        }
    }

    private void watch(LocalNode<String> node) {
        Object loop = Objects.requireNonNull(field(node, "loop"));
        Object duties = Objects.requireNonNull(field(loop, "duties"));
        DutySlot<?>[] slots = (DutySlot<?>[]) Objects.requireNonNull(field(duties, "slots"));
        for (int i = 0; i < slots.length; i++) {
            if (field(slots[i], "duty") != null) {
                created.add(nameOf(slots[i]));
            }
            slots[i] = DutySlot.always(new Watched(slots[i], visited));
        }
    }

    private record Watched(DutySlot<?> slot, Set<String> visited) implements Duty {
        @Override
        public long run(Turn turn) {
            visited.add(nameOf(slot));
            return slot.run(turn);
        }

        @Override
        public void receive(NodeId from, Notice notice, Turn turn) {
            slot.get().receive(from, notice, turn);
        }

        @Override
        public void receive(Message message, Turn turn) {
            slot.get().receive(message, turn);
        }
    }

    private static String nameOf(DutySlot<?> slot) {
        Object duty = field(slot, "duty");
        return duty == null ? "an empty slot" : duty.getClass().getSimpleName();
    }

    private static @Nullable Object field(Object owner, String name) {
        try {
            Field field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(owner);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Cannot read the field " + name, e);
        }
    }
}
