package io.jangada.node.thread;

import org.jspecify.annotations.Nullable;

/** Wakes the runner of a worker. The worker exists before its runner, so the runner connects later. Thread-safe. */
public final class Signal {
    private volatile Runnable runner = () -> {};

    /** Replaces the runner. It must run a first step, because earlier signals are lost. */
    public void connect(Runnable next) {
        runner = next;
    }

    public void raise() {
        runner.run();
    }

    /** Wakes the runner when the round hands this outbox over, or at once if there is none. */
    public void raise(@Nullable Outbox outbox) {
        if (outbox == null) {
            raise();
        } else {
            outbox.wake(runner);
        }
    }
}
