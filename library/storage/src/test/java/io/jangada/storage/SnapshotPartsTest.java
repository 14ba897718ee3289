package io.jangada.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.ClusterId;
import io.jangada.api.StateFile;
import io.jangada.api.StateSnapshot;
import io.jangada.api.spi.SnapshotStore.HeldFiles;
import io.jangada.api.spi.SnapshotStore.Staged;
import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.storage.device.RealDisk;
import io.jangada.storage.device.UnreadableDisk;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.file.FileNames;
import io.jangada.storage.snapshot.SnapshotRecovery;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Snapshots that consist of files: they are linked instead of copied, stored once, and sent only if they are missing.
 */
class SnapshotPartsTest {
    private static final LogOptions OPTIONS =
            LogOptions.DEFAULT.withSegmentBytes(16 << 10).deterministic(0xf01d);
    private static final SnapshotOptions SMALL = SnapshotOptions.DEFAULT.withChunkBytes(1_000);
    private static final MembershipAt MEMBERS = new MembershipAt(2, Membership.ofVoters(NodeId.of(1), NodeId.of(2)));

    private final Path base;
    private final Path states;
    private final TestNode sender;
    private final TestNode receiver;

    SnapshotPartsTest(@TempDir Path base) throws IOException {
        this.base = base;
        this.states = Files.createDirectory(base.resolve("states"));
        this.sender = new TestNode(base.resolve("sender"), 1);
        this.receiver = new TestNode(base.resolve("receiver"), 2);
    }

    @AfterEach
    void close() throws IOException {
        sender.close();
        receiver.close();
    }

    /** The log and the snapshots of a node. */
    private static final class TestNode {
        final Path folder;
        final LogIdentity owner;
        SegmentedLog log;
        SnapshotFiles snapshots;
        /** The number of bytes that were sent to this node. */
        long received;

        TestNode(Path folder, long node) throws IOException {
            this.folder = folder;
            this.owner = new LogIdentity(new ClusterId(0xc1), NodeId.of(node));
            this.log = SegmentedLog.open(folder, owner, OPTIONS);
            this.snapshots = SnapshotFiles.open(log, SMALL);
        }

        void reopen() throws IOException {
            close();
            log = SegmentedLog.open(folder, owner, OPTIONS);
            snapshots = SnapshotFiles.open(log, SMALL);
        }

        void close() throws IOException {
            snapshots.close();
            log.close();
        }

        List<String> files(String ending) throws IOException {
            try (Stream<Path> all = Files.list(folder)) {
                return all.map(path -> path.getFileName().toString())
                        .filter(name -> name.endsWith(ending))
                        .sorted()
                        .toList();
            }
        }

        /** Receives up to this number of pieces. Returns whether the snapshot is complete. */
        boolean receive(SnapshotMeta meta, TestNode sender, int maxBytes, int pieces) throws IOException {
            Staged staged = snapshots.stage(piece(meta, 0, new byte[0]));
            for (int i = 0; i < pieces && staged.outcome() == SnapshotOutcome.WANTS_MORE; i++) {
                byte[] bytes = sender.snapshots.read(meta, staged.nextOffset(), maxBytes);
                received += bytes.length;
                staged = snapshots.stage(piece(meta, staged.nextOffset(), bytes));
            }
            assertThat(staged.outcome()).isIn(SnapshotOutcome.WANTS_MORE, SnapshotOutcome.INSTALLED);
            return staged.outcome() == SnapshotOutcome.INSTALLED;
        }

        /** Returns the content of each file in hexadecimal digits. */
        Map<String, String> content(SnapshotMeta meta) throws IOException {
            Map<String, String> content = new TreeMap<>();
            try (HeldFiles held = snapshots.openFiles(meta)) {
                for (StateFile file : held.files()) {
                    try (InputStream in = file.open()) {
                        byte[] bytes = in.readAllBytes();
                        assertThat(Files.readAllBytes(file.path().orElseThrow()))
                                .isEqualTo(bytes);
                        assertThat(file.sizeBytes()).isEqualTo(bytes.length);
                        content.put(file.name(), hex(bytes));
                    }
                }
            }
            return content;
        }
    }

