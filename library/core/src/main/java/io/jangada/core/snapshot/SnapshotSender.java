package io.jangada.core.snapshot;

import io.jangada.core.event.Effects;
import io.jangada.core.event.Event;
import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.message.SnapshotResponse;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import org.jspecify.annotations.Nullable;

/**
 * Sends a snapshot to one follower, in chunks (Figure 13, sender).
 *
 * <p>The first message is a query: an empty chunk at offset 0. The follower answers with the number of bytes that it
 * already has. Then chunks follow within a {@link ChunkWindow}, with pauses that limit the rate. If a message or the
 * connection is lost, the sender repeats the query, so the transfer resumes where it stopped.
 */
public final class SnapshotSender {
    private static final byte[] NO_BYTES = new byte[0];

    private enum State {
        /** No transfer is open. */
        IDLE,
        /** The query was sent and not answered yet. */
        QUERYING,
        /** The chunk at {@code offset} is being read from the disk. */
        READING,
        /** The window is full, or the last chunk was sent. */
        SENT,
        /** The chunk at {@code offset} follows at {@code resumeAtNanos}. */
        PAUSING,
        /** The follower rejected the snapshot, or it is unreadable. The query follows at {@code resumeAtNanos}. */
        FAILED
    }

    private final NodeId peer;
    private final ChunkWindow window = new ChunkWindow();
    private State state = State.IDLE;
    private @Nullable SnapshotMeta snapshot;
    /** The first byte that was not sent. */
    private long offset;
    /** The first byte that the follower lacks. */
    private long wantedOffset;
    /** The time of the latest request or progress. */
    private long activeAtNanos;

    private long resumeAtNanos;
    private long rejectedIndex;
    /** True if the follower has answered in the open transfer. */
    private boolean answered;

    public SnapshotSender(NodeId peer) {
        this.peer = peer;
    }

    /** Returns the index of the latest snapshot that this follower has rejected; 0 if there is none. */
    public long rejectedIndex() {
        return rejectedIndex;
    }

    /** Returns the index of the snapshot that the follower is receiving; {@code Long.MAX_VALUE} if there is none. */
    public long receivedIndex() {
        return snapshot != null && answered && state != State.FAILED ? snapshot.index() : Long.MAX_VALUE;
    }

    /** Returns whether this response belongs to the open transfer. */
    public boolean isAnsweredBy(SnapshotResponse response) {
        return snapshot != null
                && response.snapshotIndex() == snapshot.index()
                && response.fingerprint() == snapshot.fingerprint();
    }

    /** Ends the transfer. */
    public void stop() {
        state = State.IDLE;
        snapshot = null;
        window.clear();
    }

    /** Returns the time of the next chunk or query, or {@code otherDeadlineNanos} if that is earlier. */
    public long earliestDeadlineNanos(long otherDeadlineNanos) {
        boolean waits = state == State.PAUSING || state == State.FAILED;
        return waits && resumeAtNanos - otherDeadlineNanos < 0 ? resumeAtNanos : otherDeadlineNanos;
    }

    /** Starts the transfer, or sends what is due now. */
    public void proceed(SnapshotSource source, long nowNanos, Effects out) {
        switch (state) {
            case IDLE -> query(source, nowNanos, out);
            case QUERYING, SENT -> {
                if (nowNanos - activeAtNanos >= source.retryNanos()) {
                    query(source, nowNanos, out);
                }
            }
            case PAUSING -> {
                if (nowNanos - resumeAtNanos >= 0) {
                    next(source, nowNanos, out);
                }
            }
            case FAILED -> {
                if (nowNanos - resumeAtNanos >= 0) {
                    snapshot = null;
                    query(source, nowNanos, out);
                }
            }
            case READING -> {}
        }
    }

    /** Repeats the query: messages on the previous connection are lost, and the follower may have restarted. */
    public void onPeerConnected(SnapshotSource source, long nowNanos, Effects out) {
        if (state != State.FAILED) {
            window.clear();
            query(source, nowNanos, out);
        }
    }

    private void query(SnapshotSource source, long nowNanos, Effects out) {
        if (source.log().isOfWitness()) {
            return; // Its snapshots have no state. The follower waits for another leader.
        }
        SnapshotMeta current = snapshot;
        // A started transfer continues even if a newer snapshot exists, as long as entries can follow the old one.
        if (current == null || (wantedOffset == 0 && window.isEmpty()) || !source.reachesLog(current)) {
            answered &= source.newest().equals(current);
            current = source.newest();
            snapshot = current;
            offset = 0;
            wantedOffset = 0;
            window.clear();
            resumeAtNanos = nowNanos;
        }
        // The unanswered chunks may only be slow.
        window.shrink();
        state = State.QUERYING;
        send(source, current, 0, NO_BYTES, nowNanos, out);
    }

