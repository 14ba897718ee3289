package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.WriteBatch;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.device.ForwardingDisk;
import io.jangada.storage.device.ForwardingFile;
import io.jangada.storage.device.MemoryDisk;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The catalog counts the removals of each group, and does not grow with them. */
class GroupCatalogTest {
    private static final LogIdentity OWNER = new LogIdentity(new ClusterId(1), NodeId.of(1));
    private static final LogOptions OPTIONS = LogOptions.DEFAULT.withSegmentBytes(16 << 10);
    private static final GroupId STAYS = new GroupId(1);
    private static final GroupId MOVES = new GroupId(2);
    private static final Membership LAST = new Membership(
            List.of(NodeId.of(4)),
            List.of(),
            List.of(),
            new TreeMap<>(),
            new TreeMap<>(Map.of(NodeId.of(4), MemberInfo.at("four:1"))),
            9);
    private static final long MARKER = 0x5a5b_5c5d_5e5f_6061L;

    private final MemoryDisk disk = new MemoryDisk();

    private GroupCatalog open() throws IOException {
        return GroupCatalog.open(disk, OWNER, OPTIONS, new Resources());
    }

    @Test
    void compactionKeepsAllGroupsAndCounts() throws IOException {
        try (GroupCatalog catalog = open()) {
            catalog.admit(STAYS, 5, null);
            for (int move = 1; move <= 3_000; move++) {
                catalog.admit(MOVES, move, null);
                catalog.remove(MOVES, LAST);
            }
            for (int id = 3; id < 30; id++) {
                catalog.admit(new GroupId(id), id, null);
                catalog.remove(new GroupId(id), Membership.NONE);
            }
        }
        try (SegmentedLog log = SegmentedLog.openCatalog(disk, OWNER, OPTIONS)) {
            assertThat(log.recovered().lastIndex() - log.recovered().firstIndex())
                    .isLessThan(100);
        }
        try (GroupCatalog catalog = open()) {
            assertThat(catalog.groups()).containsExactly(STAYS);
            assertThat(catalog.removals(STAYS)).isZero();
            assertThat(catalog.removals(MOVES)).isEqualTo(3_000);
            assertThat(catalog.lastMembersOf(MOVES)).isEqualTo(LAST);
            catalog.admit(MOVES, 1, null);
            assertThat(catalog.lastMembersOf(MOVES)).isEqualTo(Membership.NONE);
            assertThatThrownBy(() -> catalog.admit(STAYS, 6, null)).hasMessageContaining("deleted or replaced");
        }
    }