    private static SnapshotRequest piece(SnapshotMeta meta, long offset, byte[] bytes) {
        return new SnapshotRequest(NodeId.of(1), NodeId.of(2), 3, meta, offset, bytes);
    }

    private record FileState(List<StateFile> files) implements StateSnapshot {
        @Override
        public void writeTo(OutputStream out) {
            throw new AssertionError("a state of files is not written as a stream");
        }

        @Override
        public void close() {
            // nothing to close
        }
    }

    private Path file(String name, int seed, int bytes) throws IOException {
        return Files.write(states.resolve(name), bytes(seed, bytes));
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }

    private static byte[] bytes(int seed, int count) {
        byte[] bytes = new byte[count];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }

    private static StateSnapshot state(Path... files) {
        return new FileState(Stream.of(files).map(StateFile::at).toList());
    }

    private static SnapshotMeta take(TestNode node, long index, Path... files) throws IOException {
        return node.snapshots.take(index, 3, MEMBERS, state(files));
    }

    private static String partOf(TestNode node, Path file) throws IOException {
        for (String name : node.files(".part")) {
            if (Files.isSameFile(node.folder.resolve(name), file)) {
                return name;
            }
        }
        throw new AssertionError("no part is a link to " + file);
    }

    @Test
    void filesAreLinkedAndReadAsTheyWere() throws IOException {
        Path one = file("one", 1, 12_345);
        Path empty = file("empty", 2, 0);
        Path three = file("three", 3, 1_000);
        SnapshotMeta meta = take(sender, 7, one, empty, three);
        assertThat(meta.inFiles()).isTrue();
        assertThat(meta.sizeBytes()).isEqualTo(meta.manifestBytes() + 13_345L);
        partOf(sender, one);
        partOf(sender, three);
        Files.delete(one);
        for (int round = 0; round < 2; round++) {
            Map<String, String> content = sender.content(meta);
            assertThat(content).containsOnlyKeys("one", "empty", "three");
            assertThat(content.get("one")).isEqualTo(hex(bytes(1, 12_345)));
            assertThat(content.get("empty")).isEmpty();
            sender.reopen();
            assertThat(sender.snapshots.newest()).contains(meta);
        }
        assertThatThrownBy(() -> sender.snapshots.open(meta)).hasMessageContaining("consists of files");
    }

    @Test
    void aFileOfThePreviousSnapshotIsNotReadAgain() throws IOException {
        Path old = file("old", 1, 50_000);
        take(sender, 7, old);
        // If the file were read again, its digest would change.
        Path part = sender.folder.resolve(partOf(sender, old));
        byte[] content = Files.readAllBytes(part);
        Files.write(part, bytes(9, 50_000));
        SnapshotMeta second = take(sender, 8, old, file("new", 2, 10));
        Files.write(part, content);
        assertThat(sender.files(".part")).hasSize(2);
        assertThat(sender.content(second).get("old")).isEqualTo(hex(content));
    }

    @Test
    void aFileIsDeletedWithItsLastSnapshot() throws IOException {
        Path one = file("one", 1, 2_000);
        Path two = file("two", 2, 2_000);
        take(sender, 7, one);
        take(sender, 8, one, two);
        take(sender, 9, two);
        assertThat(sender.files(".part")).hasSize(2);
        take(sender, 10, two);
        assertThat(sender.files(".part")).containsExactly(partOf(sender, two));
        assertThat(Files.exists(one)).as("the state machine's own file").isTrue();
        Files.write(sender.folder.resolve("f".repeat(64) + ".part"), bytes(3, 10));
        sender.reopen();
        assertThat(sender.files(".part")).as("an unused file after a crash").containsExactly(partOf(sender, two));
    }

