package io.jangada.testkit.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.api.spi.Storage;
import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.WriteBatch;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SharedLog;
import io.jangada.storage.device.MemoryDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Moving the records of a shared log, and removing its segments. */
@Timeout(120)
class SharedLogReclaimTest {
    private static final HardState VOTE = new HardState(1, NodeId.of(2));
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final String FIRST_SEGMENT = "0000000000000001.log";

    private static WriteBatch command(long index, int bytes) {
        byte[] payload = Arrays.copyOf(("entry " + index + ".").getBytes(StandardCharsets.US_ASCII), bytes);
        return new WriteBatch(1, VOTE, WriteBatch.KEEP_ALL, List.of(Entry.command(index, 1, payload)));
    }

    private static void append(SharedLogRun run, ModelledGroup group, int bytes) throws IOException {
        group.write(run.view(group), command(group.content().last() + 1, bytes));
    }

    private static int offsetOf(long index, byte[] segment) {
        return new String(segment, StandardCharsets.ISO_8859_1).indexOf("entry " + index + ".");
    }

    /** Returns a run in which the first group has entries in each segment, and the last group has all others. */
    private static SharedLogRun interleaved(int groups) throws IOException {
        SharedLogRun run = new SharedLogRun(1).open().create(groups);
        for (int round = 0; round < 200; round++) {
            append(run, run.groups.get(0), 1_000);
            append(run, run.groups.get(groups - 1), 10_000);
        }
        run.view(run.groups.get(0)).sync();
        return run;
    }

    private static void compactLastGroup(SharedLogRun run) throws IOException {
        ModelledGroup last = run.groups.get(run.groups.size() - 1);
        LogBase base = new LogBase(last.content().last(), 1, false);
        last.write(run.view(last), new WriteBatch(1, null, base, WriteBatch.KEEP_ALL, List.of()));
        run.view(last).sync();
    }

    private static void requireIntactAfterCrash(SharedLogRun run) throws IOException {
        run.crash();
        run.open();
        for (ModelledGroup group : run.groups) {
            group.requireIntact(run.view(group));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 100})
    void anIdleLogFreesItsSpaceAndThenStopsWriting(int groups) throws IOException {
        SharedLogRun run = interleaved(groups);
        compactLastGroup(run);
        assertThat(run.log().usage().diskBytes()).isGreaterThan(2 << 20);
        assertThat(run.reclaim(MINUTE)).isTrue();
        assertThat(run.log().usage().diskBytes()).isLessThan(1 << 20);
        long operations = run.disk.operations();
        assertThat(run.reclaim(MINUTE)).isTrue();
        assertThat(run.disk.operations()).isEqualTo(operations);
        requireIntactAfterCrash(run);
    }

    @Test
    void anIdleLogStopsWritingIfItsCopiesAreNoDenserThanTheOriginals() throws IOException {
        SharedLogRun run = new SharedLogRun(1).open().create(1);
        for (int round = 0; round < 60; round++) {
            append(run, run.groups.get(0), 27_000);
            run.view(run.groups.get(0)).sync();
        }
        assertThat(run.reclaim(Duration.ofSeconds(10))).isTrue();
        requireIntactAfterCrash(run);
    }

    @Test
    void anIdleLogDoesNotFailOnAFullDisk() throws IOException {
        SharedLogRun run = interleaved(2);
        run.log().close();
        compactLastGroup(run.open(SharedLogRun.options(run.random).withSpareSegments(0)));
        run.disk.setCapacity(1);
        assertThat(run.reclaim(MINUTE)).isFalse();
        run.disk.setCapacity(Long.MAX_VALUE);
        assertThat(run.reclaim(MINUTE)).isTrue();
        assertThat(run.log().usage().diskBytes()).isLessThan(1 << 20);
        requireIntactAfterCrash(run);
    }

