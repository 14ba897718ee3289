package io.jangada.testkit.sim;

import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Pauses a process between two turns, or within a turn when a part calls the clock or the network. The call returns
 * when the pause ends; until then, the rest of the simulation continues.
 */
final class Pause {
    private final SimWorld world;
    /** The part that is running a turn. */
    private SimProcess.@Nullable Part inTurn;

    private SimProcess.@Nullable Part plannedPart;
    private int callsLeft;
    private boolean pauseProcess;
    private boolean processPaused;
    private boolean threadPaused;
    private boolean journalHeld;

    Pause(SimWorld world) {
        this.world = world;
    }

    /** Pauses the process between two turns. */
    void begin() {
        processPaused = true;
    }

    /**
     * Pauses the process, or only the thread of this part, after a number of calls to the clock or the network.
     *
     * @param calls the number of calls, at least 1; the first call of each turn reads the clock
     */
    void beginInTurn(SimProcess.Part part, int calls, boolean whole) {
        plannedPart = part;
        callsLeft = calls;
        pauseProcess = whole;
    }

    /** Ends the pause, or cancels a planned one. */
    void end() {
        plannedPart = null;
        processPaused = false;
        threadPaused = false;
    }

    /** Stops or continues the turns of the journal, as if its disk were slow. */
    void holdJournal(boolean held) {
        journalHeld = held;
    }

    /** Returns whether the whole process is paused. */
    boolean isProcessPaused() {
        return processPaused;
    }

    /** Returns whether a part is running a turn. */
    boolean isInTurn() {
        return inTurn != null;
    }

    /** Returns whether this part may start a turn. */
    boolean mayRun(SimProcess.Part part) {
        return !processPaused && inTurn != part && !(journalHeld && part == SimProcess.Part.JOURNAL);
    }

    /** Runs a turn of this part. */
    long turn(SimProcess.Part part, LongSupplier turn) {
        SimProcess.Part outer = inTurn;
        inTurn = part;
        try {
            return turn.getAsLong();
        } finally {
            inTurn = outer;
        }
    }

    /** Called after each call to the clock or the network. */
    void afterCall() {
        if (plannedPart == null || inTurn != plannedPart || --callsLeft > 0) {
            return;
        }
        plannedPart = null;
        processPaused = pauseProcess;
        threadPaused = !pauseProcess;
        while ((processPaused || threadPaused)
                && world.checks().violation() == null
                && world.scheduler().runNext()) {
            // The other nodes continue.
        }
    }
}