    @Test
    void onlyMissingFilesAreSent() throws IOException {
        Path large = file("large", 1, 300_000);
        Path small = file("small", 2, 5_000);
        SnapshotMeta first = take(sender, 7, large, small);
        assertThat(receiver.receive(first, sender, 10_000, Integer.MAX_VALUE)).isTrue();
        assertThat(receiver.received).isEqualTo(first.sizeBytes());
        assertThat(receiver.content(first)).isEqualTo(sender.content(first));
        receiver.received = 0;
        Path added = file("added", 3, 7_000);
        SnapshotMeta second = take(sender, 8, large, added);
        assertThat(receiver.receive(second, sender, 10_000, Integer.MAX_VALUE)).isTrue();
        assertThat(receiver.received).isBetween(second.manifestBytes() + 7_000L, second.manifestBytes() + 17_000L);
        assertThat(receiver.content(second).get("large")).isEqualTo(hex(bytes(1, 300_000)));
        assertThat(receiver.content(second).get("added")).isEqualTo(hex(bytes(3, 7_000)));
    }

    /**
     * Random states and sizes of pieces, interruptions, restarts of both nodes, and newer snapshots during a transfer.
     */
    @Test
    void randomTransfersArrive() throws IOException {
        Random random = new Random(11);
        List<Path> files = new ArrayList<>();
        int made = 0;
        for (int round = 0; round < 60; round++) {
            files.removeIf(file -> random.nextInt(4) == 0);
            for (int i = random.nextInt(4) + (files.isEmpty() ? 1 : 0); i > 0; i--) {
                int size = random.nextInt(5) == 0 ? random.nextInt(2) : random.nextInt(9_000);
                files.add(file("f" + made, made++, size));
            }
            SnapshotMeta meta = take(sender, 100 + round, files.toArray(Path[]::new));
            boolean arrived = false;
            // Some snapshots never arrive completely, because the next one replaces them.
            for (int part = random.nextInt(3) == 0 ? 1 : 20; part > 0 && !arrived; part--) {
                int pieces = part == 1 ? 2 : random.nextInt(12);
                arrived = receiver.receive(meta, sender, 1 + random.nextInt(3_000), pieces);
                if (random.nextInt(4) == 0) {
                    receiver.reopen();
                }
                if (random.nextInt(8) == 0) {
                    sender.reopen();
                }
            }
            if (arrived) {
                assertThat(receiver.content(meta)).as("round %d", round).isEqualTo(sender.content(meta));
                assertThat(receiver.files(".tmp")).doesNotContain(FileNames.PART_INCOMING, FileNames.SNAPSHOT_INCOMING);
            }
        }
        long last = 1_000;
        SnapshotMeta meta = take(sender, last, files.toArray(Path[]::new));
        assertThat(receiver.receive(meta, sender, 5_000, Integer.MAX_VALUE)).isTrue();
        take(sender, last + 1, files.toArray(Path[]::new));
        take(receiver, last + 1, files.toArray(Path[]::new));
        take(receiver, last + 2, files.toArray(Path[]::new));
        long distinct =
                files.stream().map(SnapshotPartsTest::contentOf).distinct().count();
        assertThat(sender.files(".part")).hasSize((int) distinct);
        assertThat(receiver.files(".part")).hasSize((int) distinct);
    }