    private static void fill(GroupCatalog catalog) throws IOException {
        catalog.admit(STAYS, 4, null);
        catalog.admit(MOVES, 5, null);
        catalog.remove(MOVES, LAST);
        catalog.admit(MOVES, MARKER, null);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void damageToAnyBlockIsRepaired(boolean fromRelease) throws IOException {
        if (fromRelease) {
            writeReleased(false);
        }
        try (GroupCatalog catalog = open()) {
            if (fromRelease) {
                catalog.admit(MOVES, MARKER, null);
            } else {
                fill(catalog);
            }
        }
        for (String name :
                disk.list().stream().filter(each -> each.endsWith(".log")).toList()) {
            for (int at = 0; at < OPTIONS.segmentBytes(); at += Disk.BLOCK_BYTES) {
                MemoryDisk copy = copy();
                try (DiskFile file = copy.open(name)) {
                    file.write(ByteBuffer.allocate(Disk.BLOCK_BYTES), at);
                }
                for (int start = 0; start < 2; start++) {
                    try (GroupCatalog catalog = GroupCatalog.open(copy, OWNER, OPTIONS, new Resources())) {
                        assertThat(catalog.groups()).as("%s at %d", name, at).containsExactly(STAYS, MOVES);
                        assertThat(catalog.removals(MOVES)).isOne();
                        catalog.admit(MOVES, MARKER, null);
                    }
                }
            }
        }
    }

    private MemoryDisk copy() throws IOException {
        MemoryDisk copy = new MemoryDisk();
        for (String name : disk.list()) {
            try (DiskFile from = disk.open(name);
                    DiskFile to = copy.create(name)) {
                ByteBuffer bytes = ByteBuffer.allocate((int) from.size());
                from.read(bytes, 0);
                to.write(bytes.flip(), 0);
            }
        }
        return copy;
    }

    @Test
    void damageToAnEntryAndItsTwinDoesNotUndoAReturn() throws IOException {
        try (GroupCatalog catalog = open()) {
            fill(catalog);
        }
        for (String name :
                disk.list().stream().filter(each -> each.endsWith(".log")).toList()) {
            try (DiskFile file = disk.open(name)) {
                ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
                file.read(bytes, 0);
                for (int at = 0; at <= bytes.limit() - Long.BYTES; at++) {
                    if (bytes.getLong(at) == MARKER) {
                        file.write(ByteBuffer.allocate(Long.BYTES), at);
                    }
                }
            }
        }
        assertThatThrownBy(this::open).hasMessageContaining("damaged");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 5, 6})
    void aPowerFailureInACompactionLosesNoGroup(int lostBlock) throws IOException {
        List<GroupId> admitted = new ArrayList<>();
        try (GroupCatalog catalog = GroupCatalog.open(tearing(lostBlock), OWNER, LogOptions.DEFAULT, new Resources())) {
            assertThatThrownBy(() -> {
                        for (int id = 1; id <= 3_000; id++) {
                            catalog.admit(new GroupId(id), id, null);
                            admitted.add(new GroupId(id));
                        }
                    })
                    .hasStackTraceContaining("the power fails");
        }
        for (int start = 0; start < 2; start++) {
            try (GroupCatalog catalog = open()) {
                assertThat(catalog.groups()).isEqualTo(admitted);
                admitted.add(new GroupId(admitted.size() + 1));
                catalog.admit(new GroupId(admitted.size()), 5, null);
            }
        }
    }

    /** Returns the disk with a power failure in the first large write of records, which loses one block of it. */
    private Disk tearing(int lostBlock) {
        int block = 4 << 10;
        return new ForwardingDisk(disk) {
            @Override
            public DiskFile open(String name) throws IOException {
                return tear(super.open(name));
            }

            @Override
            public DiskFile create(String name) throws IOException {
                return tear(super.create(name));
            }

            private DiskFile tear(DiskFile file) {
                return new ForwardingFile(file) {
                    private long from = Long.MAX_VALUE;
                    private long to;

                    @Override
                    public void write(ByteBuffer source, long position) throws IOException {
                        if (source.mismatch(ByteBuffer.allocate(source.remaining())) >= 0) {
                            from = Math.min(from, position);
                            to = position + source.remaining();
                        }
                        super.write(source, position);
                    }

                    @Override
                    public void force(boolean metadata) throws IOException {
                        if (to - from > 7L * block) {
                            super.write(ByteBuffer.allocate(block), from + (long) lostBlock * block);
                            throw new IOException("the power fails");
                        }
                        from = Long.MAX_VALUE;
                        super.force(metadata);
                    }
                };
            }
        };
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
    void anUnfinishedCompactionDoesNotUndoAReturnUnderTheReleasedVersion() throws IOException {
        try (SegmentedLog log = SegmentedLog.open(disk, OWNER, OPTIONS)) {
            // The twin of the removal would be entry 4, and its filler entry 3.
            byte[] removal = ByteBuffer.allocate(28)
                    .putLong(MOVES.value())
                    .putLong(0)
                    .putInt(1)
                    .putInt(3)
                    .putInt(2)
                    .array();
            List<Entry> entries = List.of(Entry.command(1, 1, removal), released(2, MOVES, 7));
            log.write(new WriteBatch(1, new HardState(1, NodeId.NONE), WriteBatch.KEEP_ALL, entries));
            log.sync();
        }
        try (GroupCatalog catalog = open()) {
            assertThat(catalog.groups()).containsExactly(MOVES);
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
