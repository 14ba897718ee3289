package io.jangada.kv.watch;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.engine.Batch;
import io.jangada.kv.engine.MemoryEngine;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.DeleteRangeRequest;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.WatchEvent;
import io.jangada.kv.mvcc.IndexMemory;
import io.jangada.kv.mvcc.IndexRoom;
import io.jangada.kv.mvcc.View;
import io.jangada.kv.mvcc.Views;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests single cases of watches: their memory, their listeners, and changes at the worst moments. */
class WatchesTest {
    private static final Bytes ALL = Bytes.of("\0");
    private static final long MEBIBYTE = 1 << 20;

    private final MemoryEngine engine = new MemoryEngine();
    private final AtomicLong nanos = new AtomicLong();
    private final KeyValueStore store = KeyValueStore.open(engine, nanos::get);
    private final Watches watches = store.watches();
    private final AtomicInteger calls = new AtomicInteger();

    @AfterEach
    void close() {
        store.close();
    }

    private void apply(KvRequest request) {
        apply(store, request);
    }

    private static void apply(KeyValueStore store, KvRequest request) {
        long index = store.lastApplied() + 1;
        store.apply(index, 1, KvCommands.encode(request));
        store.batchApplied(index);
    }

    @Test
    void aChangeOfManyKeysInManyOverlappingRangesReachesEachWatch() {
        List<Watch> all = new ArrayList<>();
        for (int i = 1_000; i < 2_000; i++) {
            apply(put("k" + i, 1));
        }
        for (int i = 1_000; i < 2_000; i++) {
            all.add(watches.open(Bytes.of("k" + i), ALL, 0, false, calls::incrementAndGet));
        }
        apply(put("k1999", 1));
        apply(new DeleteRangeRequest(Bytes.of("k"), ALL, false));
        apply(put("z", 1));

        for (int i = 0; i < 1_000; i += 111) {
            Watch watch = all.get(i);
            assertThat(all(watch)).hasSize(1 + 1_000 - i + 1);
            assertThat(watch.poll(MEBIBYTE).events()).isEmpty();
        }
    }

    private static PutRequest put(String key, int valueBytes) {
        return new PutRequest(Bytes.of(key), Bytes.wrap(new byte[valueBytes]), 0, false, false, false);
    }

    private Watch watch(String key, long startRevision) {
        return watches.open(Bytes.of(key), Bytes.EMPTY, startRevision, false, calls::incrementAndGet);
    }

    private static List<Long> revisions(WatchBatch batch) {
        return batch.events().stream().map(event -> event.kv().modRevision()).toList();
    }

    private static List<Long> all(Watch watch) {
        List<Long> all = new ArrayList<>();
        List<Long> some = revisions(watch.poll(MEBIBYTE));
        while (!some.isEmpty()) {
            all.addAll(some);
            some = revisions(watch.poll(MEBIBYTE));
        }
        return all;
    }

    private static List<Long> range(long from, long to) {
        return LongStream.rangeClosed(from, to).boxed().toList();
    }

    /** The store changes right after the watches have taken a view of it. */
    @Test
    void aChangeDuringAPollIsDelivered() {
        Deque<Runnable> afterState = new ArrayDeque<>();
        Supplier<View> states = () -> {
            Views views = new Views(engine, new IndexRoom(IndexMemory.ofThisProcess()), damage -> {});
            Optional.ofNullable(afterState.poll()).ifPresent(Runnable::run);
            return requireNonNull(views.acquire());
        };
        Watches own = new Watches(states, Runnable::run, () -> 0);
        Runnable change = () -> {
            apply(put("a", 1));
            own.changed();
        };
        afterState.add(change);
        Watch watch = own.open(Bytes.of("a"), Bytes.EMPTY, 0, false, calls::incrementAndGet);
        assertThat(all(watch)).containsExactly(2L);
        afterState.add(change);
        assertThat(all(watch)).containsExactly(3L);
        change.run();
        afterState.add(change);
        assertThat(revisions(watch.poll(MEBIBYTE))).containsExactly(4L);
        assertThat(watch.isWaiting()).isFalse();
        assertThat(all(watch)).containsExactly(5L);
    }

    @Test
    void aWatchDoesNotWaitInsideARevisionThatExceedsABatch() {
        for (int i = 0; i < 3_000; i++) {
            apply(put("k" + i, 1));
        }
        Watch watch = watches.open(Bytes.of("k"), ALL, 0, false, calls::incrementAndGet);
        apply(new DeleteRangeRequest(Bytes.of("k"), ALL, false));

        int first = watch.pollPart(Long.MAX_VALUE).events().size();

        assertThat(first).isLessThan(3_000);
        assertThat(watch.isWaiting()).isFalse();
        assertThat(watch.pollPart(Long.MAX_VALUE).events()).hasSize(3_000 - first);
        assertThat(watch.isWaiting()).isTrue();
    }

