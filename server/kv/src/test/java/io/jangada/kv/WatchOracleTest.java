package io.jangada.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KvRequest;
import io.jangada.seeds.Seeds;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Compares the changes that watches deliver with those of {@link NaiveStore}, for random commands, ranges, start
 * revisions, compactions, restored snapshots and kills. A failure prints the seed.
 */
class WatchOracleTest {
    private static final int STEPS = 200;

    @Test
    void watchesDeliverAllChangesOnceInOrder() throws IOException {
        int endedByCompaction = 0;
        for (long seed = 0; seed < Seeds.count(250); seed++) {
            endedByCompaction += new Run(seed).execute();
        }
        assertThat(endedByCompaction).isGreaterThan(Seeds.count(250));
    }

    /** One store with watches, and another one with the same commands, which provides snapshots. */
    private static final class Run {
        private final long seed;
        private final RandomRequests random;
        private final NaiveStore oracle = new NaiveStore();
        private final Deque<Runnable> publications = new ArrayDeque<>();
        private final boolean delayed;
        private final List<WatchModel> watches = new ArrayList<>();
        private final List<byte[]> log = new ArrayList<>();
        private KillableEngine engine = new KillableEngine();
        private KeyValueStore store;
        private final KeyValueStore leader = KeyValueStore.inMemory();
        private long index;
        private int ended;

        Run(long seed) {
            this.seed = seed;
            this.random = new RandomRequests(seed);
            this.delayed = seed % 2 == 1;
            this.store = start();
        }

        private KeyValueStore start() {
            return KeyValueStore.open(
                    engine,
                    new StoreThreads(Runnable::run, delayed ? publications::add : Runnable::run, () -> {}, false),
                    System::nanoTime);
        }

        int execute() throws IOException {
            for (int step = 0; step < STEPS; step++) {
                int dice = random.nextInt(20);
                if (dice < 10) {
                    apply(1 + random.nextInt(3), true);
                } else if (dice < 12) {
                    open();
                } else if (dice == 12 && random.nextInt(3) == 0) {
                    apply(random.nextInt(20), false);
                    store.restore(index, 1, new ByteArrayInputStream(SnapshotTest.snapshot(leader)));
                } else if (dice == 14 && random.nextInt(3) == 0) {
                    killAndRestart();
                } else if (dice == 13) {
                    publish();
                } else if (!watches.isEmpty()) {
                    poll(watches.get(random.nextInt(watches.size())));
                }
            }
            publish();
            for (WatchModel watch : List.copyOf(watches)) {
                for (int i = 0; i < STEPS && !watch.hasEnded(); i++) {
                    poll(watch);
                }
            }
            assertThat(store.stateHash()).as("seed %d", seed).isEqualTo(leader.stateHash());
            store.close();
            leader.close();
            return ended;
        }

        private void apply(int commands, boolean everywhere) {
            for (int i = 0; i < commands; i++) {
                KvRequest request = random.command(oracle.revision());
                byte[] command = KvCommands.encode(request);
                index++;
                log.add(command);
                oracle.apply(index, request);
                leader.apply(index, 1, command);
                if (everywhere) {
                    store.apply(index, 1, command);
                }
            }
            leader.batchApplied(index, 1);
            if (everywhere) {
                store.batchApplied(index, 1);
            }
        }

        /** The clients resume their watches before the store has applied the lost commands again. */
        private void killAndRestart() {
            engine = engine.afterKill(random);
            publications.clear();
            store = start();
            watches.forEach(watch -> watch.resume(store.watches()));
            for (long next = store.lastApplied() + 1; next <= index; next++) {
                store.apply(next, 1, log.get((int) next - 1));
                store.batchApplied(next, 1);
            }
            assertThat(store.stateHash()).as("seed %d", seed).isEqualTo(leader.stateHash());
        }

        private void open() {
            long now = oracle.revision();
            long start = switch (random.nextInt(5)) {
                case 0 -> Math.max(0, oracle.compacted());
                case 1 -> Math.max(0, oracle.compacted() - 1);
                case 2 -> now + random.nextInt(10);
                case 3 -> Math.max(1, now - random.nextInt(30));
                default -> 0;
            };
            Bytes end = random.nextInt(3) == 0 ? Bytes.EMPTY : random.rangeEnd();
            Bytes key = random.nextInt(2) == 0 ? RandomRequests.bytes(0) : random.key();
            boolean previous = random.nextInt(2) == 0;
            for (int i = random.nextInt(2); i >= 0; i--) {
                watches.add(new WatchModel(oracle, store.watches(), key, end, start, previous));
            }
        }

        private void poll(WatchModel watch) {
            watch.poll(seed, 1 + random.nextInt(2_000), publications.isEmpty());
            if (!watch.hasEnded() && random.nextInt(30) == 0) {
                watch.close();
            } else if (watch.hasEnded()) {
                ended++;
            }
            if (watch.hasEnded()) {
                watches.remove(watch);
            }
        }

        private void publish() {
            while (!publications.isEmpty()) {
                publications.remove().run();
            }
        }
    }
}
