package io.jangada.testkit.sim.world;

import static java.util.Objects.requireNonNull;

import io.jangada.api.GroupId;
import io.jangada.api.spi.Clock;
import io.jangada.testkit.sim.SimProcess;
import io.jangada.testkit.sim.SimRandom;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Pauses a process between two turns, or within a turn when a part calls the clock or the network. The call returns
 * when the pause ends; until then, the rest of the simulation continues.
 *
 * <p>It also runs some turns of other parts between a write of the journal and its sync, as their threads would.
 */
public final class Pause {
    /** A part of the node of one group. */
    public record Task(GroupId group, SimProcess.Part part) {}

    /** The longest time for which a turn waits for a sync. */
    private static final long OVERLAP_NANOS = 1_000_000;

    private final SimWorld world;
    /** The turns that wait for the next sync of the log. */
    private final Queue<Runnable> overlapping = new ArrayDeque<>();

    private long nextSyncNanos;
    /** The number of turns that have started and not ended. */
    private int openTurns;
    /** The part that is running a turn. */
    private @Nullable Task inTurn;

    private @Nullable Task plannedPart;
    private int callsLeft;
    private boolean pauseProcess;
    private boolean processPaused;
    private boolean threadPaused;
    private boolean journalHeld;
    private long delayedUntilNanos;
    private long endedNanos;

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
        pausedFor(0);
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

    /** Records that a thread gets no turn for this time from now. */
    public void pausedFor(long nanos) {
        endedNanos = Math.max(endedNanos, world.scheduler().now() + nanos);
    }

    /** Returns whether a thread was paused within this time before now. */
    public boolean wasPausedWithin(long nanos) {
        return processPaused || openTurns > 0 || world.scheduler().now() - endedNanos < nanos;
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
        openTurns++;
        long startNanos = world.scheduler().now();
        try {
            long nowNanos = clock.nanoTime();
            afterCall();
            return turn.applyAsLong(nowNanos);
        } finally {
            inTurn = outer;
            openTurns--;
            // A paused turn can only end after the turns of other nodes that were paused later.
            if (world.scheduler().now() != startNanos) {
                pausedFor(0);
            }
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

    /** Schedules the start of a turn. If a sync follows soon, the turn may run within that of the journal. */
    public void schedule(Task task, long atNanos, SimRandom chance, Runnable start) {
        if (task.part() == SimProcess.Part.JOURNAL) {
            boolean hasPassed = nextSyncNanos <= world.scheduler().now();
            nextSyncNanos = hasPassed ? atNanos : Math.min(nextSyncNanos, atNanos);
        } else if (atNanos < nextSyncNanos && nextSyncNanos - atNanos < OVERLAP_NANOS && chance.chance(0.25)) {
            long syncNanos = nextSyncNanos;
            world.scheduler().at(atNanos, () -> overlapping.add(start));
            // The journal may have nothing to sync.
            world.scheduler().at(syncNanos, this::runOverlapping);
            return;
        }
        world.scheduler().at(atNanos, start);
    }

    /** Called between a write of the log and its sync. No time may pass, because a shared log holds its lock. */
    public void beforeSync() {
        if (openTurns == 1 && plannedPart == null && requireNonNull(inTurn).part() == SimProcess.Part.JOURNAL) {
            runOverlapping();
        }
    }

    private void runOverlapping() {
        while (!overlapping.isEmpty()) {
            overlapping.remove().run();
        }
    }
}
