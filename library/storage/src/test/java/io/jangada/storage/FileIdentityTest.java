package io.jangada.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.ClusterId;
import io.jangada.api.StateFile;
import io.jangada.api.StateSnapshot;
import io.jangada.api.spi.Backup;
import io.jangada.api.spi.SnapshotStore.HeldFiles;
import io.jangada.api.spi.SnapshotStore.Staged;
import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.storage.device.ForwardingDisk;
import io.jangada.storage.device.RealDisk;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.file.FileNames;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** State files without a digest: a file keeps its identity, and no other file gets it. */
class FileIdentityTest {
    private static final MembershipAt MEMBERS = new MembershipAt(2, Membership.ofVoters(NodeId.of(1), NodeId.of(2)));
    private static final int CHUNK_BYTES = 1_000;

    private final Path base;
    private final List<TestNode> nodes = new ArrayList<>();
    private final TestNode leader;
    private final TestNode follower;

    FileIdentityTest(@TempDir Path base) throws IOException {
        this.base = base;
        this.leader = new TestNode("leader", 1);
        this.follower = new TestNode("follower", 2);
    }

    @AfterEach
    void close() throws IOException {
        for (TestNode node : nodes) {
            node.close();
        }
    }

    private final class TestNode {
        final Path folder;
        final Path state;
        final LogIdentity owner;
        /** The state files that were opened or created since the start. */
        final List<String> accessed = new ArrayList<>();

        SegmentedLog log;
        SnapshotFiles snapshots;

        TestNode(String name, long id) throws IOException {
            this.folder = base.resolve(name);
            this.state = Files.createDirectory(base.resolve(name + "-state"));
            this.owner = new LogIdentity(new ClusterId(0xc1), NodeId.of(id));
            this.log = openLog();
            this.snapshots = SnapshotFiles.open(log, SnapshotOptions.DEFAULT.withChunkBytes(CHUNK_BYTES));
            nodes.add(this);
        }

        private SegmentedLog openLog() throws IOException {
            ForwardingDisk recording = new ForwardingDisk(RealDisk.open(folder)) {
                @Override
                public DiskFile open(String name) throws IOException {
                    return super.open(recorded(name));
                }

                @Override
                public DiskFile create(String name) throws IOException {
                    return super.create(recorded(name));
                }
            };
            return SegmentedLog.open(recording, owner, LogOptions.DEFAULT.withSegmentBytes(16 << 10));
        }

        private String recorded(String name) {
            if (name.contains("part")) {
                accessed.add(name);
            }
            return name;
        }

        void restart(int chunkBytes) throws IOException {
            close();
            log = openLog();
            snapshots = SnapshotFiles.open(log, SnapshotOptions.DEFAULT.withChunkBytes(chunkBytes));
            accessed.clear();
        }

        void close() throws IOException {
            snapshots.close();
            log.close();
        }

        /** Replaces a file of the state with a new one. */
        StateFile write(String name, byte[] content) throws IOException {
            Files.deleteIfExists(state.resolve(name));
            return StateFile.at(Files.write(state.resolve(name), content)).withoutDigest();
        }

        SnapshotMeta take(long index, StateFile... files) throws IOException {
            return snapshots.take(index, 3, MEMBERS, new FileState(List.of(files)));
        }

        /** Receives a snapshot, and returns the number of bytes that were sent after its manifest. */
        long receive(SnapshotMeta meta, TestNode sender) throws IOException {
            long sent = 0;
            Staged staged = stage(meta, 0, sender.snapshots.read(meta, 0, meta.manifestBytes()));
            while (staged.outcome() == SnapshotOutcome.WANTS_MORE) {
                byte[] piece = sender.snapshots.read(meta, staged.nextOffset(), 500);
                sent += piece.length;
                staged = stage(meta, staged.nextOffset(), piece);
            }
            assertThat(staged.outcome()).isEqualTo(SnapshotOutcome.INSTALLED);
            return sent;
        }

        private Staged stage(SnapshotMeta meta, long offset, byte[] piece) throws IOException {
            return snapshots.stage(new SnapshotRequest(NodeId.of(1), NodeId.of(2), 3, meta, offset, piece));
        }

