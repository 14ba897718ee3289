package io.jangada.testkit.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.GroupId;
import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.LogState;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.WriteBatch;
import io.jangada.seeds.Seeds;
import io.jangada.storage.CorruptLogException;
import io.jangada.storage.SharedLogView;
import io.jangada.storage.device.MemoryDisk;
import io.jangada.storage.disk.Disk;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares a shared log with a model after power failures and after damage. */
class SharedLogCrashTest {
    private static final int SEEDS = Integer.getInteger("jangada.seeds", Seeds.count(12));
    /** More groups than each table contains. */
    private static final int MANY = 100;

    @Test
    void aPowerFailureInAnyOperationLosesNothingThatWasSynced() throws IOException {
        for (long last = 0; ; last++) {
            SharedLogRun run = new SharedLogRun(1);
            run.disk.setFaults(Faults.powerFailureAfter(last));
            try {
                run.open().create(4).write(70);
                assertThat(run.log().usage().movedRecords()).isPositive();
                assertThat(run.log().usage().removedSegments()).isPositive();
                return;
            } catch (IOException e) {
                requirePowerFailure(e);
            }
            run.random.setSeed(last);
            recover(run);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {5, MANY})
    void groupsSurviveRepeatedPowerFailuresAlsoDuringRecovery(int groups) throws IOException {
        for (int seed = 0; seed < SEEDS; seed++) {
            SharedLogRun run = new SharedLogRun(seed).open().create(groups);
            for (int life = 0; life < 6; life++) {
                run.disk.setFaults(Faults.powerFailureAfter(run.disk.operations() + run.random.nextInt(150)));
                assertThatThrownBy(() -> run.write(100)).satisfies(SharedLogCrashTest::requirePowerFailure);
                run.crash();
                run.disk.setFaults(Faults.powerFailureAfter(run.disk.operations() + run.random.nextInt(16)));
                try {
                    run.open();
                } catch (IOException e) {
                    requirePowerFailure(e);
                }
                recover(run);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {5, MANY})
    void aPowerFailureWhileAnIdleLogReclaimsLosesNothing(int groups) throws IOException {
        for (int seed = 0; seed < SEEDS; seed++) {
            SharedLogRun run = new SharedLogRun(seed).open().create(groups);
            for (int life = 0; life < 3; life++) {
                run.write(20);
                run.disk.setFaults(Faults.powerFailureAfter(run.disk.operations() + run.random.nextInt(16)));
                assertThat(run.reclaim(Duration.ofMinutes(1))).isTrue();
                recover(run);
            }
        }
    }

    private static void requirePowerFailure(Throwable failure) {
        assertThat(failure).hasStackTraceContaining("the power fails");
    }

    private static void recover(SharedLogRun run) throws IOException {
        run.crash();
        run.open();
        for (ModelledGroup group : run.groups) {
            group.requireAfterCrash(run.view(group));
        }
        run.crash();
        run.open();
        for (ModelledGroup group : run.groups) {
            group.requireIntact(run.view(group));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {5, MANY})
    void eachGroupKnowsWhatAnyDamagedBlockHasRemoved(int groups) throws IOException {
        SharedLogRun original = new SharedLogRun(groups).open().create(groups);
        original.write(60);
        original.checkpoint();
        original.crash();
        int hit = 0;
        for (String segment : original.segments()) {
            for (int at = 0; at < original.disk.contents(segment).length; at += Disk.BLOCK_BYTES) {
                SharedLogRun run = original.onCopy();
                run.damage(segment, at, Disk.BLOCK_BYTES);
                hit += requireKnownDamage(run.open());
            }
        }
        assertThat(hit).isGreaterThan(groups);
    }

    private static int requireKnownDamage(SharedLogRun run) throws IOException {
        int hit = 0;
        for (ModelledGroup group : run.groups) {
            hit += group.requireAfterDamage(run.view(group)) ? 1 : 0;
        }
        return hit;
    }

    @ParameterizedTest
    @ValueSource(ints = {5, MANY})
    void largeDamageIsKeptAcrossMovesAndRestartsUntilItIsRepaired(int groups) throws IOException {
        for (int seed = 0; seed < SEEDS; seed++) {
            SharedLogRun run = new SharedLogRun(seed).open().create(groups);
            for (int round = 0; round < 2; round++) {
                run.write(80);
                run.log().close();
                damageOldSegment(run);
                requireKnownDamage(run.open());
                List<LogState> before = states(run);
                fillWithOtherGroup(run);
                run.crash();
                requireKnownDamage(run.open());
                assertThat(states(run)).isEqualTo(before);
                for (ModelledGroup group : run.groups) {
                    group.repair(run.view(group));
                }
                recover(run);
            }
        }
    }

    private static List<LogState> states(SharedLogRun run) {
        return run.groups.stream().map(group -> run.view(group).recovered()).toList();
    }

    private static void damageOldSegment(SharedLogRun run) throws IOException {
        List<String> segments = run.segments();
        String segment = segments.get(run.random.nextInt(segments.size() - 1));
        if (run.random.nextInt(4) == 0) {
            run.disk.remove(segment);
            return;
        }
        for (int places = 1 + run.random.nextInt(4); places > 0; places--) {
            run.damage(segment, run.random.nextInt(SharedLogRun.SEGMENT_BYTES), 1 << run.random.nextInt(16));
        }
    }

    /** Writes until all present segments are removed. */
    private static void fillWithOtherGroup(SharedLogRun run) throws IOException {
        List<String> old = run.segments();
        GroupId other = new GroupId(9_999);
        try (SharedLogView view = run.log().open(other, new MemoryDisk())) {
            for (int index = 1; !Collections.disjoint(old, run.segments()); index++) {
                assertThat(index)
                        .as("writes until the old segments are removed")
                        .isLessThan(2_000);
                view.write(new WriteBatch(1, null, new LogBase(index, 1, true), WriteBatch.KEEP_ALL, List.of()));
                view.sync();
            }
        }
        run.log().remove(other);
    }

    @Test
    void theLogIsRefusedIfNoTableShowsWhoseDurableRecordsAreLost() throws IOException {
        SharedLogRun run = new SharedLogRun(1).open().create(1);
        ModelledGroup group = run.groups.get(0);
        for (int index = 1; index <= 2; index++) {
            List<Entry> entries = List.of(Entry.command(index, 1, new byte[8]));
            group.write(
                    run.view(group), new WriteBatch(1, new HardState(1, NodeId.NONE), WriteBatch.KEEP_ALL, entries));
            run.view(group).sync();
        }
        run.crash();
        // The blocks 4, 5 and 6 have: a table and entry 1; a table and entry 2; a table.
        String segment = run.segments().get(0);
        run.damage(segment, 4 * Disk.BLOCK_BYTES, Disk.BLOCK_BYTES + 8);
        run.damage(segment, 6 * Disk.BLOCK_BYTES, 8);
        assertThatThrownBy(run::open).isInstanceOf(CorruptLogException.class).hasMessageContaining("no table shows");
    }
}
