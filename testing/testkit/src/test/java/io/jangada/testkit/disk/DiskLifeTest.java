package io.jangada.testkit.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.spi.DiskFullException;
import java.io.IOException;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Executes the disk operations of a node, with a fault at every single one. No acknowledged data may be lost, and no
 * data may appear that was never written.
 */
class DiskLifeTest {
    private static final LifeScript SCRIPT = LifeScript.random(1, 80, 1_500);
    private static final LifeScript LONG_SCRIPT = LifeScript.random(1, 200, 1_500);
    private static final int SURVIVALS = 8;
    /** All operations except one: the log never truncates a file. */
    private static final Set<DiskOperation> USED = EnumSet.complementOf(EnumSet.of(DiskOperation.TRUNCATE));

    @Test
    void thePowerFailsAtEveryOperation() throws IOException {
        cutPower(SCRIPT);
    }

    @Test
    void everyOperationFailsOnce() throws IOException {
        failOnce(SCRIPT);
    }

    @Test
    void theDiskIsFullFromEveryOperationOn() throws IOException {
        fillDisk(SCRIPT);
    }

    @Test
    void everyClosingOfAFileFails() throws IOException {
        failClosing(SCRIPT);
    }

    @Test
    @Tag("long")
    void theSameWithMoreActions() throws IOException {
        cutPower(LONG_SCRIPT);
        failOnce(LONG_SCRIPT);
        fillDisk(LONG_SCRIPT);
        failClosing(LONG_SCRIPT);
    }

    private static void cutPower(LifeScript script) throws IOException {
        LifeRun run = new LifeRun(new SimDisk("sim"), script);
        int[] counts = new int[2];
        Map<DiskOperation, Integer> kinds = new EnumMap<>(DiskOperation.class);
        run.disk.setFaults((operation, number, file) -> {
            counts[0]++;
            kinds.merge(operation, 1, Integer::sum);
            counts[1] += crash(run, number, operation + " of " + file);
        });
        run.play();
        counts[1] += crash(run, counts[0] + 1, "the end");
        System.out.println("DiskLifeTest: " + script.actions().size() + " actions with " + counts[0]
                + " operations of the disk " + kinds + ", " + counts[1] + " power failures, all recovered");
        assertThat(kinds.keySet()).containsAll(USED);
        assertThat(counts[0]).isGreaterThan(2 * script.actions().size());
    }

    /**
     * Simulates a power failure before this operation on copies of the disk, with different parts of the unsynced data.
     */
    private static int crash(LifeRun run, long number, String what) throws IOException {
        LifeRun.Promise promise = run.promise();
        Random random = new Random(number);
        for (int variant = 0; variant < SURVIVALS; variant++) {
            SimDisk disk = run.disk.copy();
            disk.crash(
                    switch (variant) {
                        case 0 -> Survival.NOTHING;
                        case 1 -> Survival.EVERYTHING;
                        default -> Survival.random(random);
                    });
            String when = "crash before operation " + number + " (" + what + "), variant " + variant;
            LogImage image = run.requireKept(disk, promise, when);
            LifeRun.requireUsable(disk, image, when);
        }
        return SURVIVALS;
    }

    private static void failOnce(LifeScript script) throws IOException {
        int failures = 0;
        int unnoticed = 0;
        for (FailedForce how : FailedForce.values()) {
            for (long operation = 1; ; operation++) {
                long failing = operation;
                LifeRun run = new LifeRun(new SimDisk("sim"), script);
                run.disk.setFailedForce(how);
                unnoticed += fails(run, Faults.at(number -> number == failing)) ? 0 : 1;
                if (run.disk.operations() < operation) {
                    break;
                }
                failures++;
                requireDurable(run, "operation " + operation + " failed once, " + how);
            }
        }
        System.out.println("DiskLifeTest: " + failures + " operations failed once, " + unnoticed
                + " of them where it does not matter; nothing acknowledged was lost");
        assertThat(failures).isGreaterThan(5 * script.actions().size());
        // These are deletions of old snapshots and segments, and files that were prepared but never needed.
        assertThat(unnoticed).isLessThan(failures / 10);
    }

    private static void fillDisk(LifeScript script) throws IOException {
        int failures = 0;
        for (long operation = 1; ; operation++) {
            LifeRun run = new LifeRun(new SimDisk("sim"), script);
            boolean failed = fails(run, Faults.fullFrom(operation));
            if (run.disk.operations() < operation) {
                break;
            }
            failures += failed ? 1 : 0;
            requireDurable(run, "the disk was full from operation " + operation + " on");
        }
        System.out.println("DiskLifeTest: " + failures
                + " full disks that had space again for the next process; nothing acknowledged was lost");
        assertThat(failures).isGreaterThan(2 * script.actions().size());
    }

    private static void failClosing(LifeScript script) throws IOException {
        int failures = 0;
        for (long closing = 1; ; closing++) {
            LifeRun run = new LifeRun(new SimDisk("sim"), script);
            boolean failed = fails(run, Faults.closingFrom(closing));
            if (run.disk.closings() < closing) {
                break;
            }
            failures += failed ? 1 : 0;
            requireDurable(run, "file " + closing + " could not be closed");
        }
        System.out.println("DiskLifeTest: " + failures + " files not closed in order; nothing acknowledged was lost");
        assertThat(failures).isGreaterThan(10);
    }

    /**
     * Returns whether an operation has failed. In this case, requires that the log acknowledges nothing after the disk
     * works again, unless it has only rejected a write for lack of space.
     */
    private static boolean fails(LifeRun run, Faults faults) throws IOException {
        run.disk.setFaults(faults);
        try {
            run.play();
            return false;
        } catch (IOException failure) {
            assertThat(failure).hasStackTraceContaining("simulated failure");
            run.disk.setFaults(Faults.NONE);
            if (!(failure instanceof DiskFullException)) {
                run.requireNothingMoreIsAcknowledged(failure);
            }
            return true;
        }
    }

    /**
     * Requires that the next process finds all data, and that the same data survives a power failure: it must be on the
     * disk, not only in the page cache.
     */
    private static void requireDurable(LifeRun run, String when) throws IOException {
        LifeRun.Promise promise = run.promise();
        run.disk.setFaults(Faults.NONE);
        run.disk.kill();
        LogImage shown = run.requireKept(run.disk, promise, when);
        run.disk.crash(Survival.NOTHING);
        assertThat(run.requireKept(run.disk, promise, when + ", then power failure"))
                .as(when)
                .isEqualTo(shown);
        LifeRun.requireUsable(run.disk, shown, when);
    }
}
