package io.jangada.node.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.NodeEvent;
import io.jangada.api.Observation;
import io.jangada.core.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Observers get the events of their type in order, and a slow one loses only its own. */
class ObserversTest {
    /** The calls of observers that have not run yet. */
    private final List<Runnable> tasks = new ArrayList<>();

    private final Observers observers = new Observers(tasks::add);
    private final List<NodeEvent> seen = new ArrayList<>();

    private void runTasks() {
        List<Runnable> all = List.copyOf(tasks);
        tasks.clear();
        all.forEach(Runnable::run);
    }

    private static NodeEvent term(long term) {
        return new NodeEvent.TermChanged(term);
    }

    private static NodeEvent sent(long index) {
        return new NodeEvent.SnapshotSent(NodeId.of(2), index);
    }

    @Test
    void anObserverGetsOnlyItsTypes() {
        List<NodeEvent> snapshots = new ArrayList<>();
        observers.add(NodeEvent.class, seen::add);
        observers.add(NodeEvent.Snapshot.class, snapshots::add);
        observers.publish(term(1));
        observers.publish(sent(7));
        observers.publish(term(2));
        runTasks();
        assertThat(seen).containsExactly(term(1), sent(7), term(2));
        assertThat(snapshots).containsExactly(sent(7));
    }

    @Test
    void aSlowObserverMissesTheOldestEvents() {
        Observation observation = observers.add(NodeEvent.class, seen::add);
        for (long term = 1; term <= ListenerQueue.CAPACITY + 5; term++) {
            observers.publish(term(term));
        }
        assertThat(observation.droppedEvents()).isEqualTo(5);
        runTasks();
        assertThat(seen).hasSize(ListenerQueue.CAPACITY).startsWith(term(6)).endsWith(term(ListenerQueue.CAPACITY + 5));
    }

    @Test
    void aClosedObservationGetsNoMoreEvents() {
        Observation observation = observers.add(NodeEvent.class, seen::add);
        observers.publish(term(1));
        runTasks();
        observers.publish(term(2));
        observation.close();
        observers.publish(term(3));
        runTasks();
        assertThat(seen).containsExactly(term(1));
    }

    @Test
    void anExceptionDoesNotEndTheObservation() {
        observers.add(NodeEvent.class, event -> {
            seen.add(event);
            throw new IllegalStateException("test");
        });
        observers.publish(term(1));
        observers.publish(term(2));
        runTasks();
        assertThat(seen).containsExactly(term(1), term(2));
    }
}
