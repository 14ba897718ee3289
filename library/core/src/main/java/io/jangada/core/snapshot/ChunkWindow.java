package io.jangada.core.snapshot;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The unanswered chunks of one transfer.
 *
 * <p>The window has only the chunks that the rate limit needs in one round trip, because the groups of a host share one
 * queue to a peer. It starts with one chunk and grows with each response, so it stays small on a link that times out.
 */
final class ChunkWindow {
    /** The default size of the transport's queue for snapshots. */
    private static final int MAX_BYTES = 8 << 20;

    /** The offset after each chunk. */
    private final Deque<Long> ends = new ArrayDeque<>(SnapshotReceiver.MAX_STAGING);

    private int size = 1;
    private int maxSize = 1;

    void fit(long roundTripNanos, SnapshotSource source) {
        int chunkBytes = source.config().snapshots().maxChunkBytes();
        long needed = 1 + roundTripNanos / Math.max(1, source.pauseNanos(chunkBytes));
        maxSize = (int) Math.min(needed, Math.min(SnapshotReceiver.MAX_STAGING, Math.max(1, MAX_BYTES / chunkBytes)));
    }

    boolean isEmpty() {
        return ends.isEmpty();
    }

    boolean isFull() {
        return ends.size() >= size;
    }

    void add(long endOffset) {
        ends.add(endOffset);
    }

    /** Removes the chunks before this offset. Returns false, and removes none, if no chunk ends there. */
    boolean acknowledge(long offset) {
        return ends.contains(offset) && ends.removeIf(end -> end <= offset);
    }

    void grow() {
        size = Math.min(size + 1, maxSize);
    }

    void shrink() {
        size = 1;
    }

    /** Treats all chunks as lost. */
    void clear() {
        ends.clear();
        shrink();
    }
}
