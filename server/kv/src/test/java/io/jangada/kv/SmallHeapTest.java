package io.jangada.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.kv.engine.Engine;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.MemoryEngine;
import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.RangeScan;
import io.jangada.kv.mvcc.IndexMemory;
import io.jangada.kv.mvcc.View.IndexReleasedException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a store that takes its heap for so small that the index has room for 50 long keys. */
@Timeout(60)
class SmallHeapTest {
    private static final String LONG = "k".repeat(10_000);
    private static final IndexMemory SMALL = new IndexMemory(IndexMemory.ofKey(10_005) * 50 / 11 * 20);

    private static KeyValueStore open(Engine engine) {
        return KeyValueStore.open(engine, StoreThreads.background(), System::nanoTime, SMALL);
    }

    private static void apply(KeyValueStore store, KvRequest request) {
        long index = store.lastApplied() + 1;
        store.apply(index, 1, KvCommands.encode(request));
        store.batchApplied(index, 1);
    }

    private static void fill(KeyValueStore store, int keys) {
        for (int key = 0; key < keys; key++) {
            apply(store, Requests.put(LONG + store.revision(), ""));
        }
    }

    private static InputStream snapshotOf(int keys) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (KeyValueStore store = KeyValueStore.inMemory()) {
            fill(store, keys);
            try (BackupState state = store.backup()) {
                state.writeTo(out);
            }
        }
        return new ByteArrayInputStream(out.toByteArray());
    }

    /** Runs a task until it waits. */
    private static FutureTask<Object> beginWaiting(Callable<Object> action) {
        FutureTask<Object> task = new FutureTask<>(action);
        Thread thread = new Thread(task);
        thread.start();
        while (thread.getState() == Thread.State.RUNNABLE || thread.getState() == Thread.State.BLOCKED) {
            LockSupport.parkNanos(1_000_000);
        }
        return task;
    }

    @Test
    void aDeletionAddsNothingAndStaysUntilTheSecondCompaction() {
        try (KeyValueStore store = open(new MemoryEngine())) {
            fill(store, 40);
            long full = store.indexBytes();
            apply(store, Requests.delete("k", "l"));
            assertThat(store.indexBytes()).isEqualTo(full);
            compact(store);
            assertThat(store.indexBytes()).isZero();
            assertThat(store.keptDeletionBytes()).isBetween(40L * LONG.length(), full);
            apply(store, Requests.put("a", ""));
            compact(store);
            assertThat(store.indexBytes() + store.keptDeletionBytes()).isEqualTo(IndexMemory.ofKey(1));
        }
    }

    @Test
    void aRemovedKeyLeavesTheHeap() {
        try (KeyValueStore store = KeyValueStore.inMemory()) {
            fill(store, 1);
            WeakReference<byte[]> key = new WeakReference<>(
                    store.range(Requests.range("k", "l")).kvs().get(0).key().array());
            apply(store, Requests.delete("k", "l"));
            apply(store, Requests.put("a", ""));
            compact(store);
            apply(store, Requests.put("a", ""));
            System.gc();
            assertThat(key.get() == null).isTrue();
        }
    }

    @Test
    void aBackupKeepsItsStateButNoMemoryOfTheIndex() throws IOException {
        try (KeyValueStore store = KeyValueStore.inMemory();
                KeyValueStore restored = KeyValueStore.inMemory()) {
            fill(store, 3);
            WeakReference<byte[]> key = new WeakReference<>(
                    store.range(Requests.range("k", "l")).kvs().get(0).key().array());
            for (int version = 0; version < 1_000; version++) {
                apply(store, Requests.put("a", "value " + version));
            }
            long hash = store.stateHash();
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            try (BackupState backup = store.backup()) {
                apply(store, Requests.delete("k", "l"));
                apply(store, Requests.put("a", ""));
                apply(store, new CompactRequest(store.revision(), false));
                apply(store, Requests.put("a", ""));
                assertThat(store.indexBytes()).isLessThan(2 * IndexMemory.ofKey(1));
                assertThat(backup.heapBytes()).isLessThan(5_000);
                System.gc();
                assertThat(key.get() == null).isTrue();
                backup.writeTo(out);
            }
            restored.restore(1, 1, new ByteArrayInputStream(out.toByteArray()));
            assertThat(restored.stateHash()).isEqualTo(hash);
        }
    }

    private static void compact(KeyValueStore store) {
        apply(store, new CompactRequest(store.revision(), false));
        store.physicalCompaction(store.revision()).join();
    }

    @Test
    void tooMuchDataIsRefusedWithASettingThatWorks() throws IOException {
        Engine engine = new MemoryEngine();
        try (KeyValueStore large = KeyValueStore.open(engine)) {
            fill(large, 60);
        }
        assertThatThrownBy(() -> open(engine)).hasMessageContaining("JANGADA_MEMORY=256m");
        try (KeyValueStore store = open(new MemoryEngine())) {
            InputStream state = snapshotOf(60);
            assertThatThrownBy(() -> store.restore(60, 1, state)).hasMessageContaining("JANGADA_MEMORY=256m");
        }
        for (long bytes = 1; bytes < 1L << 40; bytes += bytes / 7 + 1) {
            // The serial collector cannot use 4 % of its heap.
            long heap = ((IndexMemory.serverMebibytesFor(bytes) - 128) << 20) / 2 / 100 * 96;
            assertThat(new IndexMemory(heap).limitBytes()).isGreaterThan(bytes + bytes / 8);
        }
    }

    @Test
    void aSnapshotThatDoesNotFitWaitsForTheReadersOfThePreviousIndex() throws Exception {
        try (KeyValueStore store = open(new MemoryEngine())) {
            fill(store, 40);
            InputStream state = snapshotOf(45);
            FutureTask<Object> restore;
            try (RangeScan reader = store.scan(Requests.range("k", "l"))) {
                restore = beginWaiting(() -> {
                    store.restore(100, 1, state);
                    return "";
                });
                while (store.keyCount() > 0) {
                    LockSupport.parkNanos(1_000_000);
                }
                assertThatThrownBy(() -> store.range(Requests.get("a"))).isInstanceOf(IndexReleasedException.class);
                assertThat(reader.summary().count()).isEqualTo(40);
                assertThat(restore).isNotDone();
            }
            restore.get();
            assertThat(store.keyCount()).isEqualTo(45);
        }
    }

    @Test
    void theHoldOfALaterCommandDoesNotStopAFullStore() {
        try (KeyValueStore store = open(new MemoryEngine());
                DeferredResponses.Hold hold = store.responses().hold()) {
            fill(store, 40);
            apply(store, Requests.delete("k", "l"));
            fill(store, 1);
            apply(store, new CompactRequest(store.revision(), false));
            fill(store, 39);
            KvResponse.Range outline = new KvResponse.Range(store.revision(), List.of(), false, 0);
            assertThat(hold.complete(Requests.range("k", "l"), outline, bytes -> {}))
                    .isEqualTo(store.range(Requests.range("k", "l")));
        }
    }

    @Test
    void commandsThatAddToAFullIndexWaitForTheCompaction() throws Exception {
        try (KeyValueStore store = open(new MemoryEngine())) {
            fill(store, 40);
            FutureTask<Object> more;
            try (RangeScan reader = store.scan(Requests.range("k", "l"))) {
                apply(store, Requests.delete("k", "l"));
                fill(store, 1);
                apply(store, new CompactRequest(store.revision(), false));
                more = beginWaiting(() -> {
                    fill(store, 40);
                    return "";
                });
                assertThat(more).isNotDone();
                assertThat(reader.summary().count()).isEqualTo(40);
            }
            more.get();
            assertThat(store.keyCount()).isEqualTo(41);
            assertThatThrownBy(() -> fill(store, 20))
                    .isInstanceOf(EngineException.class)
                    .hasMessageContaining("at least JANGADA_MEMORY=256m");
        }
    }
}
