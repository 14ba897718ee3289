package io.jangada.objects.outcome;

import static io.jangada.rig.Outcomes.backUp;
import static io.jangada.rig.Outcomes.get;
import static io.jangada.rig.Outcomes.restore;
import static io.jangada.rig.Outcomes.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.RaftNode;
import io.jangada.rig.RealRig;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A feed on a real node. The test runs the calls of the listener. */
@Timeout(120)
final class ChangeFeedTest {
    @RegisterExtension
    final RealRig rig = RealRig.local();

    private final OutcomeMachine machine = new OutcomeMachine();
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private RaftNode<?> node;

    @BeforeEach
    void startNode() throws Exception {
        node = rig.start(rig.member(1, 1, machine));
    }

    private void listen(Consumer<ChangeFeed.Difference> listener) {
        new ChangeFeed(node, machine, listener, data -> true, Surroundings.on(tasks::add)).start();
    }

    private void runTasks() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }

    private void runTasksUntil(Set<String> keys, String key) {
        until(() -> {
            runTasks();
            return keys.contains(key);
        });
    }

    private void put(List<String> keys) throws Exception {
        BatchOutcome.Id previous = machine.version().head.id();
        BatchOutcome.Head head = new BatchOutcome.Head(new BatchOutcome.Id(1, previous.sequence() + 1), 0, "");
        List<TableSet.Change> changes = keys.stream()
                .map(key -> new TableSet.Change(".t", key, new byte[1]))
                .toList();
        get(node.propose(new BatchOutcome(previous, head, changes, List.of(), Map.of()).encode()));
    }

    @Test
    void aListenerNeverSeesABackupThatFailsItsTrial() throws Exception {
        put(List.of("old"));
        byte[] backup = backUp(node);
        put(List.of("new"));
        List<Integer> sizes = new CopyOnWriteArrayList<>();
        listen(difference -> sizes.add(difference.current.table(".t").rows().size()));
        until(() -> !tasks.isEmpty());
        runTasks();
        AtomicBoolean rejects = new AtomicBoolean(true);
        machine.onRestore(() -> {
            if (rejects.getAndSet(false)) {
                runTasks();
                throw new IllegalStateException("The trial fails");
            }
        });

        assertThatThrownBy(() -> restore(node, backup)).hasMessageContaining("The trial fails");
        assertThat(sizes).containsOnly(2);

        restore(node, backup);
        until(() -> {
            runTasks();
            return sizes.getLast() == 1;
        });
    }

    @Test
    void laterChangesWaitWhileTooManyRowsHaveFailed() throws Exception {
        Set<String> tried = new HashSet<>();
        AtomicBoolean fails = new AtomicBoolean(true);
        put(IntStream.rangeClosed(0, ChangeFeed.MAX_FAILED_KEYS)
                .mapToObj(Integer::toString)
                .toList());
        RuntimeException failure = new IllegalStateException("The cache is unreachable");
        listen(difference -> difference.forEachKey(".t", key -> {
            tried.add(key);
            if (fails.get()) {
                throw failure;
            }
        }));
        runTasksUntil(tried, "0");
        put(List.of("later"));
        tried.clear();

        runTasksUntil(tried, "0");
        assertThat(tried.contains("later")).isFalse();

        fails.set(false);
        runTasksUntil(tried, "later");
    }
}
