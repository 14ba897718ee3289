package io.jangada.testkit.sim;

import io.jangada.testkit.sim.world.Counts;

/** Counts the events of one or more simulations, to prove that the faults and operations were tested. */
public final class SimStats {
    private final Counts counts;

    public SimStats() {
        this(new Counts());
    }

    SimStats(Counts counts) {
        this.counts = counts;
    }

    /** Adds the figures of another run. */
    public void add(SimStats other) {
        counts.add(other.counts);
        coverage().add(other.coverage());
    }

    /** Returns how often this fault has occurred. */
    public long count(Fault fault) {
        return counts.count(fault);
    }

    /** Returns how often this event has occurred. */
    public long count(Deed deed) {
        return counts.count(deed);
    }

    /** Returns how often this damage or effect has occurred. */
    public long count(Harm harm) {
        return counts.count(harm);
    }

    /** Returns how often this event has occurred on hosts. */
    public long count(HostEvent event) {
        return counts.count(event);
    }

    /** Returns the methods and options that the simulations have exercised. */
    public Coverage coverage() {
        return counts.coverage();
    }

    public long runs() {
        return counts.runs();
    }

    public long elections() {
        return counts.elections();
    }

    public long acknowledged() {
        return counts.acknowledged();
    }

    public long reads() {
        return counts.reads();
    }

    /** Returns the number of histories that could not be checked within the budget. */
    public long undecided() {
        return counts.undecided();
    }

    @Override
    public String toString() {
        return counts.toString();
    }
}
