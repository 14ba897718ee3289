package io.jangada.node.memory;

import io.jangada.api.HostStatus;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * The memory for the requests, messages and entries of all groups of a host. Thread-safe.
 *
 * <p>A group gets more only while it holds less than is free. So one group can take half, and any number of groups
 * leave memory for a group that holds none. Three levels ensure that memory becomes free:
 *
 * <ol>
 *   <li>Above a quarter of the limit, entries leave the memory as soon as they are durable.
 *   <li>Requests stop at three quarters.
 *   <li>Messages of other members can use the whole limit, because the open requests of both hosts wait for them.
 * </ol>
 */
public final class HostMemory {
    private final AtomicLong usedBytes = new AtomicLong();
    final LongAdder rejectedRequests = new LongAdder();
    final LongAdder droppedMessages = new LongAdder();
    private volatile long limitBytes = Long.MAX_VALUE;

    public void limitTo(long bytes) {
        limitBytes = bytes;
    }

    public HostStatus.Memory status() {
        return new HostStatus.Memory(usedBytes.get(), limitBytes, rejectedRequests.sum(), droppedMessages.sum());
    }

    void add(long bytes) {
        usedBytes.addAndGet(bytes);
    }

    boolean isTight() {
        return usedBytes.get() > limitBytes / 4;
    }

    long freeForRequests() {
        return limitBytes / 4 * 3 - usedBytes.get();
    }

    long freeForMessages() {
        return limitBytes - usedBytes.get();
    }
}
