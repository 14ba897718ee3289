package io.jangada.kv.mvcc;

import io.jangada.kv.engine.EngineException;

/** The heap for an index that is being built. If it does not fit next to the previous one, that one is released. */
public final class IndexRoom {
    private final IndexMemory memory;
    private final Runnable releasePrevious;
    private long previousBytes;

    /** Creates the room for the only index. */
    public IndexRoom(IndexMemory memory) {
        this(memory, 0, () -> {});
    }

    public IndexRoom(IndexMemory memory, long previousBytes, Runnable releasePrevious) {
        this.memory = memory;
        this.previousBytes = previousBytes;
        this.releasePrevious = releasePrevious;
    }

    /** Makes room for an index of this size, and returns whether that is possible. */
    boolean make(long bytes) {
        if (bytes > memory.ceilingBytes()) {
            return false;
        }
        if (previousBytes > 0 && previousBytes + bytes > memory.ceilingBytes()) {
            previousBytes = 0;
            releasePrevious.run();
        }
        return true;
    }

    /** Makes room for a complete index, or throws an {@link EngineException} that names the memory for it. */
    void require(long bytes) {
        if (!make(bytes)) {
            throw new EngineException("the keys and versions of the key-value store need " + ((bytes >> 20) + 1)
                    + " MiB of memory, which is too much for a heap of " + (memory.heapBytes() >> 20)
                    + " MiB. Nothing was changed. Start the server with " + IndexMemory.settingFor(bytes));
        }
    }
}