    @Test
    void aWatchThatHasDeliveredAllChangesNeedsNoFurtherPoll() {
        Watch watch = watch("a", 0);
        apply(put("a", 1));
        apply(put("a", 1));
        assertThat(revisions(watch.poll(1))).containsExactly(2L);
        assertThat(watch.isWaiting()).isFalse();
        assertThat(revisions(watch.poll(1))).containsExactly(3L);
        assertThat(watch.isWaiting()).isTrue();

        apply(put("a", 1));

        assertThat(calls).hasValue(1);
        assertThat(watch.isWaiting()).isFalse();
    }

    @Test
    void watchesOfOneRangeShareTheirEvents() {
        Watch first = watch("a", 0);
        Watch second = watch("a", 0);
        apply(put("a", 1_000));
        int shared = 0;
        // A garbage collection may end the sharing at any time.
        for (int i = 0; i < 100; i++) {
            apply(put("a", 1_000));
            Set<WatchBatch> distinct = Collections.newSetFromMap(new IdentityHashMap<>());
            distinct.add(first.poll(MEBIBYTE));
            shared += distinct.add(second.poll(MEBIBYTE)) ? 0 : 1;
        }
        assertThat(shared).isGreaterThan(50);
    }

    @Test
    void aLargeRevisionComesInPartsWithAllPreviousVersions() {
        for (int i = 0; i < 5_000; i++) {
            apply(put("k" + i, 10_000));
        }
        Watch parts = watches.open(Bytes.of("k"), ALL, 0, true, () -> {});
        Watch whole = watches.open(Bytes.of("k"), ALL, 0, true, () -> {});
        apply(new DeleteRangeRequest(Bytes.of("k"), ALL, false));
        List<WatchEvent> events = new ArrayList<>();
        do {
            assertThat(parts.completeUntil()).isZero();
            long bytes = parts.pendingBytes(MEBIBYTE, false);
            List<WatchEvent> part = parts.pollPart(bytes).events();
            assertThat(part.stream().mapToLong(WatchEvent::sizeBytes).sum())
                    .isEqualTo(bytes)
                    .isLessThan(2 * MEBIBYTE);
            events.addAll(part);
        } while (parts.isInsideRevision());
        assertThat(events).hasSize(5_000).allMatch(event -> event.prevKv() != null);
        assertThat(whole.pendingBytes(1, true))
                .isEqualTo(events.stream().mapToLong(WatchEvent::sizeBytes).sum());
        assertThat(whole.poll(1).events()).isEqualTo(events);
    }

