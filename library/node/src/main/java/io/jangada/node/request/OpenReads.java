package io.jangada.node.request;

import io.jangada.api.ReadLevel;
import io.jangada.api.error.RaftException;
import io.jangada.api.error.ReadTimeoutException;
import io.jangada.core.RaftStatus;
import io.jangada.core.event.Effects;
import io.jangada.core.event.Refusal;
import io.jangada.core.model.NodeId;
import io.jangada.node.NodeConfig;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The reads of this node's clients that have not been passed to the applier yet. Reads change nothing, so they are
 * repeated until their deadline.
 *
 * <p>A read is <em>confirmed</em> when the index is known that the state machine must have applied. The latest
 * confirmation by a majority is kept, because it also serves reads with {@link ReadLevel.BoundedStale}: a state machine
 * that has applied this index contains everything that was acknowledged before the confirmed read arrived.
 */
public final class OpenReads extends RequestTable<Request.Read<?>> {
    /** The open reads that are confirmed at an index that this node has not committed yet. */
    private final PriorityQueue<Request.Read<?>> confirmed =
            new PriorityQueue<>(1, Comparator.comparingLong((Request.Read<?> read) -> read.readIndex));

    private final int maxOpen;

    private boolean anyConfirmed;
    /** The arrival time and the index of the latest read that a majority has confirmed. */
    private long lastArrivedAtNanos;

    private long lastIndex;

    OpenReads(NodeConfig config) {
        configure(config);
        this.maxOpen = config.raft().limits().maxPendingReads();
    }

    public boolean hasRoom() {
        return open.size() < maxOpen;
    }

    void add(long id, Request.Read<?> read, long nowNanos) {
        read.arrivedAtNanos = nowNanos;
        put(id, read);
        if (anyConfirmed && read.level() instanceof ReadLevel.BoundedStale stale) {
            long lagNanos = Math.min(TimeUnit.NANOSECONDS.convert(stale.maxLag()), Long.MAX_VALUE / 4);
            if (nowNanos - lastArrivedAtNanos <= lagNanos) {
                // The process may be paused after it has read the clock, so the applier checks the lag again.
                confirm(read, lastIndex, lastArrivedAtNanos + lagNanos + 1);
            }
        }
    }

    private void confirm(Request.Read<?> read, long index, long validUntilNanos) {
        read.confirmed(index, validUntilNanos);
        confirmed.add(read);
    }

    /**
     * Records that a majority or a lease has confirmed a read. It stays open until this node has committed the index.
     */
    public void confirmed(Effects.ReadReady ready) {
        Request.Read<?> read = open.get(ready.requestId());
        if (read == null || read.confirmed) {
            return;
        }
        confirm(read, ready.index(), ready.validUntilNanos());
        // A confirmation by a lease depends on the clocks of other nodes, which a read with bounded lag must not.
        if (ready.validUntilNanos() == Effects.ReadReady.FOR_EVER
                && (!anyConfirmed || read.arrivedAtNanos - lastArrivedAtNanos > 0)) {
            anyConfirmed = true;
            lastArrivedAtNanos = read.arrivedAtNanos;
            lastIndex = ready.index();
        }
    }

    /**
     * Removes and returns a read whose index has been passed to the applier, or returns null if there is none.
     *
     * @param passedTo the last index that has been passed to the applier
     */
    public Request.@Nullable Read<?> takeReached(long passedTo) {
        Request.Read<?> next = confirmed.peek();
        if (next == null || next.readIndex > passedTo) {
            return null;
        }
        confirmed.remove();
        open.remove(next.id);
        return next;
    }

    void refused(Effects.Refused refused, long nowNanos) {
        Request.Read<?> read = open.get(refused.requestId());
        if (read == null) {
            return;
        }
        if (read.confirmed) {
            return; // The answer to a repetition; the first submission has succeeded.
        }
        if (refused.reason() == Refusal.NOT_LEADER || refused.reason() == Refusal.NOT_NOW) {
            read.held(nowNanos);
        } else {
            fail(read, RequestErrors.of(refused));
        }
    }

    /** Returns the unconfirmed reads if there is a leader: the previous one may not answer. */
    List<Request.Read<?>> leadershipChanged(NodeId leader) {
        return leader.isNone()
                ? List.of()
                : open.values().stream().filter(read -> !read.confirmed).toList();
    }

    @Override
    boolean review(Request.Read<?> read, RaftStatus status, long nowNanos) {
        return !status.leader().isNone() && !read.confirmed && nowNanos - read.changedAtNanos >= retryNanos;
    }

    @Override
    RaftException overdue(Request.Read<?> read, RaftStatus status) {
        String why = RequestErrors.whyNoLeader(status);
        return new ReadTimeoutException(why == null ? whyLate(read) + "; known leader: " + status.leader() : why);
    }

    private static String whyLate(Request.Read<?> read) {
        return read.confirmed
                ? "this node did not catch up with index " + read.readIndex + " in time"
                : "no majority confirmed the read in time";
    }

    @Override
    void fail(Request.Read<?> read, RaftException why) {
        if (read.confirmed) {
            confirmed.remove(read);
        }
        super.fail(read, why);
    }

    @Override
    void failAll(Supplier<RaftException> why) {
        // Each removal from this queue would search it.
        confirmed.clear();
        super.failAll(why);
    }
}
