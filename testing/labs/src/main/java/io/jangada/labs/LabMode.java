package io.jangada.labs;

/** The time in which a scenario runs. */
public enum LabMode {
    /** Simulated time, as fast as possible. The same seed gives the same run. */
    VIRTUAL,
    /** Real time with real threads. The seed determines only the faults of the network. */
    REAL;

    LabTime time(long seed) {
        return this == VIRTUAL ? new VirtualTime(seed) : new RealTime();
    }
}
