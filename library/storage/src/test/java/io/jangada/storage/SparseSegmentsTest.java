package io.jangada.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.api.spi.Storage;
import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.WriteBatch;
import io.jangada.storage.device.ForwardingDisk;
import io.jangada.storage.device.ForwardingFile;
import io.jangada.storage.device.MemoryDisk;
import io.jangada.storage.device.RealDisk;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.file.FileNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A growing log fills its segments with zeros only where that pays, and stays writable on a full disk. */
class SparseSegmentsTest {
    private static final LogIdentity OWNER = new LogIdentity(new ClusterId(1), NodeId.of(1));
    private static final int SEGMENT_BYTES = 8 << 20;
    private static final LogOptions OPTIONS =
            LogOptions.DEFAULT.withSegmentBytes(SEGMENT_BYTES).deterministic(1);
    private static final int LARGE = 256 << 10;

    private final BlockDisk disk = new BlockDisk();
    private long sequence;

    @Test
    void largeWritesReachTheDiskOnceEvenBetweenSmallOnes() throws IOException {
        try (SegmentedLog log = SegmentedLog.open(disk, OWNER, OPTIONS)) {
            disk.writtenBytes = 0;
            for (int index = 1; index < 400; index += 2) {
                append(log, index, index, LARGE);
                append(log, index + 1, index + 1, 100);
            }
            assertThat(disk.writtenBytes).isLessThan(200L * LARGE * 12 / 10);
        }
        try (SegmentedLog log = SegmentedLog.open(disk, OWNER, OPTIONS)) {
            assertThat(log.recovered().lastIndex()).isEqualTo(400);
        }
    }

    @Test
    void aFailedWriteNamesTheSegment(@TempDir Path folder) throws IOException {
        Disk real = RealDisk.open(folder);
        List<DiskFile> opened = new ArrayList<>();
        Disk recording = new ForwardingDisk(real) {
            @Override
            public DiskFile openForBlocks(String name) throws IOException {
                opened.add(real.openForBlocks(name));
                return opened.get(opened.size() - 1);
            }
        };
        try (SegmentedLog log = SegmentedLog.open(recording, OWNER, OPTIONS)) {
            append(log, 1, 20, LARGE);
            for (DiskFile file : opened) {
                file.close();
            }
            assertThatThrownBy(() -> append(log, 21, 21, LARGE)).hasMessageContaining("0000000000000002.log");
        }
    }

    @Test
    void aSmallDiskGetsFilledSegments() throws IOException {
        disk.usableBytes = OPTIONS.reserveBytes() + 15L * SEGMENT_BYTES;
        try (SegmentedLog log = SegmentedLog.open(disk, OWNER, OPTIONS)) {
            append(log, 1, 20, LARGE);
            disk.usableBytes = 0;
            append(log, 21, 40, LARGE);
        }
    }

    @Test
    void smallWritesGetFilledSegments() throws IOException {
        try (SegmentedLog log = SegmentedLog.open(disk, OWNER, OPTIONS)) {
            append(log, 1, 200, 16 << 10);
            disk.usableBytes = 0;
            append(log, 201, 600, 16 << 10);
        }
    }

    @Test
    void anIdleLogStoresVotesAfterAnotherProgramHasFilledTheDisk() throws IOException {
        try (SegmentedLog log = SegmentedLog.open(disk, OWNER, OPTIONS)) {
            append(log, 1, 20, LARGE);
            log.writeCheckpoint(20);
            log.sync();
            disk.usableBytes = 0;
            voteOften(log);
        }
    }

    @Test
    void aSpareSegmentHasAllItsBlocks() throws IOException {
        try (SegmentedLog log = SegmentedLog.open(disk, OWNER, OPTIONS)) {
            append(log, 1, 6, 3 << 20);
            write(log, new WriteBatch(++sequence, null, new LogBase(6, 1, false), WriteBatch.KEEP_ALL, List.of()));
            List<String> spares =
                    disk.list().stream().filter(name -> name.endsWith(".spare")).toList();
            assertThat(spares)
                    .isNotEmpty()
                    .allSatisfy(name ->
                            assertThat(disk.blocksOf(name).cardinality()).isEqualTo(SEGMENT_BYTES / 4096));
        }
    }

    @Test
    void aSharedLogCopiesNothingIntoHolesOfAFullDisk() throws IOException {
        try (SharedLog shared = SharedLog.open(disk, OWNER, OPTIONS)) {
            Storage quiet = leaveFewEntriesInEachSegment(shared);
            reclaim(shared, 0);
            append(quiet, 11, 11, 1);
        }
    }

    @Test
    void aSharedLogFreesSpaceBelowItsReserve() throws IOException {
        try (SharedLog shared = SharedLog.open(disk, OWNER, OPTIONS)) {
            leaveFewEntriesInEachSegment(shared);
            reclaim(shared, 2L * SEGMENT_BYTES - 1);
            assertThat(disk.list()).doesNotContain(FileNames.segment(2));
        }
    }

    @Test
    void aRestartedSharedLogCopiesNothingIntoHolesOfAFullDisk() throws IOException {
        try (SharedLog shared = SharedLog.open(disk, OWNER, OPTIONS)) {
            leaveFewEntriesInEachSegment(shared);
        }
        try (SharedLog shared = SharedLog.open(disk, OWNER, OPTIONS)) {
            Storage quiet = shared.open(new GroupId(1), new MemoryDisk());
            quiet.writeCheckpoint(10);
            quiet.sync();
            reclaim(shared, 0);
            append(quiet, 11, 11, 1);
        }
    }

