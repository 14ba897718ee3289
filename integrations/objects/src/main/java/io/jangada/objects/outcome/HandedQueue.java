package io.jangada.objects.outcome;

import io.jangada.objects.outcome.HandedRequest.Kind;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** The requests that the members have handed to the leader of one term, in the order of their arrival. Thread-safe. */
public final class HandedQueue {
    /** The runner can hold as much again. */
    static final long MAX_BYTES = Math.min(16 << 20, Runtime.getRuntime().maxMemory() / 64);

    final long term;

    /** The size of the largest entry. */
    final int maxEntryBytes;

    private final Consumer<HandedRequest> replies;
    private final Map<HandedRequest.Origin, Long> lastTickets = new HashMap<>();
    private Deque<HandedRequest> waiting = new ArrayDeque<>();
    private long bytes;
    private volatile boolean isClosed;
    private volatile Runnable wake = () -> {};

    /** @param replies sends a message to the origin of a request. It must not run the code of a session */
    HandedQueue(long term, int maxEntryBytes, Consumer<HandedRequest> replies) {
        this.term = term;
        this.maxEntryBytes = maxEntryBytes;
        this.replies = replies;
    }

    /** Sets the task that runs when a request enters the empty queue. */
    void onArrival(Runnable task) {
        wake = task;
    }

    /** Adds a message of another member. It ignores a second copy, because the first may have been declined. */
    void receive(HandedRequest request) {
        synchronized (this) {
            long number = request.ticket.number();
            if (request.kind != Kind.QUERY) {
                if (number <= lastTickets.getOrDefault(request.ticket.origin(), 0L)) {
                    return;
                }
                lastTickets.put(request.ticket.origin(), number);
            }
        }
        add(request);
    }

    void add(HandedRequest request) {
        boolean declines;
        boolean fits;
        boolean isFirst;
        synchronized (this) {
            declines = isClosed;
            fits = bytes < MAX_BYTES;
            isFirst = bytes == 0;
            if (fits && !declines) {
                waiting.add(request);
                bytes += request.cost();
            }
        }
        if (declines) {
            decline(request);
        } else if (isFirst) {
            wake.run();
        } else if (!fits && request.kind != Kind.QUERY) {
            replies.accept(request.as(Kind.OVERLOADED));
        }
    }

    /** Declines the waiting requests and all later ones, so that the next leader need not announce them. */
    void close() {
        wake = () -> {};
        synchronized (this) {
            isClosed = true;
        }
        takeAll(new ArrayDeque<>()).forEach(this::decline);
    }

    /** Returns all requests, in exchange for an empty queue. */
    synchronized Deque<HandedRequest> takeAll(Deque<HandedRequest> empty) {
        Deque<HandedRequest> all = waiting;
        waiting = empty;
        bytes = 0;
        return all;
    }

    /** Reports that an attempt will never take effect, or that the leader does not have the subject of a query. */
    void decline(HandedRequest request) {
        if (request.kind != Kind.QUERY) {
            replies.accept(request.as(Kind.DECLINED));
        } else if (!isClosed) {
            // After the close, this reply could overtake the one that declines the subject.
            replies.accept(request.as(Kind.LOST));
        }
    }
}