    @Test
    void aTemporaryReadErrorLosesNoEntryAndItsFileIsNotReused() throws IOException {
        SharedLogRun run = interleaved(2);
        byte[] content = run.disk.contents(FIRST_SEGMENT);
        run.disk.decay().unreadable(Sector.holding(FIRST_SEGMENT, offsetOf(1, content)));
        compactLastGroup(run);
        for (int step = 0; step < 50; step++) {
            append(run, run.groups.get(1), 100);
            run.view(run.groups.get(1)).sync();
        }
        run.reclaim(Duration.ofHours(1));
        assertThat(run.segments()).contains(FIRST_SEGMENT);

        run.disk.replace(FIRST_SEGMENT, content);
        run.disk.setFaults((operation, number, file) -> assertThat(file).isNotEqualTo("0000000000000001.spare"));
        assertThat(run.reclaim(MINUTE.multipliedBy(2))).isTrue();
        assertThat(run.disk.list()).doesNotContain(FIRST_SEGMENT, "0000000000000001.spare");
        requireIntactAfterCrash(run);
    }

    @Test
    void damageThatIsFoundBeforeAGroupStartsBecomesAGap() throws IOException {
        SharedLogRun run = interleaved(2);
        run.log().close();
        SharedLog log = SharedLog.open(run.disk, SharedLogRun.OWNER, SharedLogRun.options(run.random));
        run.disk.decay().flipBit(FIRST_SEGMENT, offsetOf(2, run.disk.contents(FIRST_SEGMENT)), 0);
        Storage other = log.open(new GroupId(2), new MemoryDisk());
        for (int index = 201; index <= 250; index++) {
            other.write(new WriteBatch(1, null, new LogBase(index, 1, true), WriteBatch.KEEP_ALL, List.of()));
            other.sync();
        }

        Storage hit = log.open(GroupId.FIRST, new MemoryDisk());

        assertThat(hit.recovered().lastIndex()).isOne();
        assertThat(hit.recovered().promised().certain()).isEqualTo(new LogPosition(200, 1));
    }

    @Test
    void aCopyProvesThatTheLostEndOfItsGroupWasDurable() throws IOException {
        SharedLogRun run = new SharedLogRun(1);
        LogOptions options = SharedLogRun.options(run.random).withSegmentBytes(1 << 20);
        SharedLog log = SharedLog.open(run.disk, SharedLogRun.OWNER, options);
        Storage hit = log.open(GroupId.FIRST, new MemoryDisk());
        Storage other = log.open(new GroupId(2), new MemoryDisk());
        for (int index = 1; index <= 100; index++) {
            hit.write(command(index, 2_000));
        }
        for (int index = 1; log.usage().movedRecords() == 0; index++) {
            other.write(new WriteBatch(1, null, new LogBase(index, 1, true), WriteBatch.KEEP_ALL, List.of()));
            other.sync();
        }
        hit.write(command(101, 100));
        hit.sync();
        String segment = run.segments().get(run.segments().size() - 1);
        byte[] before = run.disk.contents(segment);
        long moved = log.usage().movedRecords();
        hit.writeCheckpoint(101);
        hit.sync();
        assertThat(log.usage().movedRecords()).isGreaterThan(moved);
        run.crash();

        int from = offsetOf(101, before) - 200;
        run.damage(segment, from, Arrays.mismatch(before, run.disk.contents(segment)) - from);
        hit = SharedLog.open(run.disk, SharedLogRun.OWNER, options).open(GroupId.FIRST, new MemoryDisk());
        assertThat(hit.recovered().lastIndex()).isEqualTo(100);
        assertThat(hit.recovered().promised().certain()).isEqualTo(new LogPosition(101, 1));
    }

    @Test
    void readsSucceedWhileTheirRecordsMoveAndTheirSegmentsAreReused() throws Exception {
        SharedLogRun run = new SharedLogRun(1).open().create(2);
        for (int round = 0; round < 20; round++) {
            append(run, run.groups.get(0), 500);
        }
        Storage idle = run.view(run.groups.get(0));
        List<Entry> expected = run.groups.get(0).content().entries();
        AtomicBoolean done = new AtomicBoolean();
        FutureTask<Boolean> reads = new FutureTask<>(() -> {
            do {
                assertThat(idle.read(1, 20, Integer.MAX_VALUE)).isEqualTo(expected);
            } while (!done.get());
            return true;
        });
        new Thread(reads).start();
        try {
            while (run.log().usage().movedRecords() < 100) {
                append(run, run.groups.get(1), 10_000);
                compactLastGroup(run);
            }
        } finally {
            done.set(true);
        }
        assertThat(reads.get()).isTrue();
    }
}
