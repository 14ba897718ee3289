package io.jangada.kv;

import io.jangada.api.StateSnapshot;
import io.jangada.kv.mvcc.StateRecords;
import io.jangada.kv.mvcc.StateWriter;
import io.jangada.kv.mvcc.View;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.BiConsumer;

/** The state of a store at one moment, for a backup. The disk keeps this state until the object is closed. */
public final class BackupState implements StateSnapshot {
    private final StateRecords records;

    BackupState(View view) {
        this.records = new StateRecords(view);
    }

    /** Returns the memory that this object keeps: a few bytes for each version. */
    public long heapBytes() {
        return records.heapBytes();
    }

    /** Returns the index of the last log entry that changed the state; 0 if the store has never been written to. */
    public long appliedIndex() {
        return records.meta().appliedIndex();
    }

    /**
     * Returns the term of that entry; 0 if the store has never been written to. For a store that an older program
     * version wrote, this is a lower bound until the next command is applied.
     */
    public long appliedTerm() {
        return records.meta().appliedTerm();
    }

    public long revision() {
        return records.meta().revision();
    }

    /** Returns the oldest revision that can be read; −1 before the first compaction. */
    public long compactRevision() {
        return records.meta().compactRevision();
    }

    /** Passes key and value of each record that {@link #writeTo} writes to the receiver. */
    public void forEachRecord(BiConsumer<byte[], byte[]> receiver) throws IOException {
        records.sendBackup(receiver::accept);
    }

    @Override
    public boolean isFrozen() {
        return true;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        StateWriter.writeBackup(records, out);
    }

    @Override
    public void close() {
        records.close();
    }
}
