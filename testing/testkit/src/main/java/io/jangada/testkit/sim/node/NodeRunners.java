package io.jangada.testkit.sim.node;

import io.jangada.api.GroupId;
import io.jangada.testkit.sim.Fault;
import io.jangada.testkit.sim.FaultPlan;
import io.jangada.testkit.sim.SimProcess;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.sim.world.DriftingClock;
import io.jangada.testkit.sim.world.Pause;
import io.jangada.testkit.sim.world.SimWorld;
import java.util.EnumMap;
import java.util.Map;

/** Runs the parts of a process, each when it has work or when its deadline has come. */
final class NodeRunners {

    /** The node on which the process runs. */
    interface Host {
        /** Returns whether this process has ended. */
        boolean isOver();

        /** Called after each turn of the loop. */
        void loopTurned();
    }

    private final Map<SimProcess.Part, Runner> runners = new EnumMap<>(SimProcess.Part.class);
    private final SimWorld world;
    private final SimProcess running;
    private final DriftingClock clock;
    private final Pause pause;
    private final SimRandom chance;
    private final Host host;
    private boolean calm;
    private long loopTurns;

    NodeRunners(SimWorld world, SimProcess running, DriftingClock clock, Pause pause, SimRandom chance, Host host) {
        this.world = world;
        this.running = running;
        this.clock = clock;
        this.pause = pause;
        this.chance = chance;
        this.host = host;
        for (SimProcess.Part part : SimProcess.Part.values()) {
            Runner runner = new Runner(part);
            runners.put(part, runner);
            running.onWork(part, runner::wake);
        }
    }

    void wakeAll() {
        runners.values().forEach(Runner::wake);
    }

    /** Returns the object that controls pauses of this process. */
    Pause pause() {
        return pause;
    }

    /** Ends all unusually long delays. */
    void calm() {
        calm = true;
    }

    /** Runs a part at once, whatever is scheduled. */
    void runNow(SimProcess.Part part) {
        running.run(part, clock.nanoTime());
    }

    private final class Runner {
        private final SimProcess.Part part;
        private final Pause.Task task;
        private long plannedNanos = Long.MAX_VALUE;
        private long ticket;
        /** True if a turn is planned for new work, not only for a deadline. */
        private boolean woken;
        /** True if the part has received work during a pause within its turn. */
        private boolean wokenInPause;

        Runner(SimProcess.Part part) {
            this.part = part;
            this.task = new Pause.Task(GroupId.FIRST, part);
        }

        void wake() {
            if (!woken || part == SimProcess.Part.LOOP) {
                woken = true;
                plan(world.scheduler().now() + duration());
            }
        }

        /**
         * Returns the delay until the effects of the turn are visible. For the journal, this is the duration of a sync.
         */
        private long duration() {
            FaultPlan.DiskWeather weather = world.plan().disk();
            return switch (part) {
                case LOOP -> 2_000 + chance.exponential(10_000);
                case JOURNAL -> {
                    long stall = stall(Fault.SLOW_DISK, weather.stallProbability(), weather.stallNanos());
                    yield stall + weather.minSyncNanos() + chance.exponential(weather.meanExtraNanos());
                }
                case APPLY ->
                    5_000
                            + stall(Fault.SLOW_APPLY, weather.applyStallProbability(), weather.stallNanos())
                            + chance.exponential(50_000);
                case BACKGROUND -> 20_000 + chance.exponential(500_000);
                case SNAPSHOT -> weather.minSyncNanos() + chance.exponential(4 * weather.meanExtraNanos());
            };
        }

        private long stall(Fault fault, double probability, long mean) {
            if (!world.plan().has(fault) || calm || !chance.chance(probability)) {
                return 0;
            }
            world.stats().fault(fault);
            long nanos = chance.exponential(mean);
            pause.delay(nanos);
            if (fault == Fault.SLOW_APPLY) {
                pause.pausedFor(nanos);
            }
            return nanos;
        }

        private void plan(long atNanos) {
            if (atNanos >= plannedNanos) {
                return;
            }
            plannedNanos = atNanos;
            long mine = ++ticket;
            pause.schedule(task, atNanos, chance, () -> {
                if (mine == ticket && !host.isOver()) {
                    plannedNanos = Long.MAX_VALUE;
                    woken = false;
                    wokenInPause |= !pause.mayRun(task);
                    if (pause.mayRun(task)) {
                        run();
                    }
                }
            });
        }

        private void run() {
            wokenInPause = false;
            if (pause.isInTurn()) {
                // The loop is paused within its turn, but this part may already use its effects. So report them first.
                host.loopTurned();
            }
            long loopTurnsBefore = loopTurns;
            long deadline = pause.turn(task, clock, nowNanos -> running.run(part, nowNanos));
            if (part == SimProcess.Part.LOOP) {
                loopTurns++;
            }
            // A node that has failed within the turn of another part can stop only after it.
            if (loopTurns != loopTurnsBefore) {
                host.loopTurned();
            }
            if (wokenInPause) {
                wake();
            }
            if (deadline != Long.MAX_VALUE) {
                plan(Math.max(world.scheduler().now() + 1_000, clock.whenIs(deadline)));
            }
        }
    }
}
