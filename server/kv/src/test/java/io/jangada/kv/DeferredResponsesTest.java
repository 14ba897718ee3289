package io.jangada.kv;

import static io.jangada.kv.Requests.END;
import static io.jangada.kv.Requests.delete;
import static io.jangada.kv.Requests.get;
import static io.jangada.kv.Requests.put;
import static io.jangada.kv.Requests.range;
import static io.jangada.kv.Requests.txn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.KvException;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.TxnRequest;
import io.jangada.seeds.Seeds;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests responses whose data is read after later commands and compactions. */
class DeferredResponsesTest {
    private final KeyValueStore store = KeyValueStore.inMemory();
    private final NaiveStore oracle = new NaiveStore();

    private record Waiting(DeferredResponses.Hold hold, KvRequest request, KvResponse outline, KvResponse expected) {
        void check(long seed) {
            try (hold) {
                assertThat(hold.complete(request, outline, _ -> {}))
                        .as("seed %d: %s", seed, request)
                        .isEqualTo(expected);
            }
            if (DeferredResponses.keysToRead(request, outline) == 0) {
                assertThat(outline).as("seed %d: %s", seed, request).isEqualTo(expected);
            }
        }
    }

    @BeforeEach
    void enable() {
        store.responses().enable();
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void lateResponsesAreThoseOfTheNaiveStore(@TempDir Path folder) throws IOException {
        for (long seed = 0; seed < Seeds.count(200); seed++) {
            try (KeyValueStore tested =
                    seed % 50 == 0 ? KeyValueStore.onDisk(folder.resolve("s" + seed)) : KeyValueStore.inMemory()) {
                run(seed, tested);
            }
        }
    }

    private static void run(long seed, KeyValueStore tested) {
        tested.responses().enable();
        NaiveStore naive = new NaiveStore();
        RandomRequests random = new RandomRequests(seed);
        List<Waiting> waiting = new ArrayList<>();
        for (int index = 1; index <= 150; index++) {
            KvRequest request = random.command(naive.revision());
            DeferredResponses.Hold hold = tested.responses().hold();
            KvResponse outline = tested.apply(index, 1, KvCommands.encode(request));
            waiting.add(new Waiting(hold, request, outline, naive.apply(index, request)));
            if (random.nextInt(3) == 0 || index == 150) {
                tested.batchApplied(index);
                while (!waiting.isEmpty() && (random.nextInt(4) > 0 || index == 150)) {
                    waiting.remove(random.nextInt(waiting.size())).check(seed);
                }
            }
        }
    }

    private Waiting apply(KvRequest request) {
        long index = store.lastApplied() + 1;
        DeferredResponses.Hold hold = store.responses().hold();
        KvResponse outline = store.apply(index, 1, KvCommands.encode(request));
        store.batchApplied(index);
        return new Waiting(hold, request, outline, oracle.apply(index, request));
    }

    @Test
    void anOutlineHasNoDataAndTheListenerGetsAllSizes() {
        apply(put("a", "12"));
        Waiting all = apply(txn(put("a", "345"), get("a"), txn(range("a", END)), delete("a", END)));
        KvResponse.Range empty = new KvResponse.Range(3, List.of(), false, 0);
        assertThat(((KvResponse.Txn) all.outline()).responses())
                .containsExactly(
                        new KvResponse.Put(3, null),
                        empty,
                        new KvResponse.Txn(0, true, List.of(empty)),
                        new KvResponse.DeleteRange(3, 1, List.of()));
        AtomicLong bytes = new AtomicLong();
        all.hold().complete(all.request(), all.outline(), bytes::addAndGet);
        assertThat(bytes).hasValue(3 + 4 + 4 + 4);
    }

    @Test
    void rangesSeeTheirMomentAfterThousandsOfEvents() {
        List<KvRequest> puts = new ArrayList<>();
        for (int i = 0; i < 2_100; i++) {
            puts.add(put("k" + i, "old"));
        }
        apply(new TxnRequest(List.of(), puts, List.of()));
        KvRequest some = range("k10", "k11");
        apply(txn(some, put("k100", "new"), put("k10x", "new"), some, delete("k", END), some, put("k101", "z"), some))
                .check(0);
    }

    @Test
    void aHoldDelaysOnlyTheRemovalOfCompactedVersions() {
        apply(put("a", "1")).check(0);
        Waiting waiting = apply(txn(get("a"), put("a", "2")));
        apply(put("a", "3")).check(0);
        apply(new CompactRequest(4, true)).check(0);
        CompletableFuture<Void> removed = store.physicalCompaction(4);
        assertThat(store.compactRevision()).isEqualTo(4);
        assertThat(removed).isNotDone();

        DeferredResponses.Hold later = store.responses().hold();
        waiting.check(0);
        assertThat(removed).isCompleted();
        later.close();
    }

    @Test
    void aSnapshotWithoutTheHistoryFailsTheResponse() throws IOException {
        apply(put("a", "1"));
        Waiting lost = apply(put("a", "2"));
        apply(put("a", "3"));
        apply(new CompactRequest(4, false));
        Waiting kept = apply(put("a", "4"));
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        try (BackupState backup = store.backup()) {
            backup.writeTo(state);
        }
        store.restore(store.lastApplied(), 1, new ByteArrayInputStream(state.toByteArray()));

        kept.check(0);
        assertThatThrownBy(() -> lost.check(0))
                .isInstanceOfSatisfying(
                        KvException.class, e -> assertThat(e.error()).isEqualTo(KvError.COMPACTED));
    }
}
