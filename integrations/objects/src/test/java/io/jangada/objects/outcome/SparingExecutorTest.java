package io.jangada.objects.outcome;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.session.SessionClock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Phaser;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class SparingExecutorTest {
    @Test
    void aBurstNeedsOneThread() {
        List<Runnable> workers = new ArrayList<>();
        List<Integer> done = new ArrayList<>();
        SparingExecutor executor = new SparingExecutor(workers::add, SessionClock.system());

        List.of(1, 2, 3).forEach(number -> executor.execute(() -> done.add(number)));

        assertThat(workers).hasSize(1);
        workers.getFirst().run();
        assertThat(done).containsExactly(1, 2, 3);
    }

    @Test
    void tasksThatWaitForEachOtherAllGetAThread() throws InterruptedException {
        int count = 20;
        Phaser all = new Phaser(count);
        CountDownLatch ended = new CountDownLatch(count);
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            SparingExecutor executor = new SparingExecutor(threads, SessionClock.system());
            for (int i = 0; i < count; i++) {
                executor.execute(() -> {
                    all.arriveAndAwaitAdvance();
                    ended.countDown();
                });
            }
            ended.await();
        }
        assertThat(all.getPhase()).isOne();
    }
}
