package io.jangada.testkit.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.model.Entry;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.WriteBatch;
import io.jangada.seeds.Seeds;
import io.jangada.storage.ForcedMembership;
import io.jangada.storage.SegmentedLog;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Crashes a node, or fails a disk operation, while it takes, receives, resumes and deletes snapshots and compacts and
 * resets its log.
 */
class SnapshotCrashTest {
    private static final int STEPS = 14;
    private static final Set<String> STAGED = Set.of("snapshot.tmp", "incoming.tmp", "part.tmp", "incoming-part.tmp");

    @Test
    void everyOperationWithAnySubsetOfTheUnsynchronisedSectors() throws IOException {
        cutPower(0, 3);
    }

    @Test
    void everyOperationFromOneOnFails() throws IOException {
        failFromOneOn(0, 3);
    }

    @Test
    void everyOperationFailsOnce() throws IOException {
        failOnce(0, 3);
    }

    @Test
    @Tag("long")
    void theSameWithMoreSeeds() throws IOException {
        cutPower(3, 14);
        failFromOneOn(3, 14);
        failOnce(3, 14);
    }

    private static void cutPower(int from, int to) throws IOException {
        int crashes = 0;
        for (int seed = from; seed < from + Seeds.count(to - from); seed++) {
            boolean cut = true;
            for (long operation = 1; cut; operation++) {
                SnapshotRun run = new SnapshotRun(new SimDisk("sim"), seed);
                cut = run.playUntil(STEPS, operation);
                Random random = new Random(seed * 1_000L + operation);
                for (int variant = 0; variant < 5; variant++) {
                    SimDisk disk = run.disk.copy();
                    disk.crash(survival(variant, random));
                    String when = "seed " + seed + ", crash at operation " + operation + ", variant " + variant;
                    run.requireKept(disk, when);
                    run.requireUsable(disk, when);
                    crashes++;
                }
            }
        }
        System.out.println("SnapshotCrashTest: " + crashes + " crashes at every operation, all recovered");
        assertThat(crashes).isGreaterThan(350 * (to - from));
    }

    @Test
    void someBytesOfEveryUnsynchronisedWrite() throws IOException {
        tearWrites(101);
    }

    @Test
    @Tag("long")
    void everyFewBytesOfEveryUnsynchronisedWrite() throws IOException {
        tearWrites(13);
    }

    private static void tearWrites(int distance) throws IOException {
        int crashes = 0;
        boolean cut = true;
        for (long operation = 1; cut; operation++) {
            SnapshotRun run = new SnapshotRun(new SimDisk("sim"), 4);
            cut = run.playUntil(40, operation);
            for (String file : run.disk.unsyncedFiles()) {
                if (!STAGED.contains(file)) {
                    continue;
                }
                for (long end = run.disk.unsyncedFrom(file); end <= run.disk.unsyncedTo(file); end += distance) {
                    SimDisk disk = run.disk.copy();
                    disk.crash(Survival.upTo(end));
                    String when = "operation " + operation + ", torn at offset " + end + " of " + file;
                    run.requireKept(disk, when);
                    run.requireUsable(disk, when);
                    crashes++;
                }
            }
        }
        System.out.println("SnapshotCrashTest: " + crashes + " torn snapshots, all recovered");
        assertThat(crashes).isGreaterThan(100_000 / distance);
    }

    /**
     * All operations fail from one on, so that nothing can be cleaned up. The next process must not trust readable but
     * unsynced data.
     */
    private static void failFromOneOn(int from, int to) throws IOException {
        for (int seed = from; seed < from + Seeds.count(to - from); seed++) {
            for (long operation = 1; ; operation++) {
                SnapshotRun run = new SnapshotRun(new SimDisk("sim"), seed);
                long failing = operation;
                run.disk.setFaults(Faults.at(number -> number >= failing));
                try {
                    run.play(STEPS);
                } catch (IOException e) {
                    assertThat(e).hasStackTraceContaining("simulated failure of operation");
                }
                if (run.disk.operations() < operation) {
                    break;
                }
                run.disk.setFaults(Faults.NONE);
                run.disk.kill();
                String when = "seed " + seed + ", the disk failed from operation " + operation + " on";
                run.requireKept(run.disk, when);
                run.requireUsable(run.disk, when);
            }
        }
    }

    /**
     * After a failed operation, all data that the next process finds must be on the disk, not only in the page cache.
     */
    private static void failOnce(int from, int to) throws IOException {
        int failures = 0;
        for (int seed = from; seed < from + Seeds.count(to - from); seed++) {
            for (long operation = 1; ; operation++) {
                SnapshotRun run = new SnapshotRun(new SimDisk("sim"), seed);
                long failing = operation;
                run.disk.setFaults(Faults.at(number -> number == failing));
                try {
                    run.play(STEPS);
                } catch (IOException e) {
                    assertThat(e).hasStackTraceContaining("simulated failure of operation " + operation);
                }
                if (run.disk.operations() < operation) {
                    break;
                }
                run.disk.setFaults(Faults.NONE);
                run.disk.kill();
                String when = "seed " + seed + ", operation " + operation + " failed";
                long shown = run.requireKept(run.disk, when);
                run.disk.crash(Survival.NOTHING);
                assertThat(run.requireKept(run.disk, when + ", then power failure"))
                        .isEqualTo(shown);
                run.requireUsable(run.disk, when);
                failures++;
            }
        }
        System.out.println("SnapshotCrashTest: " + failures + " operations failed once; no durable data was lost");
        assertThat(failures).isGreaterThan(70 * (to - from));
    }

    @Test
    void aForcedMembershipIsWrittenCompletelyOrNotAtAll() throws IOException {
        Membership alone = Membership.ofVoters(ScriptRun.OWNER.node());
        SimDisk stopped = new SimDisk("sim");
        try (SegmentedLog log = ScriptRun.open(stopped)) {
            log.write(new WriteBatch(1, null, WriteBatch.KEEP_ALL, List.of(Entry.noOp(1, 3), Entry.noOp(2, 3))));
            log.sync();
        }
        long before = stopped.operations();
        ForcedMembership.Survivor found = ForcedMembership.describe(stopped);
        assertThat(stopped.operations()).as("a look changes nothing").isEqualTo(before);
        boolean cut = true;
        int done = 0;
        for (long operation = 1; cut; operation++) {
            SimDisk disk = stopped.copy();
            disk.setFaults(ScriptRun.powerCutAt(operation));
            cut = false;
            try {
                ForcedMembership.append(disk, ScriptRun.OPTIONS, alone, 4);
            } catch (IOException | ScriptRun.PowerCut e) {
                ScriptRun.rethrowUnlessPowerCut(e);
                cut = true;
            }
            disk.setFaults(Faults.NONE);
            disk.crash(Survival.random(new Random(operation)));
            ForcedMembership.Survivor after = ForcedMembership.describe(disk);
            if (cut && after.lastIndex() == 2) {
                assertThat(after).isEqualTo(found);
            } else {
                assertThat(after.lastIndex()).isEqualTo(3);
                assertThat(after.membership()).isEqualTo(new MembershipAt(3, alone));
                assertThat(after.hardState().term()).isEqualTo(4);
                assertThat(after.hardState().votedFor()).isEqualTo(NodeId.NONE);
                done++;
            }
        }
        assertThat(done).isPositive();
    }

    private static Survival survival(int variant, Random random) {
        return switch (variant) {
            case 0 -> Survival.NOTHING;
            case 1 -> Survival.EVERYTHING;
            default -> Survival.random(random);
        };
    }
}
