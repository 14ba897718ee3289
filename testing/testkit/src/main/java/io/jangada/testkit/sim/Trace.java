package io.jangada.testkit.sim;

import io.jangada.testkit.sim.world.TraceLog;
import java.util.List;

/** The events of a simulation, which its {@link SimReport} contains. */
public final class Trace {
    private final TraceLog log;

    Trace(TraceLog log) {
        this.log = log;
    }

    /** Returns a hash of all events so far, with their times and order. */
    public long hash() {
        return log.hash();
    }

    /** Returns a header and one line for each event. Empty if no trace was requested. */
    public List<String> lines() {
        return log.lines();
    }
}
