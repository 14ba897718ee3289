package io.jangada.core.read;

import io.jangada.core.model.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Linearizable reads that wait until the leader has confirmed its leadership (§8, thesis §6.4).
 *
 * <p>A round of heartbeats serves all reads that arrived before it started. They use the commit index at the start of
 * the round, as soon as a majority has answered it. At most one round is open for reads at a time.
 *
 * <p>Reads are matched with rounds by their order in this queue, not by request id: a repeated request must not be
 * confirmed by the round of an earlier one.
 */
public final class ReadQueue {

    /** A waiting read and the node that requested it, which is the leader itself for its own clients. */
    public record Waiting(NodeId node, long requestId) {}

    /** A read that can be answered by a state machine that has applied all entries up to {@code readIndex}. */
    public record Confirmed(Waiting read, long readIndex) {}

    private record Batch(long round, long readIndex, List<Waiting> reads) {}

    private final Deque<Batch> inRounds = new ArrayDeque<>(1);
    private final int maxPending;
    private List<Waiting> arrived = new ArrayList<>();
    private int pending;

    public ReadQueue(int maxPending) {
        this.maxPending = maxPending;
    }

    /** Adds a read. Returns false if the queue is full. */
    public boolean add(Waiting read) {
        if (pending >= maxPending) {
            return false;
        }
        arrived.add(read);
        pending++;
        return true;
    }

    public boolean isEmpty() {
        return pending == 0;
    }

    /** Returns whether reads need a new round. While another round is open for reads, they wait for its end. */
    public boolean wantsRound() {
        return !arrived.isEmpty() && inRounds.isEmpty();
    }

    /** Assigns all reads that have arrived to a new round. */
    public void roundBegins(long round, long commitIndex) {
        if (!arrived.isEmpty()) {
            inRounds.add(new Batch(round, commitIndex, arrived));
            arrived = new ArrayList<>();
        }
    }

    /** Removes and returns the reads of all rounds up to this one, which a majority has answered. */
    public List<Confirmed> confirmed(long round) {
        List<Confirmed> result = new ArrayList<>(0);
        for (Batch batch = inRounds.peek(); batch != null && batch.round <= round; batch = inRounds.peek()) {
            for (Waiting read : batch.reads) {
                result.add(new Confirmed(read, batch.readIndex));
            }
            inRounds.remove();
        }
        pending -= result.size();
        return result;
    }

    /** Removes and returns all reads, because this node no longer leads. */
    public List<Waiting> abandon() {
        List<Waiting> result = new ArrayList<>();
        inRounds.forEach(batch -> result.addAll(batch.reads));
        result.addAll(arrived);
        inRounds.clear();
        arrived = new ArrayList<>();
        pending = 0;
        return result;
    }
}
