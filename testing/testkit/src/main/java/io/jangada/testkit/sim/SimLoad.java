package io.jangada.testkit.sim;

/** An additional load on a simulated cluster, next to the clients of the simulation and in the same virtual time. */
@FunctionalInterface
public interface SimLoad {
    /** No additional load. */
    SimLoad NONE = scheduler -> {};

    /** Schedules the first actions. Called before the first event of the simulation. */
    void start(Scheduler scheduler);

    /** Called when all faults have ended. */
    default void healed() {}

    /**
     * Returns why the simulation must continue, or an empty text if it may end. Called repeatedly after healing. The
     * simulation fails if it cannot end within its time limit.
     */
    default String reasonToWait() {
        return "";
    }
}
