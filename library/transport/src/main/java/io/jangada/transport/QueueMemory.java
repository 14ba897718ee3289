package io.jangada.transport;

import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.Message;
import io.jangada.core.message.RepairResponse;
import io.jangada.core.message.ReplicaMessage;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.transport.wire.OutgoingFrame;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory of the messages that wait for all connections of a transport. Thread-safe.
 *
 * <p>A queue gets entries and pieces of snapshots only while it holds less than is free, so stalled peers leave memory
 * for the others. Only the limit of its own queue drops any other message: lost heartbeats would cause elections, and a
 * forwarded command counts for its group until it has an outcome.
 */
final class QueueMemory {
    /** A queue that holds less always gets another message, so each peer makes progress. */
    private static final long LEAST_BYTES = 64 << 10;

    /** The approximate memory of a queued message in addition to its bytes. */
    private static final int MESSAGE_BYTES = 64;

    private final Set<Share> shares = ConcurrentHashMap.newKeySet();
    private volatile long limitBytes = Long.MAX_VALUE;

    void limitTo(long bytes) {
        limitBytes = bytes;
    }

    /** Adds the sizes of the queues, so that a message which races with the end of its connection leaks nothing. */
    long usedBytes() {
        long bytes = 0;
        for (Share share : shares) {
            bytes += share.heldBytes.get();
        }
        return bytes;
    }

    /** Returns the share of a new queue that has this limit of its own. */
    Share open(long maxBytes) {
        Share share = new Share(maxBytes);
        shares.add(share);
        return share;
    }

    static long bytesOf(OutgoingFrame frame) {
        return frame.size() + MESSAGE_BYTES;
    }

    private static boolean hasData(OutgoingFrame frame) {
        Message message = ReplicaMessage.unwrap(frame.message());
        return (message instanceof AppendRequest append && !append.entries().isEmpty())
                || message instanceof RepairResponse
                || message instanceof SnapshotRequest;
    }

    /** The memory of one queue. */
    final class Share {
        private final long maxBytes;
        private final AtomicLong heldBytes = new AtomicLong();

        private Share(long maxBytes) {
            this.maxBytes = maxBytes;
        }

        /** Counts a message if it fits, and returns whether it did. */
        boolean tryAdd(OutgoingFrame frame) {
            long bytes = bytesOf(frame);
            long before = heldBytes.getAndAdd(bytes);
            boolean fits = before + bytes <= maxBytes
                    && (before < LEAST_BYTES || !hasData(frame) || before + usedBytes() <= limitBytes);
            if (!fits) {
                release(bytes);
            }
            return fits;
        }

        void release(long bytes) {
            heldBytes.addAndGet(-bytes);
        }

        boolean isEmpty() {
            return heldBytes.get() == 0;
        }

        void close() {
            shares.remove(this);
        }
    }
}
