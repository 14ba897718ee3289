package io.jangada.node.thread;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A task that blocks does not stop the tasks after it. */
@Timeout(60)
class GrowingExecutorTest {
    private final AtomicInteger threads = new AtomicInteger();
    private final GrowingExecutor executor =
            new GrowingExecutor(1, 3, task -> new Thread(task, "growing-" + threads.incrementAndGet()));
    private final CompletableFuture<Boolean> release = new CompletableFuture<>();

    @AfterEach
    void close() {
        release.complete(true);
        executor.close();
    }

    /** Submits a task that blocks. The returned future completes when the task has begun. */
    private CompletableFuture<Boolean> block() {
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        executor.execute(() -> {
            begun.complete(true);
            release.join();
        });
        return begun;
    }

    @Test
    void theSecondCheckWithoutProgressAddsThreadsUpToTheLimit() throws Exception {
        block().get();
        CompletableFuture<Boolean> second = block();
        CompletableFuture<Boolean> third = block();
        CompletableFuture<Boolean> fourth = block();
        executor.adapt();
        assertThat(threads).hasValue(1);
        executor.adapt();
        second.get();
        executor.adapt();
        third.get();
        executor.adapt();
        assertThat(threads).hasValue(3);
        assertThat(fourth).isNotDone();
    }

    @Test
    void aTaskAfterTheCloseNeedsNoCheck() throws Exception {
        executor.close();
        executor.adapt();
        block().get();
        assertThat(block().get()).isTrue();
    }
}
