package io.jangada.kv.mvcc;

import io.jangada.kv.engine.Batch;
import io.jangada.kv.engine.Engine;

/** Writes any number of changes in batches of bounded size. Not thread-safe. */
final class BatchParts {
    private final Engine engine;
    private Batch batch = new Batch();
    private long bytes;

    BatchParts(Engine engine) {
        this.engine = engine;
    }

    /** Returns the batch with the changes that have not been written. */
    Batch batch() {
        return batch;
    }

    /** Counts changes that were added to the batch, and writes it if it is large. */
    void added(long moreBytes) {
        // The objects of a small change take more memory than its bytes.
        bytes += moreBytes + 64;
        if (bytes >= engine.maxBatchBytes()) {
            write();
        }
    }

    void write() {
        if (batch.size() > 0) {
            engine.write(batch);
        }
        batch = new Batch();
        bytes = 0;
    }
}
