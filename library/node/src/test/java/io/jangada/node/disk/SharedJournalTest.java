package io.jangada.node.disk;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.spi.Clock;
import io.jangada.api.spi.Storage;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogState;
import io.jangada.core.step.WriteBatch;
import io.jangada.node.observe.Meters;
import io.jangada.node.request.Inbox;
import io.jangada.node.thread.Outbox;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class SharedJournalTest implements Clock {
    private static final long MILLIS = 1_000_000;

    private Executor exclusively = Runnable::run;
    private final SharedJournal shared =
            new SharedJournal(this, step -> exclusively.execute(step), now -> Long.MAX_VALUE);
    private final Outbox outbox = new Outbox();
    private final List<String> calls = new ArrayList<>();
    private long nowNanos;

    @Override
    public long nanoTime() {
        return nowNanos;
    }

    private Journal started(String name) {
        return started(name, new Inbox<>(16));
    }

    private Journal started(String name, Inbox<?> inbox) {
        Journal journal = new Journal(new RecordingLog(name, calls), inbox, new Meters(this, null), this, shared, null);
        requireNonNull(journal.sharedRunner()).start();
        return journal;
    }

    private static WriteBatch batch() {
        return new WriteBatch(1, null, WriteBatch.KEEP_ALL, List.of(Entry.noOp(1, 1)));
    }

    @Test
    void allWaitingGroupsWriteBeforeTheFirstSyncs() {
        started("a").submit(batch(), outbox);
        started("b").submit(batch(), outbox);
        Journal stopped = started("stopped");
        stopped.submit(batch(), outbox);
        requireNonNull(stopped.sharedRunner()).stop();
        shared.runOnce(nowNanos);
        assertThat(calls).containsExactly("write a", "write b", "sync a", "sync b");
    }

    @Test
    void aLoopLearnsOfItsWriteAfterTheSync() {
        Inbox<?> inbox = new Inbox<>(16);
        inbox.onWork(() -> calls.add("wake the loop"));
        started("a", inbox).submit(batch(), outbox);
        shared.runOnce(nowNanos);
        assertThat(calls).startsWith("write a", "sync a", "wake the loop");
    }

    @Test
    void oneCheckpointProvesAnIdleLogDurableAndTheOthersShareALaterStep() {
        for (String name : List.of("a", "b", "c")) {
            nowNanos += 5 * MILLIS;
            started(name).submit(batch(), outbox);
            shared.runOnce(nowNanos);
        }
        calls.clear();

        runUntil(65);
        assertThat(calls).containsExactly("checkpoint c", "sync c");
        calls.clear();
        runUntil(600);
        assertThat(calls).containsExactly("checkpoint a", "checkpoint b", "sync a", "sync b");
        assertThat(shared.runOnce(nowNanos)).isEqualTo(Long.MAX_VALUE);
    }

    private void runUntil(long millis) {
        while (nowNanos < millis * MILLIS) {
            nowNanos += MILLIS;
            shared.runOnce(nowNanos);
        }
        shared.runOnce(nowNanos);
    }

    @Test
    void aCheckpointWaitsWhileOtherGroupsWriteButNotForEver() {
        started("quiet").submit(batch(), outbox);
        Journal busy = started("busy");
        while (!calls.contains("checkpoint quiet") && nowNanos < 1_000 * MILLIS) {
            busy.submit(batch(), outbox);
            outbox.handOver();
            shared.runOnce(nowNanos);
            nowNanos += 10 * MILLIS;
        }

        assertThat(nowNanos).isBetween(400 * MILLIS, 610 * MILLIS);
    }

    /** Otherwise each call could wait for the syncs of groups that are being created. */
    @Test
    void aStepHasTheLogForAllItsWritesAndSyncs() {
        exclusively = step -> {
            calls.add("lock");
            step.run();
            calls.add("unlock");
        };
        started("a").submit(batch(), outbox);
        started("b").submit(batch(), outbox);

        shared.runOnce(nowNanos);

        assertThat(calls).containsExactly("lock", "write a", "write b", "sync a", "sync b", "unlock");
    }

    private record RecordingLog(String name, List<String> calls) implements Storage {
        @Override
        public boolean sharesSync() {
            return true;
        }

        @Override
        public LogState recovered() {
            return LogState.EMPTY;
        }

        @Override
        public void write(WriteBatch batch) {
            calls.add("write " + name);
        }

        @Override
        public boolean writeCheckpoint(long commitIndex) {
            return calls.add("checkpoint " + name);
        }

        @Override
        public void sync() {
            calls.add("sync " + name);
        }

        @Override
        public List<Entry> read(long fromIndex, long toIndex, int maxBytes) {
            return List.of();
        }

        @Override
        public void close() {}
    }
}
