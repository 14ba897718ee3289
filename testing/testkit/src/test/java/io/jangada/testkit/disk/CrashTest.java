package io.jangada.testkit.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.core.model.Entry;
import io.jangada.core.model.Promised;
import io.jangada.core.step.WriteBatch;
import io.jangada.seeds.Seeds;
import io.jangada.storage.SegmentedLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The power fails at every disk operation and at every written byte. No acknowledged data may be lost. */
class CrashTest {
    private static final Script SCRIPT = Script.random(11, 60, 1_500);

    @Test
    void everyOperationWithAnySubsetOfTheUnsynchronisedSectors() throws IOException {
        int crashes = 0;
        for (long operation = 1; ; operation++) {
            ScriptRun run = new ScriptRun(new SimDisk("sim"));
            boolean cut = run.playUntil(SCRIPT, operation);
            Random random = new Random(operation);
            for (int variant = 0; variant < 12; variant++) {
                SimDisk disk = run.disk.copy();
                disk.crash(survival(variant, random));
                String when = "crash at operation " + operation + ", variant " + variant;
                LogImage image = ScriptRun.reopen(run, disk, when);
                requireUsable(disk, image, when);
                crashes++;
            }
            if (!cut) {
                break;
            }
        }
        System.out.println("CrashTest: " + crashes + " crashes at every operation, all recovered");
        assertThat(crashes).isGreaterThan(2_000);
    }

    /** The log is compacted and reset in many ways. Recovery must handle every file that a crash leaves or restores. */
    @Test
    void everyOperationOfManyScriptsWithBases() throws IOException {
        crashInScriptsWithBases(100, 108);
    }

    @Test
    @Tag("long")
    void everyOperationOfMoreScriptsWithBases() throws IOException {
        crashInScriptsWithBases(108, 130);
    }

    private static void crashInScriptsWithBases(int from, int to) throws IOException {
        int crashes = 0;
        for (int seed = from; seed < from + Seeds.count(to - from); seed++) {
            Script script = Script.random(seed, 30, 2_500);
            boolean cut = true;
            for (long operation = 12; cut; operation++) {
                ScriptRun run = new ScriptRun(new SimDisk("sim"));
                cut = run.playUntil(script, operation);
                Random random = new Random(seed * 1_000L + operation);
                for (int variant = 0; variant < 4; variant++) {
                    SimDisk disk = run.disk.copy();
                    disk.crash(survival(variant, random));
                    String when = "script " + seed + ", crash at operation " + operation + ", variant " + variant;
                    requireUsable(disk, ScriptRun.reopen(run, disk, when), when);
                    crashes++;
                }
            }
        }
        System.out.println("CrashTest: " + crashes + " crashes of scripts with bases, all recovered");
    }

    @Test
    void everyByteOfEveryUnsynchronisedWrite() throws IOException {
        tearAtEveryByte(Script.random(11, 60, 300));
    }

    @Test
    @Tag("long")
    void everyByteOfEveryLargeUnsynchronisedWrite() throws IOException {
        tearAtEveryByte(SCRIPT);
    }

    private static void tearAtEveryByte(Script script) throws IOException {
        int crashes = 0;
        boolean cut = true;
        for (long operation = 1; cut; operation++) {
            ScriptRun run = new ScriptRun(new SimDisk("sim"));
            cut = run.playUntil(script, operation);
            for (String file : run.disk.unsyncedFiles()) {
                if (!file.endsWith(".log")) {
                    continue;
                }
                for (long end : differentEnds(run.disk, file)) {
                    SimDisk disk = run.disk.copy();
                    disk.crash(Survival.upTo(end));
                    ScriptRun.reopen(run, disk, "operation " + operation + ", torn at offset " + end + " of " + file);
                    crashes++;
                }
            }
        }
        System.out.println("CrashTest: " + crashes + " writes torn at every byte, all recovered");
        assertThat(crashes).isGreaterThan(10_000);
    }

    /**
     * Returns the offsets at which a torn write of this file leaves different bytes on the disk. Most of a new segment
     * is zeros on top of zeros.
     */
    private static List<Long> differentEnds(SimDisk disk, String file) throws IOException {
        SimDisk crashed = disk.copy();
        crashed.crash(Survival.upTo(0));
        byte[] before = crashed.contents(file);
        byte[] after = disk.contents(file);
        long from = disk.unsyncedFrom(file);
        List<Long> ends = new ArrayList<>(List.of(from));
        for (long end = from + 1; end <= disk.unsyncedTo(file); end++) {
            int last = (int) end - 1;
            if (last >= before.length || before[last] != after[last]) {
                ends.add(end);
            }
        }
        return ends;
    }

    @Test
    void theLastFileTornAtEveryByteWhileTheFolderIsMade() throws IOException {
        int crashes = 0;
        for (long operation = 1; operation <= 12; operation++) {
            ScriptRun run = new ScriptRun(new SimDisk("sim"));
            run.playUntil(new Script(List.of()), operation);
            for (int end = 0; end <= 4 << 10; end += end < 200 ? 1 : 128) {
                SimDisk disk = run.disk.copy();
                disk.crash(Survival.upTo(end));
                ScriptRun.reopen(run, disk, "folder made up to operation " + operation + ", torn at " + end);
                crashes++;
            }
        }
        System.out.println("CrashTest: " + crashes + " crashes while the folder is made, all recovered");
    }

