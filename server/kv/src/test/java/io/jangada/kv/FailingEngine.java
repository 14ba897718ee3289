package io.jangada.kv;

import io.jangada.kv.engine.Batch;
import io.jangada.kv.engine.Engine;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.MemoryEngine;
import io.jangada.kv.engine.Snapshot;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;

/** An engine in memory whose writes can be made to fail or to block. */
final class FailingEngine implements Engine {
    private final Engine memory = new MemoryEngine();
    private volatile boolean broken;
    private volatile boolean full;
    private volatile long usableBytes = Long.MAX_VALUE;
    private volatile boolean writing;
    private volatile boolean closedWhileWriting;
    private volatile CountDownLatch disk = new CountDownLatch(0);

    /** Makes later writes block until the latch opens. */
    void hangUntil(CountDownLatch latch) {
        disk = latch;
    }

    boolean isWriting() {
        return writing;
    }

    boolean wasClosedWhileWriting() {
        return closedWhileWriting;
    }

    void breakDown() {
        broken = true;
    }

    /** Makes later attempts to free disk space fail. */
    void fillDisk() {
        full = true;
    }

    void setUsableBytes(long bytes) {
        usableBytes = bytes;
    }

    @Override
    public long usableBytes() {
        return usableBytes;
    }

    @Override
    public String place() {
        return "a broken disk";
    }

    @Override
    public Snapshot snapshot() {
        return memory.snapshot();
    }

    @Override
    public void write(Batch batch) {
        if (broken) {
            throw new EngineException("the disk is full");
        }
        writing = true;
        try {
            disk.await();
        } catch (InterruptedException e) {
            throw new EngineException("interrupted");
        }
        memory.write(batch);
        writing = false;
    }

    @Override
    public void flush() {}

    @Override
    public void reclaim(byte[] from, byte[] to) {
        if (full) {
            throw new EngineException("No space left on device");
        }
    }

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
        return memory.replaceBy(filling);
    }

    @Override
    public void close() {
        closedWhileWriting = writing;
    }
}
