package io.jangada.server.net;

import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * Runs the tasks of one connection in short turns, between which its event loop serves other connections. A few bytes
 * can cause much work: they can complete a compressed request, or wake thousands of streams. Used on the event loop.
 */
public final class Turns {
    private static final long TURN_NANOS = 2_000_000;

    private final EventLoop eventLoop;
    private final Deque<Runnable> tasks = new ArrayDeque<>(2);
    private long endNanos;
    /** True while a turn runs or is scheduled. */
    private boolean active;

    public Turns(EventLoop eventLoop) {
        this.eventLoop = eventLoop;
        this.endNanos = eventLoop.ticker().nanoTime();
    }

    /** Returns whether the last turn has time left. If not, pass further work to {@link #add}. */
    public boolean hasTime() {
        return eventLoop.ticker().nanoTime() - endNanos < 0;
    }

    /** Uses up the time of the current turn, so that the event loop looks at its sockets before the next task. */
    public void end() {
        endNanos = eventLoop.ticker().nanoTime();
    }

    /** Runs a task after the waiting ones, but not before this method returns. */
    public void add(Runnable task) {
        tasks.add(task);
        schedule();
    }

    /** Runs a task before the waiting ones, because it holds or frees memory. Thread-safe. */
    void addFirst(Runnable task) {
        eventLoop.execute(() -> {
            tasks.addFirst(task);
            schedule();
        });
    }

    /** Like {@link #add}, but starts a turn at once if no task waits. */
    public void start(Runnable task) {
        tasks.add(task);
        if (!active) {
            run();
        }
    }

    private void schedule() {
        if (!active && !tasks.isEmpty()) {
            active = true;
            // Unlike an ordinary task, this one runs after the event loop has looked at its sockets.
            eventLoop.schedule(this::run, 0, TimeUnit.NANOSECONDS);
        }
    }

    private void run() {
        active = true;
        endNanos = eventLoop.ticker().nanoTime() + TURN_NANOS;
        try {
            while (!tasks.isEmpty() && hasTime()) {
                tasks.remove().run();
            }
        } finally {
            active = false;
            schedule();
        }
    }

    /** Adds a task after a delay. */
    public void addLater(Runnable task, long delayMillis) {
        eventLoop.schedule(() -> add(task), delayMillis, TimeUnit.MILLISECONDS);
    }
}
