package io.jangada.server.memory;

import io.jangada.kv.engine.RocksEngine;
import io.netty.util.internal.PlatformDependent;

/**
 * The memory budgets for client calls.
 *
 * @param requests requests, from their first byte to the end of the call
 * @param smallResponses responses that are read at once, from reading the store until the last byte is sent
 * @param largeResponses responses that are read one after the other, for the same time
 * @param maxResponseBytes the maximum size of one response; it may exceed {@code largeResponses} if it is the only one
 */
public record ServerMemory(
        MemoryBudget requests, MemoryBudget smallResponses, MemoryBudget largeResponses, long maxResponseBytes) {

    /** Returns shares of the memory of this JVM. Half of the memory is left for other purposes. */
    public static ServerMemory ofThisMachine() {
        long directBytes = PlatformDependent.maxDirectMemory();
        return of(Runtime.getRuntime().maxMemory(), directBytes - RocksEngine.directMemoryBytes(directBytes));
    }

    /**
     * Returns shares of this memory. Requests are in the heap twice, as message and as command. Responses are in the
     * heap and in direct memory.
     */
    public static ServerMemory of(long heapBytes, long directBytes) {
        return new ServerMemory(
                new MemoryBudget(Math.min(heapBytes / 8, directBytes / 4)),
                new MemoryBudget(Math.min(heapBytes / 8, directBytes / 4)),
                new MemoryBudget(Math.min(heapBytes * 3 / 8, directBytes * 3 / 4)),
                Math.min(heapBytes / 2, directBytes));
    }
}
