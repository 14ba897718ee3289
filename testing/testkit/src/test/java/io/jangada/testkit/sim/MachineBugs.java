package io.jangada.testkit.sim;

import io.jangada.api.Timers;

/** Bugs in the calls that a node makes to its state machine. */
final class MachineBugs {
    private MachineBugs() {}

    /** Starts a node whose state machine gets or gives wrong times or indexes. */
    static SimProcess start(Machine machine, PlantedBug bug) {
        return LocalNodeProcess.start(machine.withStateMachine(new StateMachineWrapper(machine.stateMachine()) {
            @Override
            public long nextTimerMillis() {
                long epochMillis = super.nextTimerMillis();
                return bug == PlantedBug.TIMERS_NEVER_FIRE ? Timers.NEVER : epochMillis;
            }

            @Override
            public void timeReached(long index, long term, long epochMillis) {
                super.timeReached(index, term, epochMillis + (bug == PlantedBug.TIMERS_FIRE_EARLY ? 50 : 0));
            }

            @Override
            public long lastApplied() {
                long index = super.lastApplied();
                return bug == PlantedBug.ENTRY_APPLIED_AGAIN ? Math.max(0, index - 1) : index;
            }

            @Override
            public long lastAppliedTerm() {
                return bug == PlantedBug.ENTRY_APPLIED_AGAIN ? 0 : super.lastAppliedTerm();
            }
        }));
    }
}
