package io.jangada.node.thread;

import io.jangada.node.Worker;

/** A worker with a fixed role, which other threads wake when they have queued work for it. */
public abstract class SignalledWorker implements Worker {
    protected final Signal signal = new Signal();
    private final String role;

    protected SignalledWorker(String role) {
        this.role = role;
    }

    /** Makes this worker run a step. Thread-safe. */
    public final void wake() {
        signal.raise();
    }

    @Override
    public final String roleName() {
        return role;
    }

    @Override
    public final void onWork(Runnable callback) {
        signal.connect(callback);
    }
}
