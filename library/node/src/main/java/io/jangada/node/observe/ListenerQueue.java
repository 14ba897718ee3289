package io.jangada.node.observe;

import static io.jangada.api.internal.GroupScope.inGroup;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A bounded queue that calls one listener with one value at a time, in order. If the queue is full, it drops the oldest
 * value. So a slow listener neither delays the node nor uses unbounded memory, and it always gets the latest value.
 * Thread-safe.
 */
final class ListenerQueue<E> {
    /** The number of values that can wait for one listener. */
    static final int CAPACITY = 1_024;

    private static final Logger LOG = LoggerFactory.getLogger(ListenerQueue.class);

    private final String name;
    private final Consumer<? super E> listener;
    private final Executor callbacks;
    private final Queue<E> waiting = new ArrayDeque<>();
    private boolean busy;
    private boolean closed;
    private long dropped;
    /** The number of dropped values that the log mentions. */
    private long reported;

    /** @param name describes the listener in log lines, such as "a status listener" */
    ListenerQueue(String name, Consumer<? super E> listener, Executor callbacks) {
        this.name = name;
        this.listener = listener;
        this.callbacks = callbacks;
    }

    boolean calls(Consumer<?> other) {
        return listener.equals(other);
    }

    void offer(E value) {
        synchronized (this) {
            if (closed) {
                return;
            }
            if (waiting.size() >= CAPACITY) {
                waiting.remove();
                dropped++;
            }
            waiting.add(value);
            if (busy) {
                return;
            }
            busy = true;
        }
        try {
            callbacks.execute(this::callAll);
        } catch (OutOfMemoryError e) {
            pause();
            throw e;
        }
    }

    /** Lets the next offer continue with the waiting values. */
    private synchronized void pause() {
        busy = false;
    }

    private void callAll() {
        for (E next = next(); next != null; next = next()) {
            try {
                listener.accept(next);
            } catch (Throwable e) {
                warn(next, e);
            }
        }
        long missed = takeUnreported();
        if (missed > 0) {
            LOG.warn(inGroup("{} was too slow and has missed {} events; let it return sooner"), name, missed);
        }
    }

    private void warn(E value, Throwable cause) {
        try {
            LOG.warn(
                    inGroup("{} threw an exception on {}; it will be called again at the next event"),
                    name,
                    value,
                    cause);
        } catch (OutOfMemoryError e) {
            // The next values matter more than this line.
        }
    }

    private synchronized @Nullable E next() {
        E next = waiting.poll();
        busy = next != null;
        return next;
    }

    private synchronized long takeUnreported() {
        long missed = dropped - reported;
        reported = dropped;
        return missed;
    }

    synchronized long dropped() {
        return dropped;
    }

    /** Discards the waiting values and all later ones. */
    synchronized void close() {
        closed = true;
        waiting.clear();
    }
}
