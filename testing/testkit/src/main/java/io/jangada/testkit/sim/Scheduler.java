package io.jangada.testkit.sim;

import java.util.PriorityQueue;

/**
 * The virtual time and its scheduled actions. They run in order of time, and with equal times in the order of
 * scheduling.
 */
public final class Scheduler {
    private record Planned(long atNanos, long order, Runnable action) implements Comparable<Planned> {
        @Override
        public int compareTo(Planned other) {
            int byTime = Long.compare(atNanos, other.atNanos);
            return byTime != 0 ? byTime : Long.compare(order, other.order);
        }
    }

    private final PriorityQueue<Planned> queue = new PriorityQueue<>();
    private long nowNanos;
    private long order;
    private long executed;

    /** Returns the current time, in nanoseconds since the start of the simulation. */
    public long now() {
        return nowNanos;
    }

    /** Returns the number of actions that have run. */
    public long executed() {
        return executed;
    }

    /** Schedules an action. If the time has passed, the action runs at the current time. */
    public void at(long timeNanos, Runnable action) {
        queue.add(new Planned(Math.max(timeNanos, nowNanos), order++, action));
    }

    /** Schedules an action after this delay. */
    public void after(long delayNanos, Runnable action) {
        at(nowNanos + delayNanos, action);
    }

    /** Runs the next action. Returns false if none is scheduled. */
    public boolean runNext() {
        Planned next = queue.poll();
        if (next == null) {
            return false;
        }
        nowNanos = next.atNanos;
        executed++;
        next.action.run();
        return true;
    }
}
