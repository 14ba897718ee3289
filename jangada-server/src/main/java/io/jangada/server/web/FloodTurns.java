package io.jangada.server.web;

import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Reads the paced connections of an event loop one after the other, in a part of its time. Used on that loop. */
final class FloodTurns {
    /** An ordinary request waits for at most one turn, and for the work that this turn has started. */
    private static final long TURN_NANOS = 150_000;

    /** If a turn takes longer, the thread was probably paused, for example by the garbage collector. */
    private static final long MAX_COUNTED_NANOS = 2_000_000;

    private final Queue<PacedInput> waiting = new ArrayDeque<>();
    private final EventExecutor eventLoop;
    private final FloodControl control;
    private long nextTurnNanos;
    private boolean scheduled;

    FloodTurns(EventExecutor eventLoop, FloodControl control) {
        this.eventLoop = eventLoop;
        this.control = control;
    }

    /** Adds a connection that has unread bytes. It stays until it has none. */
    void add(PacedInput input) {
        waiting.add(input);
        schedule();
    }

    private void schedule() {
        if (!scheduled && !waiting.isEmpty()) {
            scheduled = true;
            Future<?> unused = eventLoop.schedule(this::turn, nextTurnNanos - now(), TimeUnit.NANOSECONDS);
        }
    }

    private void turn() {
        long start = now();
        do {
            PacedInput input = waiting.remove();
            if (input.passUntil(start + TURN_NANOS)) {
                waiting.add(input);
            }
        } while (!waiting.isEmpty() && now() - start < TURN_NANOS);
        long end = now();
        nextTurnNanos = end + control.pauseNanos(Math.min(end - start, MAX_COUNTED_NANOS), end);
        scheduled = false;
        schedule();
    }

    private long now() {
        return eventLoop.ticker().nanoTime();
    }
}
