package io.jangada.kv;

import io.jangada.kv.engine.Batch;
import io.jangada.kv.engine.Engine;
import io.jangada.kv.engine.MemoryEngine;
import io.jangada.kv.engine.Snapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An engine in memory with tiny batches. A kill loses the batches after any one since the last flush. */
final class KillableEngine implements Engine {
    private final Engine memory = new MemoryEngine();
    private final List<Batch> batches = new ArrayList<>();
    private int flushed;

    /** The engine that has replaced this one. */
    private @Nullable KillableEngine successor;

    /** Returns the engine that a restart finds after a kill. */
    KillableEngine afterKill(RandomRequests random) {
        if (successor != null) {
            return successor.afterKill(random);
        }
        KillableEngine found = new KillableEngine();
        batches.subList(0, flushed + random.nextInt(batches.size() - flushed + 1))
                .forEach(found::write);
        found.flush();
        return found;
    }

    @Override
    public long maxBatchBytes() {
        return 100;
    }

    @Override
    public String place() {
        return memory.place();
    }

    @Override
    public Snapshot snapshot() {
        return memory.snapshot();
    }

    @Override
    public void write(Batch batch) {
        batches.add(batch);
        memory.write(batch);
    }

    @Override
    public void flush() {
        flushed = batches.size();
    }

    @Override
    public void reclaim(byte[] from, byte[] to) {}

    @Override
    public long sizeBytes() {
        return memory.sizeBytes();
    }

    @Override
    public long sizeInUseBytes() {
        return memory.sizeInUseBytes();
    }

    @Override
    public Engine replaceBy(Filling filling) throws IOException {
        KillableEngine fresh = new KillableEngine();
        filling.into(fresh);
        fresh.flush();
        successor = fresh;
        return fresh;
    }

    @Override
    public void close() {}
}
