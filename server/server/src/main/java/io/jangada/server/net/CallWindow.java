package io.jangada.server.net;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits how many calls of one connection are in a stage at the same time. Further ones wait in their order, so a
 * client with many calls delays its own ones more than those of others. Used on the event loop of the connection.
 */
public final class CallWindow {
    private final Turns turns;
    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private int running;

    CallWindow(Turns turns) {
        this.turns = turns;
    }

    /** Starts a call now, or when fewer than {@code size} calls run. */
    public void add(Runnable start, int size) {
        if (waiting.isEmpty() && running < size) {
            running++;
            start.run();
        } else {
            waiting.add(start);
        }
    }

    /** Returns whether a call has not got its place yet. */
    public boolean isWaiting(Runnable start) {
        return waiting.contains(start);
    }

    /** Removes a call that was added, and starts waiting ones until {@code size} calls run. */
    public void remove(Runnable start, int size) {
        running -= !waiting.isEmpty() && waiting.remove(start) ? 0 : 1;
        for (; !waiting.isEmpty() && running < size; running++) {
            Runnable next = waiting.iterator().next();
            waiting.remove(next);
            turns.add(next);
        }
    }
}
