package io.jangada.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.engine.MemoryEngine;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.WatchEvent;
import io.jangada.kv.watch.Watch;
import io.jangada.kv.watch.WatchBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests watches on several threads while another thread changes and compacts the store . */
class WatchThreadsTest {
    private static final int RECEIVERS = 4;
    private static final long SECOND = 1_000_000_000L;

    private final NaiveStore oracle = new NaiveStore();
    private final KeyValueStore store =
            KeyValueStore.open(new MemoryEngine(), StoreThreads.background(), System::nanoTime);
    private final CountDownLatch delivered = new CountDownLatch(1);
    /** The last revision; 0 while the writer runs. */
    private volatile long finished;

    /** The changes that a watch has delivered, in the revisions from {@code from} to {@code until}. */
    private record Received(Bytes key, Bytes end, long from, long until, List<WatchEvent> events) {}

    @Test
    void eachWatchGetsAllChangesOfItsRange() throws Exception {
        ExecutorService receivers = Executors.newFixedThreadPool(RECEIVERS);
        try {
            List<Future<List<Received>>> results = new ArrayList<>();
            for (int i = 0; i < RECEIVERS; i++) {
                RandomRequests random = new RandomRequests(i);
                results.add(receivers.submit(() -> receive(random)));
            }
            write();
            long checked = 0;
            for (Future<List<Received>> result : results) {
                for (Received received : result.get(60, TimeUnit.SECONDS)) {
                    check(received);
                    checked += received.events().size();
                }
            }
            assertThat(checked).isPositive();
        } finally {
            receivers.shutdownNow();
            store.close();
        }
    }

    private void write() {
        RandomRequests random = new RandomRequests(99);
        long index = 1;
        // The receivers can start late.
        for (; index < 10_000 || (delivered.getCount() > 0 && index < 500_000); index++) {
            KvRequest request = random.command(oracle.revision());
            oracle.apply(index, request);
            store.apply(index, 1, KvCommands.encode(request));
            if (random.nextInt(4) == 0) {
                store.batchApplied(index);
            }
        }
        store.batchApplied(index);
        finished = oracle.revision();
    }

    private List<Received> receive(RandomRequests random) throws InterruptedException {
        List<Received> all = new ArrayList<>();
        while (finished == 0) {
            all.add(receiveOne(random));
        }
        return all;
    }

    /** Receives changes until they are compacted, until the writer has finished, or for some polls. */
    private Received receiveOne(RandomRequests random) throws InterruptedException {
        Bytes key = random.key();
        Bytes end = random.nextInt(2) == 0 ? Bytes.EMPTY : random.rangeEnd();
        long start = random.nextInt(2) == 0 ? 0 : Math.max(1, store.revision() - random.nextInt(5));
        Semaphore called = new Semaphore(0);
        List<WatchEvent> events = new ArrayList<>();
        long complete = 0;
        try (Watch watch = store.watches().open(key, end, start, false, called::release)) {
            for (int polls = random.nextInt(2_000); polls >= 0; polls--) {
                WatchBatch batch = watch.poll(1 + random.nextInt(5_000));
                if (batch.compactRevision() != 0) {
                    break;
                }
                if (!batch.events().isEmpty()) {
                    assertThat(batch.events().get(0).kv().modRevision()).isGreaterThan(complete);
                    events.addAll(batch.events());
                    delivered.countDown();
                }
                if ((batch.events().isEmpty() || watch.isWaiting()) && !awaitCall(watch, called)) {
                    complete = finished;
                    break;
                }
                complete = Math.max(complete, watch.completeUntil());
            }
        }
        long last = events.isEmpty() ? 0 : events.get(events.size() - 1).kv().modRevision();
        long first = events.isEmpty() ? complete + 1 : events.get(0).kv().modRevision();
        return new Received(key, end, start > 0 ? start : first, Math.max(last, complete), events);
    }

    /** Returns false if the writer has finished and the watch has delivered everything. */
    private boolean awaitCall(Watch watch, Semaphore called) throws InterruptedException {
        long deadline = System.nanoTime() + 60 * SECOND;
        while (!called.tryAcquire(2, TimeUnit.MILLISECONDS)) {
            if (finished != 0 && watch.completeUntil() >= finished) {
                return false;
            }
            assertThat(System.nanoTime()).as("the listener was not called").isLessThan(deadline);
        }
        return true;
    }

    private void check(Received received) {
        List<WatchEvent> expected = new ArrayList<>();
        for (long revision = received.from(); revision <= received.until(); revision++) {
            for (WatchEvent event : oracle.events(revision)) {
                if (NaiveStore.inside(event.kv().key(), received.key(), received.end())) {
                    expected.add(new WatchEvent(event.deletion(), event.kv(), null));
                }
            }
        }
        assertThat(received.events())
                .as("%s to %s", received.key(), received.end())
                .isEqualTo(expected);
    }
}
