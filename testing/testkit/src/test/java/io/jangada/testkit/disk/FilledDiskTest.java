package io.jangada.testkit.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.GroupId;
import io.jangada.api.spi.DiskFullException;
import io.jangada.api.spi.Storage;
import io.jangada.core.model.Entry;
import io.jangada.core.step.WriteBatch;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SharedLog;
import io.jangada.storage.device.ForwardingDisk;
import io.jangada.storage.device.ForwardingFile;
import io.jangada.storage.device.MemoryDisk;
import io.jangada.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Another program takes all free space at once. The log rejects a write without effect, and continues later. */
class FilledDiskTest {
    private static final LogOptions OPTIONS =
            LogOptions.DEFAULT.withSegmentBytes(64 << 10).deterministic(1);
    private static final int ENTRIES = 40;

    /** A file system in which each block needs space at its first write, also in a hole of a sparse file. */
    private static final class BlockDisk extends ForwardingDisk {
        private final Map<String, BitSet> blocks = new HashMap<>();
        private boolean full;
        private boolean copiesOnWrite;

        BlockDisk(SimDisk disk) {
            super(disk);
        }

        @Override
        public DiskFile open(String name) throws IOException {
            return counted(super.open(name), blocks.computeIfAbsent(name, key -> new BitSet()));
        }

        @Override
        public DiskFile create(String name) throws IOException {
            BitSet none = new BitSet();
            blocks.put(name, none);
            return counted(super.create(name), none);
        }

        @Override
        public void rename(String from, String to) throws IOException {
            super.rename(from, to);
            blocks.put(to, blocks.getOrDefault(from, new BitSet()));
        }

        @Override
        public long usableBytes() {
            return full ? 0 : 1L << 40;
        }

        private DiskFile counted(DiskFile file, BitSet allocated) {
            return new ForwardingFile(file) {
                @Override
                public void write(ByteBuffer source, long position) throws IOException {
                    int first = (int) (position / BLOCK_BYTES);
                    int end = (int) ((position + source.remaining() - 1) / BLOCK_BYTES) + 1;
                    if (full && (copiesOnWrite || allocated.nextClearBit(first) < end)) {
                        throw new IOException("a text of the system in another language");
                    }
                    allocated.set(first, end);
                    super.write(source, position);
                }
            };
        }
    }

    private static WriteBatch batch(long index, int bytes) {
        return new WriteBatch(index, null, WriteBatch.KEEP_ALL, List.of(Entry.command(index, 1, new byte[bytes])));
    }

    private static Storage open(BlockDisk disk, boolean shared) throws IOException {
        return shared
                ? SharedLog.open(disk, ScriptRun.OWNER, OPTIONS).open(GroupId.FIRST, new MemoryDisk())
                : SegmentedLog.open(disk, ScriptRun.OWNER, OPTIONS);
    }

    /** Entries of 12,000 bytes make the segments sparse, and those of 70,000 exceed a segment. */
    @ParameterizedTest
    @CsvSource({
        "false, 5000, false", "false, 12000, false", "false, 70000, false", "false, 5000, true",
        "true, 5000, false", "true, 12000, false", "true, 70000, false", "true, 5000, true"
    })
    void theLogContinuesWhenTheSpaceReturns(boolean shared, int bytes, boolean copiesOnWrite) throws IOException {
        for (int fullFrom = 1; fullFrom <= ENTRIES / 2; fullFrom++) {
            SimDisk device = new SimDisk("sim");
            BlockDisk disk = new BlockDisk(device);
            disk.copiesOnWrite = copiesOnWrite;
            Storage log = open(disk, shared);
            for (int index = 1; index <= ENTRIES + fullFrom; index++) {
                disk.full |= index == fullFrom;
                WriteBatch next = batch(index, bytes);
                try {
                    log.write(next);
                } catch (DiskFullException e) {
                    log.sync();
                    assertThatThrownBy(() -> log.write(next)).isInstanceOf(DiskFullException.class);
                    assertThat(log.read(index, index, 1)).isEmpty();
                    disk.full = false;
                    log.write(next);
                }
                log.sync();
            }
            assertThat(disk.full).as("no write has needed space").isFalse();
            device.crash(Survival.NOTHING);
            assertThat(open(disk, shared).recovered().lastIndex()).isEqualTo(ENTRIES + fullFrom);
        }
    }

    /** With many groups, the room for tables makes the next segment larger than usual. */
    @Test
    void aSharedLogSecuresTheSpaceOfALargerSegment() throws IOException {
        for (int groups = 10; groups <= 70; groups += 10) {
            BlockDisk disk = new BlockDisk(new SimDisk("sim"));
            SharedLog log = SharedLog.open(disk, ScriptRun.OWNER, OPTIONS.withSegmentBytes(16 << 10));
            for (int group = 2; group <= groups; group++) {
                log.open(new GroupId(group), new MemoryDisk()).close();
            }
            Storage first = log.open(GroupId.FIRST, new MemoryDisk());
            for (int index = 1; index <= ENTRIES; index++) {
                disk.full = true;
                try {
                    first.write(batch(index, 100));
                } catch (DiskFullException e) {
                    disk.full = false;
                    first.write(batch(index, 100));
                }
                disk.full = false;
                first.sync();
            }
            assertThat(first.read(ENTRIES, ENTRIES, 1)).hasSize(1);
        }
    }

    @Test
    void aSyncThatFailsForLackOfSpaceEndsTheLog() throws IOException {
        SimDisk device = new SimDisk("sim");
        Storage log = open(new BlockDisk(device), false);
        log.write(batch(1, 10));
        device.setFaults((operation, number, file) -> {
            if (operation == DiskOperation.FORCE) {
                throw new IOException("No space left on device");
            }
        });
        assertThatThrownBy(log::sync).isNotInstanceOf(DiskFullException.class);
        device.setFaults(Faults.NONE);
        assertThatThrownBy(() -> log.write(batch(2, 10))).hasMessageContaining("has failed before");
    }

    @Test
    void aRejectedCreationOrRemovalLeavesTheOtherGroupsRunning() throws IOException {
        SimDisk device = new SimDisk("sim");
        BlockDisk disk = new BlockDisk(device);
        SharedLog log = SharedLog.open(disk, ScriptRun.OWNER, OPTIONS);
        Storage first = log.open(GroupId.FIRST, new MemoryDisk());
        log.open(new GroupId(2), new MemoryDisk()).close();
        disk.full = true;
        disk.copiesOnWrite = true;
        assertThatThrownBy(() -> log.open(new GroupId(3), new MemoryDisk())).isInstanceOf(DiskFullException.class);
        assertThatThrownBy(() -> log.remove(new GroupId(2))).isInstanceOf(DiskFullException.class);
        disk.full = false;
        first.write(batch(1, 10));
        first.sync();
        device.crash(Survival.NOTHING);
        assertThat(SharedLog.open(disk, ScriptRun.OWNER, OPTIONS).groups())
                .containsExactly(GroupId.FIRST, new GroupId(2));
    }
}
