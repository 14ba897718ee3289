package io.jangada.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.session.SessionClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** Runs all threads by hand. Code inside a task stands for the time in which a callback blocks. */
class CompletionsTest implements SessionClock {
    private final Queue<Runnable> network = new ArrayDeque<>();
    private final Queue<Runnable> workers = new ArrayDeque<>();
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private final Completions completions = new Completions(network::add, workers::add, this);
    private final List<String> done = new ArrayList<>();

    @Test
    void oneWorkerRunsAllTasksOfAPassEvenIfItStartsLate() {
        for (int i = 0; i < 1_000; i++) {
            completions.add(() -> done.add("task"));
        }
        network.remove().run();
        timers.remove().run();
        timers.remove().run();
        workers.remove().run();
        timers.remove().run();
        assertThat(done).hasSize(1_000);
        assertThat(List.of(network, workers, timers)).allMatch(Queue::isEmpty);
    }

    @Test
    void tasksAfterACallbackThatBlocksGetAnotherWorker() {
        completions.add(() -> {
            timers.remove().run();
            workers.remove().run();
            completions.add(() -> done.add("next pass"));
            network.remove().run();
            workers.remove().run();
            done.add("blocking");
        });
        completions.add(() -> done.add("same pass"));
        network.remove().run();
        workers.remove().run();
        assertThat(done).containsExactly("same pass", "next pass", "blocking");
    }

    @Override
    public long epochMillis() {
        return 0;
    }

    @Override
    public long nanoTime() {
        return 0;
    }

    @Override
    public void after(long delayNanos, Runnable task) {
        timers.add(task);
    }
}
