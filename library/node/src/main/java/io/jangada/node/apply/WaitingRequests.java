package io.jangada.node.apply;

import io.jangada.api.ReadLevel;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.RaftException;
import io.jangada.api.spi.Clock;
import io.jangada.core.model.Entry;
import io.jangada.node.request.CommandStages;
import io.jangada.node.request.Inbox;
import io.jangada.node.request.Request;
import io.jangada.node.request.RequestErrors;
import io.jangada.node.thread.UserCalls;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The requests that wait for the {@link Applier}: commands for their result, and reads for their index.
 *
 * <p>Belongs to the thread of the applier, or to a thread that has borrowed its state ({@link UserCalls#borrow}).
 *
 * @param <R> the result of a command
 */
final class WaitingRequests<R> {

    private record Result<R>(Request.Propose<R> proposal, R result) {}

    private final UserCalls calls;
    private final Clock clock;
    private final Inbox<R> inbox;
    private final CommandStages stages;

    /** Commands whose entries are not applied, in order of index. */
    private final Deque<Request.Propose<R>> proposals = new ArrayDeque<>(1);

    private final List<Result<R>> results = new ArrayList<>();
    private final Queue<Request.Read<?>> reads =
            new PriorityQueue<>(1, Comparator.comparingLong((Request.Read<?> read) -> read.readIndex));
    private final AtomicInteger readCount;
    private volatile boolean deliveryDue;
    private boolean delivering;
    private Request.@Nullable Read<?> running;

    WaitingRequests(UserCalls calls, Clock clock, Inbox<R> inbox, CommandStages stages) {
        this.calls = calls;
        this.clock = clock;
        this.inbox = inbox;
        this.readCount = inbox.memory().waitingReads();
        this.stages = stages;
    }

    /** Counts a read that is about to be queued for the applier. Thread-safe. */
    void countRead() {
        readCount.incrementAndGet();
    }

    /** Returns the number of reads that are queued or wait. Thread-safe. */
    int readCount() {
        return readCount.get();
    }

    void addFrom(ApplyQueue.Work<R> work) {
        if (work instanceof ApplyQueue.Commit<R> commit) {
            for (int i = 0; i < commit.proposals().size(); i++) {
                proposals.add(commit.proposals().get(i));
            }
        } else if (work instanceof ApplyQueue.Read<R> read) {
            reads.add(read.read());
        }
    }

    /** Returns whether a read shows that this index has recently been the commit index of the group. */
    boolean hasCaughtUp(long appliedIndex) {
        return reads.stream()
                .anyMatch(read -> read.level() instanceof ReadLevel.Linearizable && read.readIndex <= appliedIndex);
    }

    /** Fails all overdue requests while the applier waits. Returns the time of the next call. */
    long failOverdue(String why, long nowNanos) {
        relieve(request -> {
            if (nowNanos - request.deadlineNanos >= 0 && !request.future().isDone()) {
                request.fail(RequestErrors.notApplied(request, why));
            }
        });
        long waitNanos = TimeUnit.MILLISECONDS.toNanos(100);
        for (Request.Propose<R> proposal : proposals) {
            long leftNanos = proposal.deadlineNanos - nowNanos;
            waitNanos = leftNanos > 0 ? Math.min(waitNanos, leftNanos) : waitNanos;
        }
        return failOverdueReads(nowNanos + waitNanos);
    }

    /** Keeps the result of an entry if a client of this node has proposed its command. */
    void applied(Entry entry, R result) {
        Request.Propose<R> proposal = proposals.peek();
        if (proposal != null && proposal.index == entry.index() && proposal.entryTerm == entry.term()) {
            proposals.remove();
            results.add(new Result<>(proposal, result));
        }
    }

    /**
     * Fails the commands up to this index that have no result: the entry of another leader, or a snapshot, has replaced
     * their entries.
     */
    void failReplaced(long appliedIndex) {
        for (Request.Propose<R> next = proposals.peek();
                next != null && next.index <= appliedIndex;
                next = proposals.peek()) {
            proposals.remove();
            next.fail(new OutcomeUnknownException("the command was appended at index " + next.index + " in term "
                    + next.entryTerm + ", but this node applied another command or a snapshot there"));
        }
    }

    /** Requests that the results are delivered before the end of the whole batch. Thread-safe. */
    void deliverSoon() {
        deliveryDue = true;
    }

    boolean isDeliveryDue() {
        return deliveryDue;
    }

    /** Completes the commands that have a result, on this thread, which saves a thread switch for each command. */
    void deliverResults() {
        if (deliveryDue) {
            deliveryDue = false;
        }
        if (results.isEmpty()) {
            return;
        }
        stages.completed(results.size(), results.get(0).proposal());
        delivering = true;
        calls.begin("a callback of propose");
        try {
            for (int i = 0; i < results.size(); i++) {
                Result<R> result = results.get(i);
                stages.end(result.proposal());
                result.proposal().succeed(result.result());
            }
        } finally {
            calls.end();
        }
        delivering = false;
        results.clear();
    }

    /** Runs the queries whose index is applied. */
    void runReads(long appliedIndex) {
        for (Request.Read<?> next = reads.peek(); next != null && next.readIndex <= appliedIndex; next = reads.peek()) {
            reads.remove();
            readCount.decrementAndGet();
            run(next);
        }
    }

    /**
     * Fails the overdue reads while a trial holds them. Returns the next deadline, or {@code otherNanos} if that is
     * earlier.
     */
    long failOverdueReads(long otherNanos) {
        long nowNanos = clock.nanoTime();
        long nextNanos = otherNanos;
        List<Request.Read<?>> waiting = List.copyOf(reads);
        reads.removeIf(read -> nowNanos - read.deadlineNanos >= 0);
        for (Request.Read<?> read : waiting) {
            if (nowNanos - read.deadlineNanos < 0) {
                nextNanos = read.deadlineNanos - nextNanos < 0 ? read.deadlineNanos : nextNanos;
            } else {
                readCount.decrementAndGet();
                read.fail(RequestErrors.notApplied(read, "this node tests a backup and waits for the decision on it"));
            }
        }
        return nextNanos;
    }

    private void run(Request.Read<?> read) {
        boolean valid;
        running = read;
        calls.begin("a query, or a callback of read");
        try {
            valid = read.run(clock);
        } finally {
            calls.end();
        }
        running = null;
        // A slow query says nothing about the next batch, and no results wait while queries run.
        if (deliveryDue) {
            deliveryDue = false;
        }
        if (!valid) {
            read.restart();
            if (!inbox.offer(read)) {
                read.fail(RequestErrors.overloaded());
            }
        }
    }

    /**
     * Completes the commands whose results wait because a callback of another command blocks, and passes all other
     * requests to the action.
     */
    void relieve(Consumer<Request> action) {
        for (int i = 0; i < results.size(); i++) {
            Result<R> result = results.get(i);
            if (delivering) {
                result.proposal().future.succeed(result.result());
            } else {
                action.accept(result.proposal());
            }
        }
        proposals.forEach(action);
        reads.forEach(action);
        if (running != null) {
            action.accept(running);
        }
    }

    /** Fails all requests, because no more entries will be applied. */
    void failAll(Supplier<RaftException> forReads) {
        results.forEach(result -> proposals.add(result.proposal()));
        results.clear();
        for (Request.Propose<R> proposal : proposals) {
            proposal.fail(RequestErrors.committedNotApplied());
        }
        proposals.clear();
        reads.forEach(read -> read.fail(forReads.get()));
        readCount.addAndGet(-reads.size());
        reads.clear();
    }
}
