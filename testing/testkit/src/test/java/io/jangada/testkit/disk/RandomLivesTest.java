package io.jangada.testkit.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.seeds.Seeds;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs thousands of random sequences of disk operations, each with a failure. No acknowledged data may be lost. */
class RandomLivesTest {
    /** The failure of a run. */
    private enum Failure {
        /** The power fails. */
        POWER_FAILURE,
        /** The process is killed, and the power fails a little later. */
        KILL_AND_POWER_FAILURE,
        /** One operation fails; later ones succeed. */
        ONE_FAILURE,
        /** A force fails, and its unsynced bytes are lost at once. */
        DROPPED_PAGES,
        /** All later operations fail. */
        DEAD_DISK,
        /** The disk is full until the next process starts. */
        FULL_DISK,
        /** Closing a file fails. */
        FAILING_CLOSE
    }

    @Test
    void firstRuns() throws IOException {
        run(1, Seeds.count(300));
    }

    @Test
    @Tag("long")
    void thousandsOfRuns() throws IOException {
        run(301, Seeds.count(4_700));
    }

    private static void run(long first, int count) throws IOException {
        Map<Failure, Integer> interrupted = new EnumMap<>(Failure.class);
        long actions = 0;
        for (long seed = first; seed < first + count; seed++) {
            Random random = new Random(seed);
            Failure failure = Failure.values()[random.nextInt(Failure.values().length)];
            LifeScript script = LifeScript.random(seed, 20 + random.nextInt(160), 100 + random.nextInt(1_500));
            actions += script.actions().size();
            if (run(script, failure, random, "seed " + seed + ", " + failure)) {
                interrupted.merge(failure, 1, Integer::sum);
            }
        }
        System.out.println("RandomLivesTest: " + count + " runs with " + actions
                + " actions, of which were interrupted: " + interrupted + "; nothing acknowledged was lost");
        for (Failure failure : Failure.values()) {
            assertThat(interrupted.getOrDefault(failure, 0)).as(failure.name()).isGreaterThan(count / 30);
        }
    }

    /** Runs a sequence with this failure. Returns whether the failure has interrupted it. */
    private static boolean run(LifeScript script, Failure failure, Random random, String when) throws IOException {
        LifeRun run = new LifeRun(new SimDisk("sim"), script);
        run.disk.setFailedForce(
                failure == Failure.DROPPED_PAGES || random.nextBoolean()
                        ? FailedForce.DROPS_PAGES
                        : FailedForce.KEEPS_PAGES);
        run.disk.setFaults(
                faults(failure, 1 + random.nextInt(4 * script.actions().size())));
        boolean interrupted = false;
        try {
            run.play();
        } catch (IOException | ScriptRun.PowerCut e) {
            interrupted = true;
            if (e instanceof IOException environment && !isPowerCut(failure)) {
                run.disk.setFaults(Faults.NONE);
                run.requireNothingMoreIsAcknowledged(environment);
            }
        }
        run.disk.setFaults(Faults.NONE);
        LifeRun.Promise promise = run.promise();
        if (failure == Failure.POWER_FAILURE || random.nextInt(4) == 0) {
            run.disk.crash(Survival.random(random));
        } else {
            run.disk.kill();
        }
        LogImage shown = run.requireKept(run.disk, promise, when);
        run.disk.crash(random.nextBoolean() ? Survival.NOTHING : Survival.random(random));
        assertThat(run.requireKept(run.disk, promise, when + ", then power failure"))
                .as(when)
                .isEqualTo(shown);
        LifeRun.requireUsable(run.disk, shown, when);
        return interrupted;
    }

    private static boolean isPowerCut(Failure failure) {
        return failure == Failure.POWER_FAILURE || failure == Failure.KILL_AND_POWER_FAILURE;
    }

    private static Faults faults(Failure failure, long at) {
        return switch (failure) {
            case POWER_FAILURE, KILL_AND_POWER_FAILURE -> ScriptRun.powerCutAt(at);
            case ONE_FAILURE -> Faults.at(number -> number == at);
            case DROPPED_PAGES -> failingForce(at);
            case DEAD_DISK -> Faults.at(number -> number >= at);
            case FULL_DISK -> Faults.fullFrom(at);
            case FAILING_CLOSE -> Faults.closingFrom(1 + at / 8);
        };
    }

    /** Returns faults in which only the first force from this operation on fails. */
    private static Faults failingForce(long from) {
        boolean[] failed = new boolean[1];
        return (operation, number, file) -> {
            if (operation == DiskOperation.FORCE && number >= from && !failed[0]) {
                failed[0] = true;
                throw new IOException("simulated failure of operation " + number + ", the force of " + file);
            }
        };
    }
}