        byte[] firstFile(SnapshotMeta meta) throws IOException {
            try (HeldFiles held = snapshots.openFiles(meta);
                    InputStream in = held.files().get(0).open()) {
                return in.readAllBytes();
            }
        }

        List<String> parts() throws IOException {
            try (Stream<Path> all = Files.list(folder)) {
                return FileNames.partsIn(
                        all.map(path -> String.valueOf(path.getFileName())).toList());
            }
        }
    }

    private record FileState(List<StateFile> files) implements StateSnapshot {
        @Override
        public void writeTo(OutputStream out) {
            // an empty stream
        }

        @Override
        public void close() {
            // nothing to close
        }
    }

    /** Returns random chunks that end with their own CRC-32C. All such chunks have the same checksum. */
    private static byte[] content(int seed, int chunks) {
        byte[] bytes = new byte[chunks * CHUNK_BYTES];
        new Random(seed).nextBytes(bytes);
        for (int at = 0; at < bytes.length; at += CHUNK_BYTES) {
            CRC32C crc = new CRC32C();
            crc.update(bytes, at, CHUNK_BYTES - 4);
            ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).putInt(at + CHUNK_BYTES - 4, (int) crc.getValue());
        }
        return bytes;
    }

    @Test
    void aLinkedFileIsReadOnceAndSentOnce() throws IOException {
        StateFile old = leader.write("old", content(1, 9));
        SnapshotMeta first = leader.take(7, old);
        assertThat(leader.accessed).containsExactly(FileNames.PART_STAGED);
        assertThat(follower.receive(first, leader)).isEqualTo(9_000);
        assertThat(leader.take(8).inFiles()).isFalse();
        leader.restart(CHUNK_BYTES);
        leader.take(9, old);
        assertThat(leader.accessed).isEmpty();
        assertThat(follower.receive(leader.take(10, old, leader.write("new", content(2, 2))), leader))
                .isEqualTo(2_000);
    }

    @Test
    void aReceivedFileKeepsItsIdentity() throws IOException {
        SnapshotMeta meta = leader.take(7, leader.write("one", content(1, 9)));
        follower.receive(meta, leader);
        Path linked = follower.state.resolve("one");
        try (HeldFiles held = follower.snapshots.openFiles(meta)) {
            Files.createLink(linked, held.files().get(0).path().orElseThrow());
        }
        follower.restart(CHUNK_BYTES);
        SnapshotMeta own = follower.take(8, StateFile.at(linked).withoutDigest());
        assertThat(follower.accessed).isEmpty();
        assertThat(leader.receive(own, follower)).isZero();
    }

    @Test
    void aFileThatCannotBeLinkedIsStoredOnce() throws IOException {
        StateFile file = StateFile.of("one", content(1, 9)).withoutDigest();
        follower.receive(leader.take(7, file), leader);
        leader.restart(CHUNK_BYTES);
        SnapshotMeta second = leader.take(8, file);
        assertThat(leader.accessed).as("compared, not written").isEqualTo(leader.parts());
        assertThat(follower.receive(second, leader)).isZero();
    }

    @Test
    void aCopyKeepsTheIdentityAndIsComparedOnce() throws IOException {
        leader.take(7, leader.write("one", content(1, 9)));
        List<String> parts = leader.parts();
        StateFile copy = leader.write("one", content(1, 9));
        leader.take(8, copy);
        leader.accessed.clear();
        leader.take(9, copy);
        assertThat(leader.accessed).isEmpty();
        assertThat(leader.parts()).isEqualTo(parts);
    }

    @Test
    void aReplacedFileWithEqualNameSizeAndChecksumsIsAnotherFile() throws IOException {
        SnapshotMeta first = leader.take(7, leader.write("one", content(1, 3)));
        follower.receive(first, leader);
        SnapshotMeta second = leader.take(8, leader.write("one", content(2, 3)));
        follower.receive(second, leader);
        for (TestNode node : nodes) {
            assertThat(node.firstFile(first)).isEqualTo(content(1, 3));
            assertThat(node.firstFile(second)).isEqualTo(content(2, 3));
        }
    }

    /** A restored group and a copy of a data folder can repeat a node id and an index. */
    @Test
    void nodesWithTheSameIdAssignDifferentIdentities() throws IOException {
        TestNode twin = new TestNode("twin", 1);
        follower.receive(leader.take(7, leader.write("one", content(1, 3))), leader);
        StateFile other = twin.write("one", content(2, 3));
        twin.take(7, other);
        SnapshotMeta meta = twin.take(8, other);
        follower.receive(meta, twin);
        assertThat(follower.firstFile(meta)).isEqualTo(content(2, 3));
    }

    @Test
    void aDamagedOrMissingCopyIsNotUsedAgain() throws IOException {
        StateFile file = StateFile.of("one", content(1, 3)).withoutDigest();
        long index = 7;
        leader.take(index, file);
        for (byte[] damaged : List.of(new byte[3_000], content(1, 2), content(1, 4))) {
            for (String part : leader.parts()) {
                Files.write(leader.folder.resolve(part), damaged);
            }
            assertThat(leader.firstFile(leader.take(++index, file))).isEqualTo(content(1, 3));
        }
        for (String part : leader.parts()) {
            Files.delete(leader.folder.resolve(part));
        }
        assertThat(leader.firstFile(leader.take(++index, file))).isEqualTo(content(1, 3));
    }

    @Test
    void aFileThatNeedsADigestAgainGetsOne() throws Exception {
        leader.take(7, leader.write("one", content(1, 3)));
        SnapshotMeta meta = leader.take(8, StateFile.at(leader.state.resolve("one")));
        assertThat(HexFormat.of().formatHex(leader.snapshots.read(meta, 0, meta.manifestBytes())))
                .contains(HexFormat.of()
                        .formatHex(MessageDigest.getInstance("SHA-256").digest(content(1, 3))));
    }

    @Test
    void theChunkSizeCanChangeBetweenSnapshots() throws IOException {
        StateFile assigned = leader.write("one", content(1, 3));
        StateFile digested = StateFile.at(Files.write(leader.state.resolve("two"), content(2, 3)));
        leader.take(7, assigned, digested);
        leader.restart(512);
        SnapshotMeta meta = leader.take(8, assigned, digested);
        leader.restart(512);
        assertThat(leader.snapshots.newest()).contains(meta);
        assertThat(follower.receive(meta, leader)).isEqualTo(6_000);
    }

    @Test
    void failedSnapshotsLeaveNoFiles() throws IOException {
        StateFile old = leader.write("old", content(1, 3));
        SnapshotMeta meta = leader.take(7, old);
        List<String> parts = leader.parts();
        StateFile added = leader.write("new", content(2, 3));
        StateFile missing = StateFile.at(leader.state.resolve("missing"));
        assertThatThrownBy(() -> leader.take(8, old, added, missing)).isInstanceOf(IOException.class);
        assertThat(leader.parts()).isEqualTo(parts);
        assertThat(leader.firstFile(meta)).isEqualTo(content(1, 3));
    }

    @Test
    void everyByteOfAnExportIsVerified() throws IOException {
        byte[] content = new byte[2_345];
        new Random(1).nextBytes(content);
        SnapshotMeta meta = leader.take(7, leader.write("empty", new byte[0]), leader.write("one", content));
        byte[] export = PortableSnapshot.export(leader.snapshots, meta).readAllBytes();
        for (int pieceBytes : new int[] {1, 333, CHUNK_BYTES, 5_000}) {
            assertThat(restore(export, pieceBytes)).isEqualTo(content);
            for (int at = export.length - 1; at >= export.length - content.length; at -= 7) {
                byte[] bad = export.clone();
                bad[at] ^= 4;
                assertThatThrownBy(() -> restore(bad, pieceBytes)).hasMessageContaining("its file one does not match");
            }
        }
    }

    private static byte[] restore(byte[] export, int pieceBytes) throws IOException {
        Backup backup = PortableSnapshot.asBackup(new ByteArrayInputStream(export));
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (Backup.Piece piece = backup.next(pieceBytes); piece != null; piece = backup.next(pieceBytes)) {
            all.write(piece.bytes());
        }
        return all.toByteArray();
    }
}
