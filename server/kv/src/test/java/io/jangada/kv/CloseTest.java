package io.jangada.kv;

import static io.jangada.kv.Requests.get;
import static io.jangada.kv.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.engine.MemoryEngine;
import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.RangeScan;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that a store and its readers can be closed while other threads use the store or wait for the disk. */
@Timeout(120)
class CloseTest {

    @Test
    void theDataStaysOpenUntilACommandThatIsBeingAppliedHasEnded() throws InterruptedException {
        FailingEngine engine = new FailingEngine();
        KeyValueStore store = KeyValueStore.open(engine);
        CountDownLatch disk = new CountDownLatch(1);
        engine.hangUntil(disk);
        Thread applying = new Thread(() -> {
            store.apply(1, 1, KvCommands.encode(put("a", "1")));
            store.batchApplied(1, 1);
        });
        Thread closing = new Thread(store::close);
        applying.start();
        while (!engine.isWriting()) {
            Thread.onSpinWait();
        }
        closing.start();
        while (closing.getState() != Thread.State.BLOCKED && closing.isAlive()) {
            Thread.onSpinWait();
        }
        disk.countDown();
        applying.join();
        closing.join();
        assertThat(engine.wasClosedWhileWriting()).isFalse();
        assertThat(store.lastApplied()).isEqualTo(1);
    }

    @Test
    void aReaderEndsWhileTheDiskBlocksALaterCommand() throws InterruptedException {
        FailingEngine engine = new FailingEngine();
        KeyValueStore store = KeyValueStore.open(engine);
        RangeScan reader = store.scan(get("a"));
        store.apply(1, 1, KvCommands.encode(put("a", "1")));
        store.batchApplied(1, 1);
        CountDownLatch disk = new CountDownLatch(1);
        engine.hangUntil(disk);
        store.apply(2, 1, KvCommands.encode(put("a", "2")));
        Thread applying = new Thread(() -> store.batchApplied(2, 1));
        applying.start();
        while (!engine.isWriting()) {
            Thread.onSpinWait();
        }
        try {
            assertThat(CompletableFuture.runAsync(reader::close)).succeedsWithin(Duration.ofMinutes(1));
        } finally {
            disk.countDown();
        }
        applying.join();
        store.close();
    }

    /** The reader has found the compaction active, and the store stops its executor before the task arrives. */
    @Test
    void aReaderThatHasDelayedACompactionEndsWhileTheStoreIsClosed() {
        AtomicBoolean shutDown = new AtomicBoolean();
        Executor compaction = task -> {
            if (shutDown.get()) {
                throw new RejectedExecutionException();
            }
            task.run();
        };
        KeyValueStore store = KeyValueStore.open(
                new MemoryEngine(), new StoreThreads(compaction, Runnable::run, () -> {}, false), System::nanoTime);
        RangeScan reader = store.scan(get("a"));
        store.apply(1, 1, KvCommands.encode(put("a", "1")));
        store.apply(2, 1, KvCommands.encode(new CompactRequest(2, false)));
        store.batchApplied(2, 1);
        CompletableFuture<Void> removed = store.physicalCompaction(2);

        shutDown.set(true);
        reader.close();
        store.close();

        assertThat(removed).isCompletedExceptionally();
    }
}
