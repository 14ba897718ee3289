package io.jangada.transport;

import io.jangada.core.config.Limits;
import io.jangada.core.config.SnapshotLimits;

/**
 * The memory and connection limits of a transport.
 *
 * @param maxFrameBytes the largest message on the wire, including its overhead. It must be the same on all nodes of a
 *     cluster, because a receiver closes the connection after a larger message.
 * @param maxQueueBytesPerPeer the encoded size of the messages that can wait for the connection to one peer; further
 *     messages are dropped
 * @param maxBulkQueueBytesPerPeer the same for the connection that carries snapshots. While this connection is being
 *     opened, the same amount can wait in addition.
 * @param maxPendingHandshakes the number of incoming connections without a greeting; further ones are closed at once
 * @param maxUnknownPeers the number of recently active nodes that are not members; further ones are refused
 */
public record TransportLimits(
        int maxFrameBytes,
        long maxQueueBytesPerPeer,
        long maxBulkQueueBytesPerPeer,
        int maxPendingHandshakes,
        int maxUnknownPeers) {

    /** The limits that fit {@link Limits#DEFAULT}. */
    public static final TransportLimits DEFAULT = fitting(Limits.DEFAULT);

    private static final int FRAME_OVERHEAD_BYTES = 4_096;
    private static final long DEFAULT_QUEUE_BYTES = 32L << 20;
    private static final long DEFAULT_BULK_QUEUE_BYTES = 8L << 20;
    private static final int DEFAULT_UNKNOWN_PEERS = 64;

    public TransportLimits {
        if (maxFrameBytes < 1_024 || maxFrameBytes > 1 << 30) {
            throw new IllegalArgumentException(
                    "maxFrameBytes is " + maxFrameBytes + "; it must be from 1,024 to 1,073,741,824");
        }
        if (maxQueueBytesPerPeer < maxFrameBytes) {
            throw new IllegalArgumentException("maxQueueBytesPerPeer is " + maxQueueBytesPerPeer
                    + "; it must hold at least one frame of maxFrameBytes, " + maxFrameBytes);
        }
        if (maxBulkQueueBytesPerPeer < maxFrameBytes) {
            throw new IllegalArgumentException("maxBulkQueueBytesPerPeer is " + maxBulkQueueBytesPerPeer
                    + "; it must hold at least one frame of maxFrameBytes, " + maxFrameBytes);
        }
        if (maxUnknownPeers < 1) {
            throw new IllegalArgumentException("maxUnknownPeers is " + maxUnknownPeers + "; it must be at least 1");
        }
        if (maxPendingHandshakes < 1) {
            throw new IllegalArgumentException(
                    "maxPendingHandshakes is " + maxPendingHandshakes + "; it must be at least 1");
        }
    }

    /** Creates limits with the default values for snapshots and unknown nodes. */
    public TransportLimits(int maxFrameBytes, long maxQueueBytesPerPeer, int maxPendingHandshakes) {
        this(
                maxFrameBytes,
                maxQueueBytesPerPeer,
                Math.max(DEFAULT_BULK_QUEUE_BYTES, maxFrameBytes),
                maxPendingHandshakes,
                DEFAULT_UNKNOWN_PEERS);
    }

    /** Returns {@link #fitting(Limits, SnapshotLimits)} for the default snapshot limits. */
    public static TransportLimits fitting(Limits limits) {
        return fitting(limits, SnapshotLimits.DEFAULT);
    }

    /**
     * Returns the limits for a core with these limits. A frame can hold twice the largest append, command or snapshot
     * piece, so that the limits can be raised on one node after the other.
     */
    public static TransportLimits fitting(Limits limits, SnapshotLimits snapshots) {
        // A membership is an entry of the log, so it is not larger than a command.
        int entry = Math.max(limits.maxAppendBytes(), limits.maxCommandBytes());
        long largest = 2L * Math.max(entry, snapshots.maxChunkBytes()) + FRAME_OVERHEAD_BYTES;
        int frame = (int) Math.min(largest, 1 << 30);
        return new TransportLimits(frame, Math.max(DEFAULT_QUEUE_BYTES, 4L * frame), 128);
    }
}