    /** Handles a response that asks for more bytes or rejects the snapshot. */
    public void onResponse(SnapshotResponse response, SnapshotSource source, long nowNanos, Effects out) {
        SnapshotMeta current = snapshot;
        if (current == null || !isAnsweredBy(response)) {
            return;
        }
        if (response.outcome() == SnapshotOutcome.REJECTED) {
            rejectedIndex = Math.max(rejectedIndex, current.index());
            fail(source, nowNanos);
            return;
        }
        long wanted = response.nextOffset();
        // A response to a chunk must ask for a higher offset. A lower one is late, or the follower has lost bytes: then
        // it gets no answer, and the timeout leads to a new query.
        boolean timely = state == State.QUERYING || (!window.isEmpty() && wanted > wantedOffset);
        if (timely && !answered && !source.reachesLog(current)) {
            // The log was compacted during the query.
            query(source, nowNanos, out);
        } else if (timely && wanted >= 0 && wanted <= current.sizeBytes()) {
            if (!answered) {
                window.fit(nowNanos - activeAtNanos, source);
            }
            answered = true;
            activeAtNanos = nowNanos;
            advance(wanted, current);
            proceed(source, nowNanos, out);
        }
    }

    private void advance(long wanted, SnapshotMeta current) {
        wantedOffset = wanted;
        if (!window.acknowledge(wanted)) {
            // The follower has missed a chunk or skips a file, so it discards the chunks in flight.
            window.clear();
            offset = wanted;
            state = State.PAUSING;
            return;
        }
        if (state != State.QUERYING) {
            window.grow();
        }
        if (state != State.READING) {
            planNextChunk(current);
        }
    }

    private void planNextChunk(SnapshotMeta current) {
        boolean waits = window.isFull() || (offset == current.sizeBytes() && !window.isEmpty());
        state = waits ? State.SENT : State.PAUSING;
    }

    private void next(SnapshotSource source, long nowNanos, Effects out) {
        SnapshotMeta current = snapshot;
        if (current == null) {
            return;
        }
        if (offset == current.sizeBytes()) {
            // The follower has all bytes, but has not checked the snapshot yet.
            sendChunk(source, current, NO_BYTES, nowNanos, out);
        } else {
            state = State.READING;
            out.readChunk(new Effects.ReadChunk(
                    peer,
                    source.term(),
                    current,
                    offset,
                    source.config().snapshots().maxChunkBytes()));
        }
    }

    /**
     * Sends a chunk that has been read from the disk. An empty chunk means that the snapshot no longer exists: then the
     * newest one is sent instead, if that is another.
     */
    public void onChunkRead(Event.ChunkRead read, SnapshotSource source, long nowNanos, Effects out) {
        Effects.ReadChunk request = read.request();
        SnapshotMeta current = request.snapshot();
        boolean awaited = state == State.READING
                && request.term() == source.term()
                && request.offset() == offset
                && current.equals(snapshot);
        if (!awaited) {
            return;
        }
        if (read.chunk().length > 0) {
            sendChunk(source, current, read.chunk(), nowNanos, out);
        } else if (source.newest().equals(current)) {
            fail(source, nowNanos);
        } else {
            snapshot = null;
            query(source, nowNanos, out);
        }
    }

    private void sendChunk(SnapshotSource source, SnapshotMeta current, byte[] chunk, long nowNanos, Effects out) {
        resumeAtNanos = nowNanos + source.pauseNanos(chunk.length);
        send(source, current, offset, chunk, nowNanos, out);
        offset += chunk.length;
        window.add(offset);
        planNextChunk(current);
    }

    private void send(SnapshotSource source, SnapshotMeta current, long at, byte[] chunk, long nowNanos, Effects out) {
        activeAtNanos = nowNanos;
        out.send(new SnapshotRequest(source.config().self(), peer, source.term(), current, at, chunk));
    }

    private void fail(SnapshotSource source, long nowNanos) {
        state = State.FAILED;
        window.clear();
        resumeAtNanos = nowNanos + source.retryNanos();
    }
}