    private static String contentOf(Path file) {
        try {
            return hex(Files.readAllBytes(file));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aTransferContinuesInsideAFileAfterARestart() throws IOException {
        SnapshotMeta meta = take(sender, 7, file("one", 1, 3_000), file("two", 2, 50_000));
        assertThat(receiver.receive(meta, sender, 5_000, 6)).isFalse();
        long before = receiver.received;
        receiver.reopen();
        assertThat(receiver.receive(meta, sender, 5_000, Integer.MAX_VALUE)).isTrue();
        // An incomplete chunk is sent again.
        assertThat(receiver.received).isBetween(meta.sizeBytes(), meta.sizeBytes() + 1_000);
        assertThat(before).isGreaterThan(25_000);
        assertThat(receiver.content(meta)).isEqualTo(sender.content(meta));
    }

    @Test
    void filesOfAnInterruptedTransferAreNotSentAgain() throws IOException {
        Path one = file("one", 1, 40_000);
        SnapshotMeta first = take(sender, 7, one, file("two", 2, 40_000));
        assertThat(receiver.receive(first, sender, 5_000, 12)).isFalse();
        receiver.received = 0;
        SnapshotMeta second = take(sender, 8, one, file("three", 3, 1_000));
        assertThat(receiver.receive(second, sender, 5_000, Integer.MAX_VALUE)).isTrue();
        assertThat(receiver.received).isLessThan(10_000);
        assertThat(receiver.files(".part")).hasSize(2);
    }

    @Test
    void contentThatDoesNotMatchTheManifestIsRejected() throws IOException {
        SnapshotMeta meta = take(sender, 7, file("one", 1, 3_500));
        byte[] all = sender.snapshots.read(meta, 0, Integer.MAX_VALUE);
        for (int at = 0; at < all.length; at += 7) {
            byte[] bad = all.clone();
            bad[at] ^= 4;
            receiver.snapshots.stage(piece(meta, 0, new byte[0]));
            assertThat(receiver.snapshots.stage(piece(meta, 0, bad)).outcome())
                    .as("byte %d", at)
                    .isEqualTo(SnapshotOutcome.REJECTED);
            assertThat(receiver.files(".tmp")).doesNotContain(FileNames.PART_INCOMING, FileNames.SNAPSHOT_INCOMING);
        }
        assertThat(receiver.receive(meta, sender, 900, Integer.MAX_VALUE)).isTrue();
    }

    @Test
    void aDamagedFileIsNeitherSentNorUsedAgain() throws IOException {
        Path one = file("one", 1, 9_000);
        SnapshotMeta meta = take(sender, 7, one);
        String part = partOf(sender, one);
        byte[] bytes = Files.readAllBytes(one);
        bytes[4_321] ^= 1;
        Files.write(one, bytes);
        assertThatThrownBy(() -> sender.snapshots.openFiles(meta))
                .isInstanceOf(CorruptSnapshotException.class)
                .hasMessageContaining(part + " in " + sender.folder.toRealPath() + " is damaged at offset 4000");
        assertThatThrownBy(() -> sender.snapshots.read(meta, meta.manifestBytes(), 9_000))
                .isInstanceOf(CorruptSnapshotException.class);
        assertThat(sender.snapshots.newest()).isEmpty();
        sender.reopen();
        assertThat(sender.snapshots.newest()).as("ignored after a start").isEmpty();
        assertThatThrownBy(() -> take(sender, 8, one)).hasMessageContaining(one + " of the state");
        assertThat(sender.files(".part")).as("kept until the next snapshot").hasSize(1);
        take(sender, 8, file("two", 2, 100));
        assertThat(sender.files(".part")).hasSize(1).doesNotContain(part);
    }

    /** Verifying a large snapshot would delay each start. */
    @Test
    void aLargeSnapshotIsVerifiedAtTheStartOnlyIfTheStateMachineNeedsIt() throws IOException {
        Path one = file("one", 1, 9_000);
        SnapshotMeta meta = take(sender, 5, one);
        byte[] bytes = Files.readAllBytes(one);
        bytes[4_321] ^= 1;
        Files.write(one, bytes);
        sender.snapshots.close();
        sender.snapshots = SnapshotFiles.open(sender.log, SMALL, new SnapshotRecovery.Needed(4, 1_000));
        assertThat(sender.snapshots.newest()).isEmpty();
        sender.snapshots.close();
        sender.snapshots = SnapshotFiles.open(sender.log, SMALL, new SnapshotRecovery.Needed(5, 1_000));
        assertThat(sender.snapshots.newest()).contains(meta);
        assertThatThrownBy(() -> sender.snapshots.openFiles(meta)).isInstanceOf(CorruptSnapshotException.class);
    }

    @Test
    void noSnapshotIsTakenOfADamagedFile() throws IOException {
        Path one = file("one", 1, 9_000);
        Path two = file("two", 2, 100);
        SnapshotMeta first = take(sender, 7, one, two);
        take(sender, 8, one, two);
        byte[] bytes = Files.readAllBytes(one);
        bytes[4_321] ^= 1;
        Files.write(one, bytes);
        assertThatThrownBy(() -> sender.snapshots.read(first, 0, 20_000)).isInstanceOf(CorruptSnapshotException.class);
        assertThatThrownBy(() -> take(sender, 9, one, two)).hasMessageContaining(one + " of the state");
    }

    @Test
    void aSnapshotWhoseFileIsMissingIsDamaged() throws IOException {
        Path one = file("one", 1, 9_000);
        take(sender, 7, one);
        Files.delete(sender.folder.resolve(partOf(sender, one)));
        sender.reopen();
        assertThat(sender.snapshots.newest()).isEmpty();
        try (LogInspection inspection = inspect()) {
            assertThat(inspection.snapshots())
                    .singleElement()
                    .satisfies(line -> assertThat(line.defect())
                            .contains("its state file one")
                            .contains("is missing"));
        }
    }

    /** An unreadable sector damages only the snapshot. The node can still start. */
    @Test
    void anUnreadableSectorDamagesOnlyTheSnapshot() throws IOException {
        Path one = file("one", 1, 9_000);
        SnapshotMeta meta = take(sender, 7, one);
        for (String name : List.of(FileNames.snapshot(meta), partOf(sender, one))) {
            sender.close();
            for (long at = 0; at < Files.size(sender.folder.resolve(name)); at += 512) {
                Disk disk = new UnreadableDisk(RealDisk.open(sender.folder), name, at, 512);
                try (SegmentedLog log = SegmentedLog.open(disk, sender.owner, OPTIONS);
                        SnapshotFiles snapshots = SnapshotFiles.open(log, SMALL)) {
                    assertThat(snapshots.newest()).as("%s at %d", name, at).isEmpty();
                }
            }
            sender.reopen();
            assertThat(sender.snapshots.newest()).as("readable again").contains(meta);
        }
    }

    private LogInspection inspect() throws IOException {
        sender.close();
        return LogInspection.open(sender.folder);
    }

    @Test
    void filesThatCannotBeLinkedAreCopied() throws IOException {
        StateFile unlinkable = new StateFile() {
            @Override
            public String name() {
                return "far";
            }

            @Override
            public long sizeBytes() {
                return 5_000;
            }

            @Override
            public InputStream open() throws IOException {
                return Files.newInputStream(base.resolve("states").resolve("far"));
            }

            @Override
            public Optional<Path> path() {
                return Optional.empty();
            }
        };
        Path far = file("far", 1, 5_000);
        SnapshotMeta meta = sender.snapshots.take(7, 3, MEMBERS, new FileState(List.of(unlinkable)));
        SnapshotMeta linked = take(receiver, 7, far);
        assertThat(meta).as("snapshots with the same content").isEqualTo(linked);
        assertThat(Files.isSameFile(
                        far, sender.folder.resolve(sender.files(".part").get(0))))
                .isFalse();
        assertThat(sender.content(meta).get("far")).isEqualTo(hex(bytes(1, 5_000)));
    }

    /** Windows cannot replace a file that is open. */
    @Test
    void aSnapshotWithAnEqualFileSucceedsWhileTheEarlierOneIsRead() throws IOException {
        SnapshotMeta first = take(sender, 7, file("a", 1, 5_000));
        Files.delete(states.resolve("a"));
        try (HeldFiles held = sender.snapshots.openFiles(first);
                InputStream reading = held.files().get(0).open()) {
            SnapshotMeta second = take(sender, 8, file("a", 1, 5_000));

            assertThat(sender.content(second)).containsEntry("a", hex(reading.readAllBytes()));
            assertThat(sender.files(".tmp")).doesNotContain("part.tmp");
        }
    }
}
