package io.jangada.node.memory;

import io.jangada.api.HostStatus;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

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
    private final LongAdder rejectedRequests = new LongAdder();
    private final LongAdder droppedMessages = new LongAdder();
    private final long limitBytes;
    private final long reservedBytes;
    private final LongSupplier reservedInUse;

    /** @param reservedBytes the part of the limit that the groups cannot use. The levels apply to the rest */
    public HostMemory(long limitBytes, long reservedBytes, LongSupplier reservedInUse) {
        this.limitBytes = limitBytes;
        this.reservedBytes = reservedBytes;
        this.reservedInUse = reservedInUse;
    }

    void requestRejected() {
        rejectedRequests.increment();
    }

    void messageDropped() {
        droppedMessages.increment();
    }

    public HostStatus.Memory status() {
        long used = usedBytes.get() + reservedInUse.getAsLong();
        return new HostStatus.Memory(used, limitBytes, rejectedRequests.sum(), droppedMessages.sum());
    }

    void add(long bytes) {
        usedBytes.addAndGet(bytes);
    }

    boolean isTight() {
        return usedBytes.get() > ofGroups() / 4;
    }

    long freeForRequests() {
        return ofGroups() / 4 * 3 - usedBytes.get();
    }

    long freeForMessages() {
        return ofGroups() - usedBytes.get();
    }

    private long ofGroups() {
        return limitBytes - reservedBytes;
    }
}