    /** The power fails, and then again at every operation of the recovery, each time with other surviving sectors. */
    @Test
    void everyOperationOfTheRecovery() throws IOException {
        int crashes = 0;
        boolean cut = true;
        for (long operation = 1; cut; operation += 3) {
            ScriptRun run = new ScriptRun(new SimDisk("sim"));
            cut = run.playUntil(SCRIPT, operation);
            Random random = new Random(operation);
            for (int variant = 0; variant < 4; variant++) {
                SimDisk first = run.disk.copy();
                first.crash(survival(variant + 1, random));
                crashes += crashDuringRecovery(run, first, random, "crash at operation " + operation);
            }
        }
        System.out.println("CrashTest: " + crashes + " crashes during recovery, all recovered");
        assertThat(crashes).isGreaterThan(2_000);
    }

    private static int crashDuringRecovery(ScriptRun run, SimDisk first, Random random, String when)
            throws IOException {
        int crashes = 0;
        for (long operation = 1; ; operation++) {
            SimDisk second = first.copy();
            second.setFaults(ScriptRun.powerCutAt(operation));
            boolean cut = false;
            try (SegmentedLog log = ScriptRun.open(second)) {
                assertThat(log.recovered()).isNotNull();
            } catch (IOException | ScriptRun.PowerCut e) {
                ScriptRun.rethrowUnlessPowerCut(e);
                cut = true;
            }
            for (int variant = 0; variant < 3; variant++) {
                SimDisk third = second.copy();
                third.crash(survival(variant == 0 ? 0 : 5, random));
                ScriptRun.reopen(run, third, when + " and at operation " + operation + " of the recovery");
                crashes++;
            }
            if (!cut) {
                return crashes;
            }
        }
    }

    /** A recovered state must be durable before it is returned, so that later recoveries find it too. */
    @Test
    void whatWasRecoveredSurvivesThePowerFailureThatFollows() throws IOException {
        boolean cut = true;
        for (long operation = 1; cut; operation++) {
            ScriptRun run = new ScriptRun(new SimDisk("sim"));
            cut = run.playUntil(SCRIPT, operation);
            run.disk.setFaults(Faults.NONE);
            run.disk.kill();
            LogImage shown = ScriptRun.reopen(run, run.disk, "process killed at operation " + operation);
            run.disk.crash(Survival.NOTHING);
            try (SegmentedLog log = ScriptRun.open(run.disk)) {
                assertThat(LogImage.of(log))
                        .as("killed at operation " + operation + ", then power failure")
                        .isEqualTo(shown);
            }
        }
    }

    /**
     * The second record of a torn write is intact. After the first one is written again, the second must not follow it.
     */
    @Test
    void whatWasCutNeverComesBack() throws IOException {
        SimDisk disk = new SimDisk("sim");
        SegmentedLog torn = ScriptRun.open(disk);
        disk.setFaults((operation, number, file) -> {
            if (operation == DiskOperation.FORCE) {
                throw new ScriptRun.PowerCut();
            }
        });
        for (int i = 1; i <= 2; i++) {
            torn.write(new WriteBatch(i, null, WriteBatch.KEEP_ALL, List.of(Entry.command(i, 1, new byte[1_000]))));
        }
        assertThatThrownBy(torn::sync).isInstanceOf(ScriptRun.PowerCut.class);
        disk.setFaults(Faults.NONE);
        disk.crash(Survival.from(8_192 + 1_024));
        Entry replacement = Entry.command(1, 2, new byte[1_000]);
        try (SegmentedLog log = ScriptRun.open(disk)) {
            assertThat(log.recovered().lastIndex()).isZero();
            assertThat(LogImage.salvaged(log)).hasSize(1);
            log.write(new WriteBatch(
                    1,
                    null,
                    null,
                    WriteBatch.KEEP_ALL,
                    List.of(replacement),
                    Promised.NOTHING,
                    WriteBatch.SalvageFate.DROP));
            log.sync();
        }
        try (SegmentedLog log = ScriptRun.open(disk)) {
            assertThat(LogImage.of(log).entries()).containsExactly(replacement);
        }
    }

    private static Survival survival(int variant, Random random) {
        return switch (variant) {
            case 0 -> Survival.NOTHING;
            case 1 -> Survival.EVERYTHING;
            default -> Survival.random(random);
        };
    }

    /**
     * Requires that the recovered log accepts entries beyond the end of its segment, and has them after another power
     * failure.
     */
    private static void requireUsable(SimDisk disk, LogImage image, String when) throws IOException {
        long term = Math.max(1, Math.max(image.lastTerm(), image.hardState().term()));
        List<Entry> expected = new ArrayList<>(image.entries());
        try (SegmentedLog log = ScriptRun.open(disk)) {
            log.write(new WriteBatch(
                    1, null, null, WriteBatch.KEEP_ALL, List.of(), Promised.NOTHING, WriteBatch.SalvageFate.DROP));
            for (int i = 0; i < 3; i++) {
                Entry entry = Entry.command(image.lastIndex() + 1 + i, term, new byte[1_000 + i]);
                expected.add(entry);
                log.write(new WriteBatch(i + 2, null, WriteBatch.KEEP_ALL, List.of(entry)));
                log.sync();
            }
        }
        disk.crash(Survival.NOTHING);
        try (SegmentedLog log = ScriptRun.open(disk)) {
            assertThat(LogImage.of(log)).as(when + ", continued").isEqualTo(image.with(image.hardState(), expected));
        }
    }
}
