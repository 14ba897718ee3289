package io.jangada.node.memory;

import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.Message;
import io.jangada.core.message.RepairResponse;
import io.jangada.core.message.ReplicaMessage;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.model.Entry;
import io.jangada.core.protocol.Raft;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The part of one group in the {@link HostMemory}. It reads the sizes of the queues of its node instead of counting
 * each request, so a request that fails cannot leak memory. Thread-safe.
 */
public final class GroupMemory {
    /** The objects of an open command or read, without its content. */
    public static final int REQUEST_BYTES = 256;

    private final @Nullable HostMemory host;
    /** The content of the messages that wait for the loop, and of the pieces of snapshots that wait for the disk. */
    private final AtomicLong receivedBytes = new AtomicLong();

    private final AtomicLong entryBytes = new AtomicLong();
    private final AtomicInteger waitingReads = new AtomicInteger();
    private final LongSupplier queuedBytes;
    private volatile long logBytes;
    private long openReads;
    private long countedBytes;
    private boolean closed;

    /** @param host null if the node runs on no host, so that only its own limits apply */
    public GroupMemory(@Nullable HostMemory host, LongSupplier queuedBytes) {
        this.queuedBytes = queuedBytes;
        this.host = host;
    }

    /** Returns the counter for the weight of the entries that wait for the state machine. */
    public AtomicLong entryBytes() {
        return entryBytes;
    }

    /** Returns the counter for the reads that wait for the state machine. */
    public AtomicInteger waitingReads() {
        return waitingReads;
    }

    /** Returns whether entries must be read from the disk instead of waiting in memory. */
    public boolean isTight() {
        return host != null && host.isTight();
    }

    /**
     * Returns whether the group may take another request, and counts a rejection. The host counts an admitted request
     * at once, so that other groups cannot take the same memory before the loop runs.
     *
     * @param earlierBytes the size of the earlier requests of the same call, which are not queued yet
     * @param bytes the size of this request
     */
    public boolean admitsRequest(long earlierBytes, long bytes) {
        if (host == null) {
            return true;
        }
        synchronized (this) {
            long own = update() + earlierBytes;
            count(host, own + bytes);
            if (own <= host.freeForRequests()) {
                return true;
            }
            count(host, own);
        }
        host.requestRejected();
        return false;
    }

    private void count(HostMemory of, long bytes) {
        long counted = closed ? 0 : bytes;
        if (counted != countedBytes) {
            of.add(counted - countedBytes);
            countedBytes = counted;
        }
    }

    /** Returns whether the group may queue a message. If so, call {@link #release} when it leaves the queue. */
    public boolean admits(Message message) {
        long bytes = host == null ? 0 : contentBytes(message);
        if (host == null || bytes == 0) {
            return true;
        }
        // Only these bytes become free without further messages.
        if (receivedBytes.get() + logBytes >= host.freeForMessages()) {
            host.messageDropped();
            return false;
        }
        receivedBytes.addAndGet(bytes);
        update();
        return true;
    }

    /** Counts a message that is in memory already. Call {@link #release} later. */
    public void hold(Message message) {
        if (host != null) {
            receivedBytes.addAndGet(contentBytes(message));
        }
    }

    /** Ends the count of a message. The host sees that after the next turn of the loop. */
    public void release(Message message) {
        long bytes = host == null ? 0 : contentBytes(message);
        if (bytes > 0) {
            receivedBytes.addAndGet(-bytes);
        }
    }

    private static long contentBytes(Message received) {
        Message message = ReplicaMessage.unwrap(received);
        if (message instanceof AppendRequest append) {
            return weightOf(append.entries());
        }
        if (message instanceof RepairResponse repair) {
            return weightOf(repair.entries());
        }
        if (message instanceof ForwardRequest forward) {
            return Entry.weightOf(forward.command().length);
        }
        return message instanceof SnapshotRequest piece ? piece.chunk().length : 0;
    }

    public static long weightOf(List<Entry> entries) {
        long weight = 0;
        for (int i = 0; i < entries.size(); i++) {
            weight += entries.get(i).weight();
        }
        return weight;
    }

    /** Measures the core, and frees its entries if memory is tight. Only for the thread of the loop. */
    public void turnEnded(Raft raft, int reads) {
        if (host == null) {
            return;
        }
        synchronized (this) {
            openReads = reads;
            logBytes = raft.bytesInMemory();
            update();
            if (host.isTight()) {
                raft.releaseDurableEntries();
                logBytes = raft.bytesInMemory();
                update();
            }
        }
    }

    /** Returns whether a turn of the loop would free memory that the host needs. */
    public boolean needsTurn() {
        return logBytes > 0 && isTight();
    }

    /** Passes the current size to the host, and returns it. */
    public long update() {
        if (host == null) {
            return 0;
        }
        synchronized (this) {
            long bytes = queuedBytes.getAsLong()
                    + entryBytes.get()
                    + receivedBytes.get()
                    + logBytes
                    + (openReads + waitingReads.get()) * REQUEST_BYTES;
            count(host, bytes);
            return bytes;
        }
    }

    /** Releases everything, because the node has failed or is closed. */
    public synchronized void close() {
        closed = true;
        logBytes = 0;
        update();
    }
}
