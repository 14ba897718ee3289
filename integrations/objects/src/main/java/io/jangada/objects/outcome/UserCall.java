package io.jangada.objects.outcome;

import org.jspecify.annotations.Nullable;

/** One run of the user's code on a version of the data. Java cannot stop a thread, so a late run is abandoned. */
public sealed class UserCall permits QueryCall {
    public final TableSet data;
    final long startNanos;

    /** True if this call runs a scheduled command. */
    public boolean isScheduled;

    private @Nullable Thread thread = Thread.currentThread();
    private volatile boolean abandoned;

    /** Starts a call in the current thread. */
    public UserCall(TableSet data, long startNanos) {
        this.data = data;
        this.startNanos = startNanos;
    }

    /** Returns whether the result would be discarded. */
    public boolean isAbandoned() {
        return abandoned;
    }

    synchronized void abandon() {
        abandoned = true;
        if (thread != null) {
            thread.interrupt();
        }
    }

    /** Ends the call in its thread. An interrupt must not reach the next task of that thread. */
    synchronized void end() {
        thread = null;
        boolean _ = Thread.interrupted();
    }
}