    @Test
    void aRestartedLogStoresVotesOnAFullDisk() throws IOException {
        try (SegmentedLog log = SegmentedLog.open(disk, OWNER, OPTIONS)) {
            append(log, 1, 20, LARGE);
        }
        try (SegmentedLog log = SegmentedLog.open(disk, OWNER, OPTIONS)) {
            append(log, 21, 300, 16 << 10);
            disk.usableBytes = 0;
            voteOften(log);
        }
    }

    @Test
    void aSparseSegmentThatRecoveryEndsIsNotReused() throws IOException {
        try (SegmentedLog log = SegmentedLog.open(disk, OWNER, OPTIONS)) {
            append(log, 1, 20, LARGE);
        }
        try (DiskFile file = disk.open(FileNames.segment(2))) {
            // Damages the last write and removes its mark.
            file.write(ByteBuffer.allocate(LARGE).put(0, (byte) 1), 9L * LARGE / 2);
        }
        try (SegmentedLog log = SegmentedLog.open(disk, OWNER, OPTIONS)) {
            write(log, new WriteBatch(++sequence, null, new LogBase(30, 1, true), WriteBatch.KEEP_ALL, List.of()));
            assertThat(disk.list()).doesNotContain(FileNames.segment(2), FileNames.spare(2));
        }
    }

    /** The next write would repair such a table, so only a crash before that write loses it. */
    @Test
    void zerosDoNotReplaceTheFirstTableOfASegment() throws IOException {
        try (SharedLog shared = SharedLog.open(disk, OWNER, OPTIONS)) {
            append(shared.open(new GroupId(1), new MemoryDisk()), 1, 15, LARGE);
            disk.protectsData = true;
            for (int group = 2; !disk.list().contains(FileNames.segment(2)); group++) {
                shared.open(new GroupId(group), new MemoryDisk());
            }
        }
    }

    /** Returns the group that has these entries. */
    private Storage leaveFewEntriesInEachSegment(SharedLog shared) throws IOException {
        Storage quiet = shared.open(new GroupId(1), new MemoryDisk());
        Storage busy = shared.open(new GroupId(2), new MemoryDisk());
        for (int round = 0; round < 10; round++) {
            append(busy, 10 * round + 1, 10 * round + 10, LARGE);
            append(quiet, round + 1, round + 1, 2 * LARGE);
        }
        write(busy, new WriteBatch(++sequence, null, new LogBase(100, 1, false), WriteBatch.KEEP_ALL, List.of()));
        return quiet;
    }

    private void reclaim(SharedLog shared, long usableBytes) {
        disk.usableBytes = usableBytes;
        for (int second = 0; second < 50; second++) {
            shared.reclaim(second * 1_000_000_000L);
        }
        disk.usableBytes = 1L << 40;
    }

    private void voteOften(Storage log) throws IOException {
        for (int term = 2; term < 1_000; term++) {
            HardState vote = new HardState(term, NodeId.of(1));
            write(log, new WriteBatch(++sequence, vote, null, WriteBatch.KEEP_ALL, List.of()));
        }
    }

    private void append(Storage log, long from, long to, int bytes) throws IOException {
        for (long index = from; index <= to; index++) {
            HardState term = index == 1 ? new HardState(1, NodeId.NONE) : null;
            write(
                    log,
                    new WriteBatch(
                            ++sequence,
                            term,
                            null,
                            WriteBatch.KEEP_ALL,
                            List.of(Entry.command(index, 1, new byte[bytes]))));
        }
    }

    private static void write(Storage log, WriteBatch batch) throws IOException {
        log.write(batch);
        log.sync();
    }

    /** A disk on which a block takes space from its first write. Without usable bytes, that write fails. */
    private static final class BlockDisk extends ForwardingDisk {
        private static final ByteBuffer ZEROS = ByteBuffer.allocate(4096);

        private final Map<String, BitSet> blocks = new HashMap<>();
        long usableBytes = 1L << 40;
        long writtenBytes;
        /** If true, a write must not start with a block of zeros where the file has data. */
        boolean protectsData;

        BlockDisk() {
            super(new MemoryDisk());
        }

        BitSet blocksOf(String name) {
            return blocks.computeIfAbsent(name, key -> new BitSet());
        }

        @Override
        public long usableBytes() {
            return usableBytes;
        }

        @Override
        public DiskFile create(String name) throws IOException {
            blocks.remove(name);
            return counted(super.create(name), blocksOf(name));
        }

        @Override
        public DiskFile open(String name) throws IOException {
            return counted(super.open(name), blocksOf(name));
        }

        @Override
        public DiskFile openForBlocks(String name) throws IOException {
            return open(name);
        }

        @Override
        public void rename(String from, String to) throws IOException {
            super.rename(from, to);
            blocks.put(to, blocksOf(from));
            blocks.remove(from);
        }

        private DiskFile counted(DiskFile file, BitSet allocated) {
            return new ForwardingFile(file) {
                @Override
                public void write(ByteBuffer source, long position) throws IOException {
                    int first = (int) (position / 4096);
                    int end = (int) ((position + source.remaining() + 4095) / 4096);
                    if (usableBytes == 0 && allocated.nextClearBit(first) < end) {
                        throw new IOException("No space left on device");
                    }
                    if (protectsData && ZEROS.equals(source.slice(source.position(), 4096))) {
                        ByteBuffer old = ByteBuffer.allocate(4096);
                        read(old, position);
                        assertThat(old.clear()).as("the block at %d", position).isEqualTo(ZEROS);
                    }
                    allocated.set(first, end);
                    writtenBytes += source.remaining();
                    super.write(source, position);
                }
            };
        }
    }
}
