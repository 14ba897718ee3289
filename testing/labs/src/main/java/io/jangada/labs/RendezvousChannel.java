package io.jangada.labs;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** An unbuffered channel between threads, as in Go: a sender waits until a receiver takes the message. */
public final class RendezvousChannel implements ApplyChannel {
    private final Object lock = new Object();
    private @Nullable ApplyMsg offered;
    /** True if the sender of the offered message has returned, because a receiver was waiting. */
    private boolean isHandedOver;

    private int takers;
    private boolean closed;

    @Override
    public void put(ApplyMsg message) {
        synchronized (lock) {
            waitWhile(() -> offered != null);
            if (closed) {
                return;
            }
            offered = message;
            // A waiting receiver gets the message, even if it wakes up after the channel is closed, as in Go. So the
            // sender need not wait for it.
            isHandedOver = takers > 0;
            lock.notifyAll();
            if (!isHandedOver) {
                waitWhile(() -> offered == message);
            }
        }
    }

    /** Waits for the next message and returns it; null if the channel is closed. */
    public @Nullable ApplyMsg take() {
        synchronized (lock) {
            takers++;
            waitWhile(() -> offered == null);
            takers--;
            ApplyMsg taken = closed && !isHandedOver ? null : offered;
            offered = null;
            isHandedOver = false;
            lock.notifyAll();
            return taken;
        }
    }

    /** Requires the lock. Also returns when the channel is closed. */
    private void waitWhile(BooleanSupplier busy) {
        try {
            while (!closed && busy.getAsBoolean()) {
                lock.wait();
            }
        } catch (InterruptedException e) {
            closed = true;
            lock.notifyAll();
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        synchronized (lock) {
            closed = true;
            lock.notifyAll();
        }
    }
}
