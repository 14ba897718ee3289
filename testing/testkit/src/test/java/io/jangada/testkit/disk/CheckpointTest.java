package io.jangada.testkit.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.WriteBatch;
import io.jangada.seeds.Seeds;
import io.jangada.storage.SegmentedLog;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A log with the entries 1 and 2 in one write, and 3 in the last one. Each has 3,000 bytes. */
class CheckpointTest {
    private static final String SEGMENT = "0000000000000001.log";
    private static final int IN_ENTRY_2 = (8 << 10) + 4_000;
    private static final int IN_ENTRY_3 = (8 << 10) + 8_000;

    private final SimDisk disk = new SimDisk("sim");
    private SegmentedLog log = open(disk);

    CheckpointTest() throws IOException {
        log.write(new WriteBatch(1, new HardState(2, NodeId.NONE), WriteBatch.KEEP_ALL, List.of(entry(1, 1))));
        append(log, entry(2, 1));
        log.sync();
        append(log, entry(3, 1));
        log.sync();
    }

    private static SegmentedLog open(SimDisk disk) throws IOException {
        return SegmentedLog.open(disk, ScriptRun.OWNER, ScriptRun.OPTIONS.withSegmentBytes(64 << 10));
    }

    private static Entry entry(long index, long term) {
        return Entry.command(index, term, new byte[3_000]);
    }

    private static void append(SegmentedLog log, Entry entry) throws IOException {
        log.write(new WriteBatch(entry.index(), null, WriteBatch.KEEP_ALL, List.of(entry)));
    }

    private void checkpoint(long commitIndex) throws IOException {
        assertThat(log.writeCheckpoint(commitIndex)).isTrue();
        log.sync();
    }

    private void restart() throws IOException {
        log.close();
        log = open(disk);
    }

    private void restartWithDamageAt(long offset) throws IOException {
        log.close();
        disk.decay().flipBit(SEGMENT, offset, 0);
        log = open(disk);
    }

    @Test
    void withoutOneTheLastWriteCountsAsUnfinished() throws IOException {
        restartWithDamageAt(IN_ENTRY_3);
        assertThat(log.recovered().lastIndex()).isEqualTo(2);
        assertThat(log.recovered().promised().certain().index()).isZero();
    }

    /** The node may have acknowledged entry 3, which no checkpoint proves durable. */
    @Test
    void anIntactLastWriteAfterOlderDamageIsCertainEvenIfItIsLostLater() throws IOException {
        restartWithDamageAt(IN_ENTRY_2);
        assertThat(log.recovered().promised().certain()).isEqualTo(new LogPosition(3, 1));
        restartWithDamageAt(IN_ENTRY_3);
        assertThat(log.recovered().salvage()).isEmpty();
        assertThat(log.recovered().promised().certain()).isEqualTo(new LogPosition(3, 1));
    }

    @Test
    void itProvesTheLastWriteDurable() throws IOException {
        checkpoint(0);
        restartWithDamageAt(IN_ENTRY_3);
        assertThat(log.recovered().promised().certain()).isEqualTo(new LogPosition(3, 1));
    }

    @Test
    void oneInTheSameWriteProvesNothingSoAnotherFollows() throws IOException {
        append(log, entry(4, 1));
        checkpoint(3);
        restart();
        checkpoint(3);
        assertThat(log.writeCheckpoint(3)).isFalse();
        restart();
        assertThat(log.writeCheckpoint(3)).isFalse();
    }

    @Test
    void theCommitIndexSurvivesLaterWritesAndRestarts() throws IOException {
        assertThat(log.recoveredCommitIndex()).isZero();
        checkpoint(2);
        append(log, entry(4, 2));
        log.sync();
        restart();
        checkpoint(0);
        restart();
        assertThat(log.recoveredCommitIndex()).isEqualTo(2);
        assertThat(log.read(1, 4, 1 << 20)).containsExactly(entry(1, 1), entry(2, 1), entry(3, 1), entry(4, 2));
    }

    @Test
    void theCommitIndexDoesNotApplyToEntriesThatReplaceDamagedOnes() throws IOException {
        checkpoint(3);
        restartWithDamageAt(IN_ENTRY_2);
        assertThat(log.recoveredCommitIndex()).isZero();
        List<Entry> others = List.of(entry(2, 2), entry(3, 2));
        log.write(new WriteBatch(1, null, null, WriteBatch.KEEP_ALL, others, null, WriteBatch.SalvageFate.DROP));
        log.sync();
        restart();
        assertThat(log.recovered().lastIndex()).isEqualTo(3);
        assertThat(log.recoveredCommitIndex()).isZero();
    }

    /** The write that repairs entry 3 also says that nothing is missing, and only its end reaches the disk. */
    @Test
    void anUnfinishedRepairLeavesTheEntriesCertain() throws IOException {
        checkpoint(0);
        restartWithDamageAt(IN_ENTRY_3);
        append(log, entry(3, 1));
        disk.setFaults((operation, number, file) -> {
            if (operation == DiskOperation.FORCE) {
                Faults.powerFailureAfter(0).before(operation, number, file);
            }
        });
        assertThatThrownBy(log::sync).isInstanceOf(IOException.class);
        disk.crash(Survival.from(12 << 10));
        disk.setFaults(Faults.NONE);
        log = open(disk);
        assertThat(log.recovered().lastIndex()).isEqualTo(2);
        assertThat(log.recovered().promised().certain()).isEqualTo(new LogPosition(3, 1));
    }

    /** Otherwise the node would vote as if it had entries that no node has. */
    @Test
    void aPowerFailureInAWriteLeavesNothingCertain() throws IOException {
        checkpoint(3);
        for (int index = 4; index <= 8; index++) {
            append(log, entry(index, 2));
        }
        log.writeCheckpoint(8);
        SimDisk[] beforeSync = new SimDisk[1];
        disk.setFaults((operation, number, file) -> {
            if (operation == DiskOperation.FORCE && beforeSync[0] == null) {
                beforeSync[0] = disk.copy();
            }
        });
        log.sync();
        int shortened = 0;
        for (int seed = 0; seed < Seeds.count(200); seed++) {
            SimDisk failed = beforeSync[0].copy();
            failed.crash(Survival.random(new Random(seed)));
            try (SegmentedLog found = open(failed)) {
                assertThat(found.recovered().promised().certain().index()).isZero();
                assertThat(found.recovered().lastIndex()).isGreaterThanOrEqualTo(3);
                shortened += found.recovered().lastIndex() < 8 ? 1 : 0;
            }
        }
        assertThat(shortened).isGreaterThan(Seeds.count(100));
    }
}
