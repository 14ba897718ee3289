package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.WriteBatch;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.disk.MemoryDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The catalog counts the removals of each group, and does not grow with them. */
class GroupCatalogTest {
    private static final LogIdentity OWNER = new LogIdentity(new ClusterId(1), NodeId.of(1));
    private static final LogOptions OPTIONS = LogOptions.DEFAULT.withSegmentBytes(16 << 10);
    private static final GroupId STAYS = new GroupId(1);
    private static final GroupId MOVES = new GroupId(2);

    private final MemoryDisk disk = new MemoryDisk();

    private GroupCatalog open() throws IOException {
        return GroupCatalog.open(disk, OWNER, OPTIONS, new Resources());
    }

    @Test
    void compactionKeepsAllGroupsAndCounts() throws IOException {
        try (GroupCatalog catalog = open()) {
            catalog.admit(STAYS, 5);
            for (int move = 1; move <= 3_000; move++) {
                catalog.admit(MOVES, move);
                catalog.remove(MOVES);
            }
        }
        try (SegmentedLog log = SegmentedLog.openCatalog(disk, OWNER, OPTIONS)) {
            assertThat(log.recovered().lastIndex() - log.recovered().firstIndex())
                    .isLessThan(1_100);
        }
        try (GroupCatalog catalog = open()) {
            assertThat(catalog.groups()).containsExactly(STAYS);
            assertThat(catalog.removals(STAYS)).isZero();
            assertThat(catalog.removals(MOVES)).isEqualTo(3_000);
            assertThatThrownBy(() -> catalog.admit(STAYS, 6)).hasMessageContaining("deleted or replaced");
        }
    }

    @Test
    void damageToTheLastRecordDoesNotUndoAReturn() throws IOException {
        long marker = 0x5a5b_5c5d_5e5f_6061L;
        try (GroupCatalog catalog = open()) {
            catalog.admit(MOVES, 5);
            catalog.remove(MOVES);
            catalog.admit(MOVES, marker);
        }
        try (DiskFile file = disk.open("0000000000000001.log")) {
            ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
            file.read(bytes, 0);
            int at = 0;
            while (bytes.getLong(at) != marker) {
                at++;
            }
            file.write(ByteBuffer.allocate(Long.BYTES), at);
        }
        assertThatThrownBy(this::open).hasMessageContaining("damaged");
    }

    private static Entry released(long index, GroupId group, long incarnation) {
        return Entry.command(
                index,
                1,
                ByteBuffer.allocate(16)
                        .putLong(group.value())
                        .putLong(incarnation)
                        .array());
    }

    private void writeReleased(boolean withoutFirstEntry) throws IOException {
        try (SegmentedLog log = SegmentedLog.open(disk, OWNER, OPTIONS)) {
            List<Entry> entries = List.of(released(1, STAYS, 5), released(2, MOVES, 6), released(3, MOVES, 0));
            log.write(new WriteBatch(1, new HardState(1, NodeId.NONE), WriteBatch.KEEP_ALL, entries));
            if (withoutFirstEntry) {
                log.write(new WriteBatch(2, null, new LogBase(1, 1, false), WriteBatch.KEEP_ALL, List.of()));
            }
            log.sync();
        }
    }

    @Test
    void aRemovalByTheReleasedVersionCounts() throws IOException {
        writeReleased(false);
        try (GroupCatalog catalog = open()) {
            assertThat(catalog.removals(STAYS)).isZero();
            assertThat(catalog.removals(MOVES)).isEqualTo(1);
        }
    }

    @Test
    void aLogThatLacksItsStartAndACompleteListIsDamaged() throws IOException {
        writeReleased(true);
        assertThatThrownBy(this::open).hasMessageContaining("damaged");
    }
}
