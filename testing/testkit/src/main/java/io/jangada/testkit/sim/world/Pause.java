package io.jangada.testkit.sim.world;

import io.jangada.api.GroupId;
import io.jangada.api.spi.Clock;
import io.jangada.testkit.sim.SimProcess;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Pauses a process between two turns, or within a turn when a part calls the clock or the network. The call returns
 * when the pause ends; until then, the rest of the simulation continues.
 */
public final class Pause {
    /** A part of the node of one group. */
    public record Task(GroupId group, SimProcess.Part part) {}

    private final SimWorld world;
    /** The part that is running a turn. */
    private @Nullable Task inTurn;

    private @Nullable Task plannedPart;
    private int callsLeft;
    private boolean pauseProcess;
    private boolean processPaused;
    private boolean threadPaused;
    private boolean journalHeld;
    private long delayedUntilNanos;

    public Pause(SimWorld world) {
        this.world = world;
    }

    /** Pauses the process between two turns. */
    public void begin() {
        processPaused = true;
    }

    /**
     * Pauses the process, or only the thread of this part, after a number of calls to the clock or the network.
     *
     * @param calls the number of calls, at least 1; the first call of each turn reads the clock
     */
    public void beginInTurn(Task part, int calls, boolean whole) {
        plannedPart = part;
        callsLeft = calls;
        pauseProcess = whole;
    }

    /** Ends the pause, or cancels a planned one. */
    public void end() {
        delay(0);
        plannedPart = null;
        processPaused = false;
        threadPaused = false;
    }

    /** Stops or continues the turns of the journal, as if its disk were slow. */
    public void holdJournal(boolean held) {
        delay(0);
        journalHeld = held;
    }

    /** Records that a fault delays a part of the process for this time from now. */
    public void delay(long nanos) {
        delayedUntilNanos = Math.max(delayedUntilNanos, world.scheduler().now() + nanos);
    }

    /** Returns the time since which no fault has delayed the process. It is not before now while one does. */
    public long delayedUntilNanos() {
        if (processPaused || threadPaused || journalHeld) {
            delay(0);
        }
        return delayedUntilNanos;
    }

    /** Returns whether the whole process is paused. */
    public boolean isProcessPaused() {
        return processPaused;
    }

    /** Returns whether a part is running a turn. */
    public boolean isInTurn() {
        return inTurn != null;
    }

    /** Returns whether a part of this group is running a turn. */
    public boolean isInTurn(GroupId group) {
        return inTurn != null && inTurn.group().equals(group);
    }

    /** Returns whether this part may start a turn. */
    public boolean mayRun(Task task) {
        return !processPaused && !task.equals(inTurn) && !(journalHeld && task.part() == SimProcess.Part.JOURNAL);
    }

    /** Runs a turn of this part with the time of this clock, and returns its deadline. */
    public long turn(Task part, Clock clock, LongUnaryOperator turn) {
        Task outer = inTurn;
        inTurn = part;
        try {
            long nowNanos = clock.nanoTime();
            afterCall();
            return turn.applyAsLong(nowNanos);
        } finally {
            inTurn = outer;
        }
    }

    /** Called after each call to the clock or the network. */
    public void afterCall() {
        if (plannedPart == null || !plannedPart.equals(inTurn) || --callsLeft > 0) {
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
