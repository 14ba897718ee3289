package io.jangada.verify.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.api.ClusterId;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.node.NodeParsers;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.device.MemoryDisk;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.format.FolderIdentity;
import io.jangada.storage.format.FolderOwner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Values and files that several targets use. */
final class Samples {
    static final NodeId ONE = NodeId.of(1);
    static final NodeId TWO = NodeId.of(2);
    static final NodeId THREE = NodeId.of(3);
    static final LogIdentity OWNER = new LogIdentity(new ClusterId(7), ONE);
    static final FolderIdentity FOLDER = new FolderIdentity(new FolderOwner(OWNER.cluster(), ONE), 5);
    static final LogOptions LOG_OPTIONS = LogOptions.DEFAULT
            .withSegmentBytes(16 << 10)
            .withWriteBufferBytes(4 << 10)
            .withSpareSegments(0)
            .deterministic(FOLDER.folderId());

    /** A membership in which each list has an element. */
    static final Membership MEMBERSHIP = new Membership(
            List.of(ONE, TWO),
            List.of(THREE),
            List.of(ONE),
            new TreeMap<>(Map.of(THREE, TWO)),
            new TreeMap<>(Map.of(TWO, MemberInfo.at("b:2"))),
            9);

    private Samples() {}

    /** Returns an entry of each type, from this index on. */
    static List<Entry> entries(long index, long term) {
        return List.of(
                Entry.time(index, term, 1_000),
                Entry.command(index + 1, term, "abc".getBytes(UTF_8)),
                Entry.membership(index + 2, term, MEMBERSHIP),
                new Entry(index + 3, term, EntryType.RESTORE, NodeParsers.restorePiece()));
    }

    static SegmentedLog emptyLog() {
        try {
            return SegmentedLog.open(new MemoryDisk(), OWNER, LOG_OPTIONS);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static byte[] read(Disk disk, String name) throws IOException {
        try (DiskFile file = disk.open(name)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
            file.read(bytes, 0);
            return bytes.array();
        }
    }

    static void write(Disk disk, String name, byte[] content) throws IOException {
        if (disk.list().contains(name)) {
            disk.delete(name);
        }
        try (DiskFile file = disk.create(name)) {
            file.write(ByteBuffer.wrap(content), 0);
        }
    }
}