    @Test
    void aCompactionWaitsForAWatchThatWasUpToDateButNotWithoutEnd() {
        Watch prompt = watch("a", 0);
        Watch stalled = watch("a", 0);
        Watch idle = watch("b", 0);
        for (int i = 0; i < 3; i++) {
            apply(put("a", 1));
        }
        apply(new CompactRequest(4, false));
        assertThat(all(prompt)).containsExactly(2L, 3L, 4L);
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(4));
        apply(put("b", 1));
        assertThat(stalled.poll(MEBIBYTE).compactRevision()).isEqualTo(4);
        assertThat(all(idle)).containsExactly(5L);
    }

    @Test
    void anEventOfTheCompactRevisionHasNoPreviousVersion() {
        apply(put("a", 1));
        apply(put("a", 1));
        apply(new CompactRequest(3, false));
        WatchBatch batch =
                watches.open(Bytes.of("a"), Bytes.EMPTY, 3, true, () -> {}).poll(MEBIBYTE);
        assertThat(batch.events()).singleElement().matches(event -> event.prevKv() == null);
        assertThat(batch.compactRevision()).isZero();
    }

    @Test
    void theListenerIsCalledOnceAfterAnEmptyPoll() {
        Watch watch = watch("a", 0);
        apply(put("a", 1));
        assertThat(calls).hasValue(0);
        assertThat(all(watch)).hasSize(1);
        apply(put("b", 1));
        assertThat(calls).hasValue(0);
        apply(put("a", 1));
        apply(put("a", 1));
        assertThat(calls).hasValue(1);
        assertThat(all(watch)).hasSize(2);
        watch.close();
        apply(put("a", 1));
        assertThat(calls).hasValue(1);
        assertThat(watch.poll(1).events()).isEmpty();
    }

    @Test
    void aListenerThatFailsAffectsNoOtherWatch() {
        Watch bad = watches.open(Bytes.of("a"), Bytes.EMPTY, 0, false, () -> {
            throw new IllegalStateException("a test");
        });
        Watch good = watch("a", 0);
        assertThat(bad.poll(1).events()).isEmpty();
        assertThat(good.poll(1).events()).isEmpty();
        apply(put("a", 1));
        assertThat(calls).hasValue(1);
        assertThat(revisions(good.poll(1))).containsExactly(2L);
        assertThat(revisions(bad.poll(1))).containsExactly(2L);
    }

    @Test
    void aMissingValueFailsThePollAndEndsTheWatch() {
        Watch watch = watch("a", 0);
        apply(put("a", 1));
        Batch damage = new Batch();
        damage.delete(ByteBuffer.allocate(13).put((byte) 0x51).putLong(2).array());
        engine.write(damage);
        apply(put("a", 1));
        assertThatThrownBy(() -> watch.poll(1)).hasMessageContaining("lacks a value of revision 2");
        assertThat(watch.poll(1).events()).isEmpty();
    }

    @Test
    void aSlowWatchMissesNothing() {
        Watch slow = watch("a", 0);
        Watch fast = watch("a", 0);
        for (int i = 0; i < 200; i++) {
            apply(put("a", 100_000));
            assertThat(fast.poll(1).events()).hasSize(1);
        }
        assertThat(slow.completeUntil()).isZero();
        assertThat(all(slow)).isEqualTo(range(2, 201));
        assertThat(slow.completeUntil()).isEqualTo(201);
    }

    /** A server calls these methods on an event loop. The search would move the watch past the other key. */
    @Test
    void questionsToAWatchThatLagsFarSearchNoHistory() {
        Watch slow = watch("a", 0);
        for (int i = 0; i < 6_000; i++) {
            apply(put(i < 3_000 ? "b" : "a", 1));
        }
        assertThat(slow.readsStore()).isTrue();
        assertThat(slow.completeUntil()).isZero();
        assertThat(slow.nextRevision()).isEqualTo(2);
        assertThat(all(slow)).isEqualTo(range(3_002, 6_001));
        assertThat(slow.readsStore()).isFalse();
    }

    /** The changes before the slow watch's first one in memory are compacted, but none of them was in its range. */
    @Test
    void aSlowWatchOfARangeThatWasQuietSurvivesCompactions() {
        Watch slow = watch("a", 0);
        for (int i = 0; i < 100; i++) {
            apply(put("b", 1));
        }
        apply(new CompactRequest(101, false));
        for (int i = 0; i < 100; i++) {
            apply(put("a", 100_000));
        }
        assertThat(all(slow)).isEqualTo(range(102, 201));
    }

    /** After a restored snapshot, the watches get all its changes at once. */
    @Test
    void aWatchContinuesInARestoredState() throws IOException {
        Watch watch = store.watches().open(ALL, ALL, 0, false, () -> {});
        byte[] snapshot;
        try (KeyValueStore other = KeyValueStore.inMemory()) {
            for (int i = 0; i < 200; i++) {
                apply(other, put("key-" + i, 100_000));
            }
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            try (var state = other.backup()) {
                state.writeTo(out);
            }
            snapshot = out.toByteArray();
        }
        store.restore(200, 1, new ByteArrayInputStream(snapshot));
        assertThat(all(watch)).isEqualTo(range(2, 201));
    }

    @Test
    void aWatchFromTheCompactRevisionOnGetsItsDeletion() {
        apply(put("a", 1));
        apply(new DeleteRangeRequest(Bytes.of("a"), Bytes.EMPTY, false));
        apply(put("b", 1));
        apply(new CompactRequest(3, false));
        assertThat(watch("a", 3).poll(1).events()).singleElement().satisfies(event -> {
            assertThat(event.deletion()).isTrue();
            assertThat(event.kv().modRevision()).isEqualTo(3);
        });
        WatchBatch tooOld = watch("a", 2).poll(1);
        assertThat(tooOld.events()).isEmpty();
        assertThat(tooOld.compactRevision()).isEqualTo(3);
    }

    @Test
    void aFutureRevisionIsAwaited() {
        Watch watch = watch("a", 4);
        assertThat(watch.poll(1).events()).isEmpty();
        for (int i = 0; i < 4; i++) {
            apply(put("a", 1));
        }
        assertThat(all(watch)).containsExactly(4L, 5L);
    }

    @Test
    void eventsContainThePreviousVersionOnlyOnRequest() {
        Watch plain = watch("a", 0);
        Watch previous = watches.open(Bytes.of("a"), Bytes.EMPTY, 0, true, () -> {});
        apply(put("a", 1));
        apply(put("a", 2));
        List<WatchEvent> events = previous.poll(MEBIBYTE).events();
        assertThat(events.get(0).prevKv()).isNull();
        assertThat(events.get(1).prevKv()).isEqualTo(events.get(0).kv());
        assertThat(plain.poll(MEBIBYTE).events())
                .hasSize(2)
                .allSatisfy(event -> assertThat(event.prevKv()).isNull());
    }
}
