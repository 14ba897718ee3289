package io.jangada.verify.history;

/** A bug that a simulated member can have, to prove that the simulation finds it. */
enum PlantedBug {
    NONE,
    /** The time of leases passes twice as fast as it should. */
    FAST_LEASES,
    /** Progress notifications do not wait for the changes before them. */
    HASTY_PROGRESS
}
