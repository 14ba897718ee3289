package io.jangada.testkit.disk;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.GroupId;
import io.jangada.api.StateSnapshot;
import io.jangada.api.spi.Storage;
import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.LogState;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.Salvage;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.model.SpaceLevel;
import io.jangada.core.step.WriteBatch;
import io.jangada.storage.CorruptLogException;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SharedLog;
import io.jangada.storage.SharedLogView;
import io.jangada.storage.SnapshotFiles;
import io.jangada.storage.SnapshotOptions;
import io.jangada.storage.device.MemoryDisk;
import io.jangada.testkit.conformance.ConformanceSuite;
import io.jangada.testkit.conformance.StoreFixture;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class SharedLogTest {
    private static final GroupId GROUP = new GroupId(7);
    private static final HardState VOTE = new HardState(1, NodeId.of(2));

    private static void append(SharedLogRun run, ModelledGroup group, byte[] payload) throws IOException {
        List<Entry> entries = List.of(Entry.command(group.content().last() + 1, 1, payload));
        group.write(run.view(group), new WriteBatch(1, VOTE, WriteBatch.KEEP_ALL, entries));
    }

    @Test
    void aViewConformsToStorage() {
        Map<Path, SimDisk> disks = new HashMap<>();
        Random random = new Random(1);
        StoreFixture<Storage> fixture = new StoreFixture<>() {
            @Override
            public Storage open(Path folder) throws IOException {
                SimDisk disk = disks.computeIfAbsent(folder, key -> new SimDisk("shared"));
                return SharedLog.open(disk, SharedLogRun.OWNER, SharedLogRun.options(random))
                        .open(GROUP, new MemoryDisk());
            }

            @Override
            public void failPower(Path folder) {
                requireNonNull(disks.get(folder)).crash(Survival.random(random));
            }
        };
        ConformanceSuite.forLogStore(fixture).run();
    }

    @Test
    @Timeout(60)
    void aNewGroupWaitsForExclusiveCalls() throws Exception {
        SharedLog log = new SharedLogRun(1).open().log();
        FutureTask<SharedLogView> opening = new FutureTask<>(() -> log.open(GROUP, new MemoryDisk()));
        Thread opener = new Thread(opening);

        log.runExclusively(() -> {
            opener.start();
            while (opener.isAlive() && opener.getState() != Thread.State.WAITING) {
                LockSupport.parkNanos(1_000_000);
            }
            assertThat(log.groups()).isEmpty();
        });

        opening.get().close();
        assertThat(log.groups()).containsExactly(GROUP);
    }

    @Test
    void allGroupsShareOneWriteAndOneSync() throws IOException {
        SharedLogRun run = new SharedLogRun(1).open().create(2);
        List<DiskOperation> operations = new ArrayList<>();
        run.disk.setFaults((operation, number, file) -> operations.add(operation));
        for (ModelledGroup group : run.groups) {
            append(run, group, new byte[256]);
            run.view(group).writeCheckpoint(1);
        }
        for (ModelledGroup group : run.groups) {
            run.view(group).sync();
        }
        assertThat(operations.subList(0, 2)).containsExactly(DiskOperation.WRITE, DiskOperation.FORCE);
        assertThat(run.log().usage().syncs()).isEqualTo(1 + 2 * 2 + 1);
        run.crash();
        run.open();
        for (ModelledGroup group : run.groups) {
            group.requireIntact(run.view(group));
            assertThat(run.view(group).recoveredCommitIndex()).isOne();
        }
    }

    @Test
    void aCommandOfOneOfManyGroupsCostsLittleMoreThanItsRecord() throws IOException {
        SharedLogRun run = new SharedLogRun(1).open().create(300);
        run.log().close();
        SharedLog log = SharedLog.open(
                run.disk, SharedLogRun.OWNER, SharedLogRun.options(run.random).withSegmentBytes(4 << 20));
        List<SharedLogView> views = new ArrayList<>();
        for (GroupId group : log.groups()) {
            views.add(log.open(group, new MemoryDisk()));
        }
        for (int command = 0; command < 3_000; command++) {
            SharedLogView view = views.get(command % views.size());
            int index = 1 + command / views.size();
            view.write(new WriteBatch(1, null, WriteBatch.KEEP_ALL, List.of(Entry.command(index, 1, new byte[256]))));
            view.writeCheckpoint(index - 1);
            if (command % 100 == 99) {
                view.sync();
            }
        }
        assertThat(log.usage().writtenBytes() / 3_000).isLessThan(600);
    }

    @Test
    void theDiskStaysFlatWithIdleSlowAndRemovedGroups() throws IOException {
        SharedLogRun run = new SharedLogRun(1).open().create(80);
        for (ModelledGroup group : run.groups) {
            append(run, group, new byte[100]);
        }
        long largest = 0;
        for (int step = 1; step <= 3_000; step++) {
            ModelledGroup busy = run.groups.get(79);
            append(run, busy, new byte[2_000]);
            if (step % 50 == 0) {
                append(run, run.groups.get(0), new byte[100]);
            }
            run.view(busy).sync();
            if (step % 40 == 0) {
                run.replace(busy);
            }
            largest = Math.max(largest, run.log().usage().diskBytes());
        }
        assertThat(run.log().usage().writtenBytes()).isGreaterThan(15 << 20);
        assertThat(largest).isLessThan(1 << 20);
        assertThat(run.segments()).hasSizeLessThan(10);
        run.crash();
        run.open();
        for (ModelledGroup group : run.groups) {
            group.requireIntact(run.view(group));
        }
    }

    /** Returns a run whose first group has three entries, of which the second is damaged while the log is open. */
    private static SharedLogRun withDamagedEntry() throws IOException {
        SharedLogRun run = new SharedLogRun(1).open().create(2);
        for (String text : List.of("first", "second", "third")) {
            append(run, run.groups.get(0), text.getBytes(StandardCharsets.US_ASCII));
            append(run, run.groups.get(1), new byte[5_000]);
        }
        run.checkpoint();
        String segment = run.segments().get(0);
        int at = new String(run.disk.contents(segment), StandardCharsets.ISO_8859_1).indexOf("second");
        run.disk.decay().flipBit(segment, at, 0);
        return run;
    }

    private static void requireOnlySecondEntryLost(SharedLogRun run, Storage log) throws IOException {
        assertThat(run.groups.get(0).requireAfterDamage(log)).isTrue();
        assertThat(log.recovered().lastIndex()).isOne();
        assertThat(log.recovered().salvage()).extracting(Salvage::firstIndex).containsExactly(3L);
    }

    @Test
    void aGroupThatRestartsAfterAFailedReadKnowsItsDamage() throws IOException {
        SharedLogRun run = withDamagedEntry();
        ModelledGroup hit = run.groups.get(0);
        assertThatThrownBy(() -> run.view(hit).read(1, 3, 1_000)).isInstanceOf(CorruptLogException.class);
        requireOnlySecondEntryLost(run, run.reopen(hit));
        run.groups.get(1).requireIntact(run.reopen(run.groups.get(1)));
        run.crash();
        requireOnlySecondEntryLost(run, run.open().view(hit));
    }

    @Test
    void aDamagedRecordKeepsItsSegmentUntilItsGroupRestarts() throws IOException {
        SharedLogRun run = withDamagedEntry();
        String first = run.segments().get(0);
        for (int step = 0; step < 100; step++) {
            run.replace(run.groups.get(1));
        }
        assertThat(run.reclaim(Duration.ofHours(1))).isFalse();
        assertThat(run.segments()).contains(first);
        ModelledGroup hit = run.groups.get(0);
        requireOnlySecondEntryLost(run, run.reopen(hit));
        assertThat(run.reclaim(Duration.ofMinutes(3))).isTrue();
        assertThat(run.segments()).doesNotContain(first);
        SharedLogRun restarted = run.onCopy().open();
        requireOnlySecondEntryLost(restarted, restarted.view(hit));
    }

    @Test
    void repeatedStartsWithTheSameDamageAddNoSegments() throws IOException {
        SharedLogRun run = withDamagedEntry();
        run.checkpoint();
        run.crash();
        List<String> segments = run.open().segments();
        for (int start = 0; start < 3; start++) {
            run.crash();
            requireOnlySecondEntryLost(run, run.open().view(run.groups.get(0)));
        }
        assertThat(run.segments()).isEqualTo(segments);
        run.groups.get(0).repair(run.view(run.groups.get(0)));
        run.crash();
        run.groups.get(0).requireIntact(run.open().view(run.groups.get(0)));
    }

    @Test
    void aWrongBatchFailsOneGroupAndAFailedSyncFailsAll() throws IOException {
        SharedLogRun run = new SharedLogRun(1).open().create(3);
        WriteBatch wrong = new WriteBatch(1, null, WriteBatch.KEEP_ALL, List.of(Entry.noOp(5, 1)));
        assertThatThrownBy(() -> run.view(run.groups.get(0)).write(wrong)).isInstanceOf(IllegalStateException.class);
        append(run, run.groups.get(1), new byte[1]);
        append(run, run.groups.get(2), new byte[1]);
        run.disk.setFaults(Faults.at(number -> true));
        assertThatThrownBy(run.view(run.groups.get(1))::sync).hasMessageContaining("simulated");
        run.disk.setFaults(Faults.NONE);
        assertThatThrownBy(run.view(run.groups.get(2))::sync).hasMessageContaining("has failed before");
    }

    @Test
    void anOpenGroupCannotBeOpenedOrRemoved() throws IOException {
        SharedLog log = new SharedLogRun(1).open().create(1).log();
        assertThatThrownBy(() -> log.open(GroupId.FIRST, new MemoryDisk())).hasMessageContaining("in use");
        assertThatThrownBy(() -> log.remove(GroupId.FIRST)).hasMessageContaining("in use");
    }

    @Test
    void aViewReportsTheFreeSpace() throws IOException {
        SharedLogRun run = new SharedLogRun(1).open();
        run.disk.setCapacity(1 << 20);
        assertThat(run.log().open(GROUP, new MemoryDisk()).space().level()).isEqualTo(SpaceLevel.AMPLE);
        assertThat(run.log()
                        .open(GroupId.FIRST, new MemoryDisk(), 4 << 20)
                        .space()
                        .level())
                .isEqualTo(SpaceLevel.EXHAUSTED);
    }

    @Test
    void aSnapshotThatWouldUseTheReserveIsRefusedBeforeItsFirstByte() throws IOException {
        SharedLogRun run = new SharedLogRun(1).open();
        run.disk.setCapacity(10 << 20);
        SharedLogView view = run.log().open(GROUP, new MemoryDisk(), 4 << 20);
        try (SnapshotFiles snapshots = SnapshotFiles.open(view, SnapshotOptions.DEFAULT, 0)) {
            assertThatThrownBy(() -> snapshots.stage(firstPieceOf(7 << 20))).hasMessageContaining("more bytes");
            assertThat(snapshots.stage(firstPieceOf(5 << 20)).outcome()).isEqualTo(SnapshotOutcome.WANTS_MORE);
        }
    }

    @Test
    void aGroupThatFillsTheLogIsAskedToShrinkAndRejectsCommandsFirst() throws IOException {
        SharedLogRun run = new SharedLogRun(1).open();
        run.disk.setCapacity(10 << 20);
        Set<GroupId> asked = new HashSet<>();
        run.log().onOverBudget(asked::add);
        SharedLogView large = run.log().open(GROUP, new MemoryDisk(), 1 << 20);
        SharedLogView small = run.log().open(GroupId.FIRST, new MemoryDisk(), 1 << 20);
        small.write(new WriteBatch(1, new HardState(1, NodeId.NONE), WriteBatch.KEEP_ALL, List.of(Entry.noOp(1, 1))));
        for (long index = 1; large.space().level() != SpaceLevel.EXHAUSTED; index++) {
            Entry entry = Entry.command(index, 1, new byte[16 << 10]);
            large.write(new WriteBatch(index, new HardState(1, NodeId.NONE), WriteBatch.KEEP_ALL, List.of(entry)));
            large.sync();
            assertThat(asked).matches(groups -> groups.isEmpty() || entry.index() > 25);
        }
        assertThat(asked).containsExactly(GROUP);
        assertThat(small.space().level()).isEqualTo(SpaceLevel.AMPLE);
    }

    @Test
    void aGroupReplacesItsSnapshotButLeavesTheReserve() throws IOException {
        SharedLogRun run = new SharedLogRun(1).open();
        run.disk.setCapacity(10 << 20);
        SharedLogView view = run.log().open(GROUP, new MemoryDisk(), 4 << 20);
        MembershipAt members = new MembershipAt(1, Membership.ofVoters(NodeId.of(2)));
        try (SnapshotFiles snapshots = SnapshotFiles.open(view, SnapshotOptions.DEFAULT, 0)) {
            assertThatThrownBy(() -> snapshots.take(1, 1, members, StateSnapshot.of(new byte[7 << 20])))
                    .hasMessageContaining("reserve of the other groups");
            snapshots.take(1, 1, members, StateSnapshot.of(new byte[5 << 20]));
            assertThat(view.space().level()).isEqualTo(SpaceLevel.AMPLE);
            assertThat(snapshots.stage(firstPieceOf(5 << 20)).outcome()).isEqualTo(SnapshotOutcome.WANTS_MORE);
        }
    }

    @Test
    void aLogThatCannotFitIsNotConverted() throws IOException {
        SimDisk folder = new SimDisk("group");
        writeDamagedLog(folder, new Random(3));
        SharedLogRun run = new SharedLogRun(1).open();
        run.disk.setCapacity(1);
        assertThatThrownBy(() -> run.log().open(GROUP, folder)).hasMessageContaining("Free space there");
        run.disk.setCapacity(10 << 20);
        assertThat(run.log().open(GROUP, folder).incarnation()).isEqualTo(42);
    }

    private static SnapshotRequest firstPieceOf(long snapshotBytes) {
        MembershipAt members = new MembershipAt(1, Membership.ofVoters(NodeId.of(2)));
        SnapshotMeta meta = new SnapshotMeta(9, 1, members, snapshotBytes, 1);
        return new SnapshotRequest(NodeId.of(2), NodeId.of(1), 1, meta, 0, new byte[0]);
    }

    @Test
    void aNodeRefusesTheFoldersOfAHost() throws IOException {
        SharedLogRun run = new SharedLogRun(1).open();
        run.log().close();
        LogOptions options = SharedLogRun.options(run.random);
        assertThatThrownBy(() -> SegmentedLog.open(run.disk, SharedLogRun.OWNER, options))
                .hasMessageContaining("the shared log of a host");
    }

    @Test
    void aLogWithDamageIsImportedCompletelyAfterAPowerFailureInAnyOperation() throws IOException {
        Random random = new Random(3);
        SimDisk original = new SimDisk("group");
        LogState expected = writeDamagedLog(original, random);
        for (long last = 0; ; last++) {
            SimDisk folder = original.copy();
            SimDisk shared = new SimDisk("shared");
            AtomicLong left = new AtomicLong(last);
            Faults power =
                    (operation, number, file) -> Faults.powerFailureAfter(left.getAndDecrement() > 0 ? number : 0)
                            .before(operation, number, file);
            folder.setFaults(power);
            shared.setFaults(power);
            try {
                SharedLog.open(shared, SharedLogRun.OWNER, SharedLogRun.options(random))
                        .open(GROUP, folder);
            } catch (IOException e) {
                assertThat(e).hasStackTraceContaining("the power fails");
            }
            for (int restart = 0; restart < 2; restart++) {
                for (SimDisk disk : List.of(folder, shared)) {
                    disk.setFaults(Faults.NONE);
                    disk.crash(Survival.random(random));
                }
                SharedLogView view = SharedLog.open(shared, SharedLogRun.OWNER, SharedLogRun.options(random))
                        .open(GROUP, folder);
                assertThat(view.recovered()).isEqualTo(expected);
                assertThat(view.incarnation()).isEqualTo(42);
                assertThat(view.recoveredCommitIndex()).isEqualTo(6);
                assertThat(view.read(40, 40, 1)).containsExactly(command(40));
                assertThat(folder.list()).isEmpty();
            }
            if (left.get() > 0) {
                return;
            }
        }
    }

    private static Entry command(long index) {
        return Entry.command(index, 1, ("entry " + index + " ".repeat(2_000)).getBytes(StandardCharsets.US_ASCII));
    }

    private static LogState writeDamagedLog(SimDisk disk, Random random) throws IOException {
        LogOptions options = SharedLogRun.options(random).deterministic(42);
        try (SegmentedLog log = SegmentedLog.open(disk, SharedLogRun.OWNER, options)) {
            log.write(new WriteBatch(1, VOTE, new LogBase(3, 1, true), WriteBatch.KEEP_ALL, List.of()));
            for (int index = 4; index <= 40; index++) {
                Entry entry = index % 10 == 5
                        ? Entry.membership(index, 1, Membership.ofVoters(NodeId.of(index)))
                        : command(index);
                log.write(new WriteBatch(1, null, WriteBatch.KEEP_ALL, List.of(entry)));
            }
            log.sync();
            log.writeCheckpoint(6);
            log.sync();
        }
        String segment = "0000000000000001.log";
        disk.decay()
                .flipBit(
                        segment,
                        new String(disk.contents(segment), StandardCharsets.ISO_8859_1).indexOf("entry 20"),
                        0);
        try (SegmentedLog log = SegmentedLog.open(disk.copy(), SharedLogRun.OWNER, options)) {
            assertThat(log.recovered().salvage()).isNotEmpty();
            return log.recovered();
        }
    }
}
