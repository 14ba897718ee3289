package io.jangada.node.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.spi.Storage;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogState;
import io.jangada.core.step.WriteBatch;
import io.jangada.node.observe.Meters;
import io.jangada.node.request.Inbox;
import io.jangada.node.thread.Outbox;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The calls of a journal to its storage, in virtual time. */
class JournalCheckpointTest {
    private static final long MILLI = 1_000_000;

    private final Outbox outbox = new Outbox();
    private final List<String> calls = new ArrayList<>();
    private long nowNanos;
    private long syncMillis = 1;
    private int signals;
    private long sequence;
    private final Journal journal =
            new Journal(new RecordingStorage(), new Inbox<>(8), new Meters(() -> nowNanos, null), () -> nowNanos);

    JournalCheckpointTest() {
        journal.onWork(() -> signals++);
    }

    private long runAfter(long millis) {
        nowNanos += millis * MILLI;
        return journal.runOnce(nowNanos);
    }

    private long writeAfter(long millis) {
        sequence++;
        journal.submit(new WriteBatch(sequence, null, WriteBatch.KEEP_ALL, List.of(Entry.noOp(sequence, 1))), outbox);
        return runAfter(millis);
    }

    @Test
    void aBusyJournalSyncsOncePerWrite() {
        for (int i = 0; i < 3; i++) {
            writeAfter(10);
            journal.committed(sequence, outbox);
            runAfter(10);
        }
        assertThat(calls).containsExactly("write", "sync", "write", "sync", "write", "checkpoint 2", "sync");
    }

    @Test
    void anIdleJournalWritesOneCheckpointAndThenHasNoDeadline() {
        assertThat(writeAfter(0)).isEqualTo(51 * MILLI);
        journal.committed(1, outbox);
        assertThat(runAfter(50)).isEqualTo(Long.MAX_VALUE);
        runAfter(1_000);
        assertThat(calls).containsExactly("write", "sync", "checkpoint 1", "sync");
        assertThat(journal.needsLastCheckpoint()).isFalse();
    }

    @Test
    void theIdleTimeStartsAfterASlowSync() {
        syncMillis = 200;
        writeAfter(0);
        runAfter(1);
        assertThat(calls).containsExactly("write", "sync");
    }

    @Test
    void aLateCommitWakesTheJournal() {
        writeAfter(0);
        runAfter(50);
        outbox.handOver();
        signals = 0;
        journal.committed(1, outbox);
        outbox.handOver();
        assertThat(signals).isOne();
        assertThat(runAfter(0)).isEqualTo(nowNanos + 50 * MILLI);
        runAfter(50);
        assertThat(calls).endsWith("checkpoint 0", "sync", "checkpoint 1", "sync");
    }

    private final class RecordingStorage implements Storage {
        @Override
        public LogState recovered() {
            return LogState.EMPTY;
        }

        @Override
        public void write(WriteBatch batch) {
            calls.add("write");
        }

        @Override
        public boolean writeCheckpoint(long commitIndex) {
            return calls.add("checkpoint " + commitIndex);
        }

        @Override
        public void sync() {
            calls.add("sync");
            nowNanos += syncMillis * MILLI;
        }

        @Override
        public List<Entry> read(long fromIndex, long toIndex, int maxBytes) {
            return List.of();
        }

        @Override
        public void close() {}
    }
}
