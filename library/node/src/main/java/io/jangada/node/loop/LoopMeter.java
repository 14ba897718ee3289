package io.jangada.node.loop;

import io.jangada.core.message.Message;
import io.jangada.node.observe.Meters;

/** Measures the load of the event loop. Only for the thread of the loop. */
public final class LoopMeter {
    private final Meters meters;

    public LoopMeter(Meters meters) {
        this.meters = meters;
    }

    void messageHandled(Message message, long startNanos) {
        if (meters.isOn()) {
            long nanos = meters.nanoTime() - startNanos;
            meters.each(listener -> listener.messageHandled(message.getClass().getSimpleName(), nanos));
        }
    }

    /** Returns the argument for {@link #turnEnded}. */
    long turnStarts() {
        return meters.isOn() ? meters.nanoTime() : Long.MIN_VALUE;
    }

    void turnEnded(long startNanos) {
        if (startNanos != Long.MIN_VALUE) {
            long nanos = meters.nanoTime() - startNanos;
            meters.each(listener -> listener.loopWorked(nanos));
        }
    }
}
