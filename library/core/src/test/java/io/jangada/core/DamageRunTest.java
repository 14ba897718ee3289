package io.jangada.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.DiskDamage.Copies;
import io.jangada.core.harness.PlantedFault;
import io.jangada.seeds.Seeds;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Groups whose disks lose acknowledged entries. No committed entry is lost while a good copy exists, and every group
 * that can repair its logs serves again.
 */
class DamageRunTest {
    private static final int SEEDS = Seeds.count(Boolean.getBoolean("jangada.long") ? 400 : 150);
    private static final int STEPS = 3_000;

    private static DamageRun run(long seed, PlantedFault planted, Copies copies) {
        DamageRun run = new DamageRun(seed, planted, copies);
        run.run(STEPS);
        return run;
    }

    @Test
    void committedEntriesStayAndEveryGroupServesAgain() {
        long committed = 0;
        long damagedLogs = 0;
        long tornWrites = 0;

        long repairs = 0;
        long lostAcknowledgements = 0;
        long lostSnapshots = 0;
        long unrepairable = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            try {
                DamageRun run = run(seed, PlantedFault.NONE, Copies.WITH_NEIGHBOURS);
                unrepairable += run.repair() ? 0 : 1;
                committed += run.group.committed().size();
                damagedLogs += run.damage.damagedLogs;
                tornWrites += run.tornWrites;

                repairs += run.repairs;
                lostAcknowledgements += run.lostAcknowledgements;
                lostSnapshots += run.damage.lostSnapshots;
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
        System.out.println("committed " + committed + ", damaged logs " + damagedLogs + ", torn writes " + tornWrites
                + ", repairs " + repairs + ", lost acknowledgements "
                + lostAcknowledgements + ", lost snapshots " + lostSnapshots);
        if (Seeds.isSample()) {
            return;
        }
        assertThat(unrepairable).isLessThan(SEEDS / 20);
        // Runs in which little happens would prove little.
        assertThat(committed).isGreaterThan(10L * SEEDS);
        assertThat(damagedLogs).isGreaterThan(2L * SEEDS);
        assertThat(tornWrites).isGreaterThan(SEEDS);

        assertThat(repairs).isGreaterThan(5L * SEEDS);
        assertThat(lostAcknowledgements).isGreaterThan(SEEDS / 4);
        assertThat(lostSnapshots).isGreaterThan(SEEDS / 40);
    }

    /** A good copy of each entry stays on a member, but the group may be unable to prove that it is the right one. */
    @Test
    void committedEntriesStayWhileOneCopyIsLeft() {
        assertThat(damagedWritesOf(Copies.SOMEWHERE, 3L * SEEDS)).isGreaterThan(3L * SEEDS);
    }

    /** If all copies of an entry are lost, the group waits. */
    @Test
    void noCommittedEntryChangesIfAllCopiesAreLost() {
        damagedWritesOf(Copies.NONE, SEEDS);
    }

    /** Checks only safety. Returns how many latest writes were damaged. */
    private static long damagedWritesOf(Copies copies, long seeds) {
        long committed = 0;
        long damagedLogs = 0;
        long damagedWrites = 0;
        for (long seed = 1; seed <= seeds; seed++) {
            try {
                DamageRun run = run(seed, PlantedFault.NONE, copies);
                committed += run.group.committed().size();
                damagedLogs += run.damage.damagedLogs;
                damagedWrites += run.damage.damagedWrites;
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
        System.out.println(copies + ": committed " + committed + ", damaged logs " + damagedLogs
                + ", damaged latest writes " + damagedWrites);
        assertThat(committed).isGreaterThan(3 * seeds);
        assertThat(damagedLogs).isGreaterThan(2 * seeds);
        return damagedWrites;
    }

    /** Without one of the rules, a leader lacks a committed entry or a committed entry changes. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void everyRuleIsNeeded(PlantedFault planted) {
        for (long seed = 1; seed <= 1_600; seed++) {
            try {
                run(seed, planted, Copies.WITH_NEIGHBOURS).repair();
            } catch (AssertionError e) {
                if (String.valueOf(e.getMessage()).contains("committed")) {
                    return;
                }
            } catch (IllegalStateException e) {
                // An invariant of a core, which noticed the consequences.
                return;
            }
        }
        throw new AssertionError("no run fails with the planted fault " + planted);
    }
}
