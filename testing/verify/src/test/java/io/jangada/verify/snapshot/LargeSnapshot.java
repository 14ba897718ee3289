package io.jangada.verify.snapshot;

import io.jangada.api.ClusterId;
import io.jangada.api.StateFile;
import io.jangada.api.StateSnapshot;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.kv.BackupState;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.RangeRequest;
import io.jangada.server.data.BackupFile;
import io.jangada.server.data.BackupHeader;
import io.jangada.server.data.BackupInfo;
import io.jangada.server.data.BackupWriter;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SnapshotFiles;
import io.jangada.storage.SnapshotOptions;
import io.jangada.verify.process.TreeRemoval;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A program that transfers a large state in all supported ways, with little memory: into a snapshot, in pieces to
 * another node, into a store, as files to another store, as only the changed files, into a backup, and out of the
 * backup.
 *
 * <p>Arguments: the folder to work in and the size of the state in MiB. The last line of the output starts with
 * {@code DONE} if everything succeeded.
 */
final class LargeSnapshot {
    private static final ClusterId CLUSTER = new ClusterId(7);
    private static final NodeId FIRST = NodeId.of(1);
    private static final NodeId SECOND = NodeId.of(2);
    private static final MembershipAt MEMBERS = new MembershipAt(0, Membership.ofVoters(FIRST, SECOND));
    private static final int PIECE_BYTES = 1 << 20;

    private final Path folder;
    private final GeneratedState state;
    private long lastNanos = System.nanoTime();

    private LargeSnapshot(Path folder, GeneratedState state) {
        this.folder = folder;
        this.state = state;
    }

    public static void main(String[] args) throws IOException {
        LargeSnapshot run = new LargeSnapshot(Path.of(args[0]), new GeneratedState(Integer.parseInt(args[1])));
        SnapshotMeta meta = run.takeAndTransfer();
        run.restoreIntoStore(meta);
        run.transferFiles();
        BackupInfo saved = run.save();
        TreeRemoval.remove(run.folder.resolve("kv"));
        run.restoreFromBackup(saved);
        System.out.printf(
                "DONE: %d bytes in a heap of %d MiB%n",
                meta.sizeBytes(), Runtime.getRuntime().maxMemory() >> 20);
    }

    private SnapshotMeta takeAndTransfer() throws IOException {
        SnapshotMeta meta;
        Path first = folder.resolve("first");
        try (SegmentedLog log = log(first, FIRST);
                SnapshotFiles snapshots = SnapshotFiles.open(log, SnapshotOptions.DEFAULT)) {
            meta = snapshots.take(GeneratedState.INDEX, GeneratedState.TERM, MEMBERS, state);
            printTime("snapshot taken");
            try (SegmentedLog other = log(folder.resolve("second"), SECOND);
                    SnapshotFiles to = SnapshotFiles.open(other, SnapshotOptions.DEFAULT)) {
                transfer(meta, snapshots, to);
            }
            printTime("snapshot transferred");
        }
        TreeRemoval.remove(first);
        return meta;
    }

    /** Transfers a snapshot and returns the number of bytes sent. */
    private static long transfer(SnapshotMeta meta, SnapshotFiles from, SnapshotFiles to) throws IOException {
        SnapshotOutcome outcome = SnapshotOutcome.WANTS_MORE;
        long offset = 0;
        long sent = 0;
        while (outcome == SnapshotOutcome.WANTS_MORE) {
            byte[] piece = from.read(meta, offset, PIECE_BYTES);
            sent += piece.length;
            var staged = to.stage(new SnapshotRequest(FIRST, SECOND, GeneratedState.TERM, meta, offset, piece));
            outcome = staged.outcome();
            offset = staged.nextOffset();
        }
        require(outcome == SnapshotOutcome.INSTALLED, "the last piece installs the snapshot, outcome " + outcome);
        return sent;
    }

    /**
     * Transfers a snapshot that consists of the files of the store: first all files, then, after a small change of the
     * state, only the changed ones.
     */
    private void transferFiles() throws IOException {
        try (SegmentedLog log = log(folder.resolve("first"), FIRST);
                SnapshotFiles from = SnapshotFiles.open(log, SnapshotOptions.DEFAULT);
                KeyValueStore store = KeyValueStore.onDisk(folder.resolve("kv"));
                SegmentedLog otherLog = log(folder.resolve("third"), SECOND);
                SnapshotFiles to = SnapshotFiles.open(otherLog, SnapshotOptions.DEFAULT);
                KeyValueStore other = KeyValueStore.onDisk(folder.resolve("other-kv"))) {
            awaitRest(store);
            printTime("store compacted");
            SnapshotMeta whole = takeFiles(store, from);
            printTime("snapshot of files taken");
            long first = transfer(whole, from, to);
            require(first == whole.sizeBytes(), "the first transfer sends all files: " + first + " of " + whole);
            printTime("all files transferred");
            restoreFiles(other, to, whole);
            requireValues(other);
            printTime("files restored into another store");
            Bytes key = Bytes.wrap(GeneratedState.key(state.keys() / 2));
            store.apply(
                    GeneratedState.INDEX + 1,
                    GeneratedState.TERM,
                    KvCommands.encode(new PutRequest(key, Bytes.of("changed"), 0, false, false, false)));
            store.batchApplied(GeneratedState.INDEX + 1);
            SnapshotMeta changed = takeFiles(store, from);
            printTime("second snapshot of files taken");
            long second = transfer(changed, from, to);
            require(
                    second < changed.sizeBytes() / 3,
                    "the second transfer sends only changed files: " + second + " bytes of " + changed);
            printTime("changed files transferred, " + second + " of " + changed.sizeBytes() + " bytes,");
            restoreFiles(other, to, changed);
            byte[] value = other.range(RangeRequest.of(key, Bytes.EMPTY))
                    .kvs()
                    .get(0)
                    .value()
                    .array();
            require(Arrays.equals(value, Bytes.of("changed").array()), "the other store has the new value");
            require(other.revision() == state.revision() + 1, "the other store has the new revision");
            printTime("changed files restored");
        }
        for (String used : new String[] {"first", "third", "other-kv"}) {
            TreeRemoval.remove(folder.resolve(used));
        }
    }

    /**
     * Waits until the store has stopped compacting its files after it was filled. Otherwise each snapshot would contain
     * new files.
     */
    private static void awaitRest(KeyValueStore store) throws IOException {
        List<String> before = List.of();
        List<String> now = tables(store);
        for (int looks = 0; !now.equals(before); looks++) {
            require(looks < 60, "the store stops compacting its files within a minute");
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
            before = now;
            now = tables(store);
        }
    }

    private static List<String> tables(KeyValueStore store) throws IOException {
        try (StateSnapshot held = store.snapshot().orElseThrow()) {
            return held.files().stream()
                    .map(StateFile::name)
                    .filter(name -> name.endsWith(".sst") || name.endsWith(".blob"))
                    .sorted()
                    .toList();
        }
    }

    private static SnapshotMeta takeFiles(KeyValueStore store, SnapshotFiles into) throws IOException {
        try (StateSnapshot held = store.snapshot().orElseThrow()) {
            SnapshotMeta meta = into.take(store.lastApplied(), GeneratedState.TERM, MEMBERS, held);
            require(meta.inFiles(), "the snapshot consists of files");
            return meta;
        }
    }

    private static void restoreFiles(KeyValueStore store, SnapshotFiles from, SnapshotMeta meta) throws IOException {
        try (SnapshotStore.HeldFiles held = from.openFiles(meta)) {
            store.restoreFiles(meta.index(), meta.term(), held.files());
        }
    }

    private void restoreIntoStore(SnapshotMeta meta) throws IOException {
        Path second = folder.resolve("second");
        try (SegmentedLog log = log(second, SECOND);
                SnapshotFiles snapshots = SnapshotFiles.open(log, SnapshotOptions.DEFAULT);
                KeyValueStore store = KeyValueStore.onDisk(folder.resolve("kv"))) {
            printTime("snapshot verified at the start");
            require(snapshots.newest().filter(meta::equals).isPresent(), "the snapshot exists after a restart");
            try (InputStream in = snapshots.open(meta)) {
                store.restore(meta.index(), meta.term(), in);
            }
            printTime("snapshot restored into a store");
            requireValues(store);
        }
        TreeRemoval.remove(second);
    }

    private BackupInfo save() throws IOException {
        try (KeyValueStore store = KeyValueStore.onDisk(folder.resolve("kv"))) {
            BackupInfo saved = new BackupFile(folder.resolve("backup")).save(() -> stream(store), false);
            printTime("backup saved");
            require(saved.state().keys() == state.keys(), "all keys are in the backup: " + saved);
            require(saved.header().revision() == state.revision() + 1, "the revision is in the backup: " + saved);
            return saved;
        }
    }

    /** Streams a backup from another thread, as a server does for its client. */
    private static InputStream stream(KeyValueStore store) throws IOException {
        PipedInputStream in = new PipedInputStream(PIECE_BYTES);
        PipedOutputStream out = new PipedOutputStream(in);
        Thread writer = new Thread(
                () -> {
                    try (out;
                            BackupState held = store.backup()) {
                        BackupHeader header = new BackupHeader(
                                CLUSTER, SECOND, held.appliedIndex(), held.appliedTerm(), held.revision(), 1);
                        BackupWriter.write(header, held::writeTo, out);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                "backup");
        writer.start();
        return in;
    }

    private void restoreFromBackup(BackupInfo saved) throws IOException {
        Path fresh = folder.resolve("fresh");
        try (SegmentedLog log = log(fresh, FIRST);
                SnapshotFiles snapshots = SnapshotFiles.open(log, SnapshotOptions.DEFAULT)) {
            new BackupFile(folder.resolve("backup"))
                    .restore(
                            folder,
                            (header, content) ->
                                    snapshots.take(header.index(), header.term(), MEMBERS, new Written(content)));
            printTime("snapshot restored from the backup");
            SnapshotMeta meta = snapshots.newest().orElseThrow();
            require(meta.fingerprint() == saved.fingerprint(), "the fingerprint is the same: " + meta);
        }
    }

    private record Written(BackupWriter.Content content) implements StateSnapshot {
        @Override
        public void writeTo(OutputStream out) throws IOException {
            content.writeTo(out);
        }

        @Override
        public void close() {
            // There is nothing to release.
        }
    }

    private void requireValues(KeyValueStore store) {
        for (int key : new int[] {0, state.keys() / 2, state.keys() - 1}) {
            RangeRequest read = RangeRequest.of(Bytes.wrap(GeneratedState.key(key)), Bytes.EMPTY);
            byte[] value = store.range(read).kvs().get(0).value().array();
            require(Arrays.equals(value, GeneratedState.value(key)), "key " + key + " has its value");
        }
    }

    private static SegmentedLog log(Path path, NodeId node) throws IOException {
        return SegmentedLog.open(path, new LogIdentity(CLUSTER, node), LogOptions.DEFAULT.withSegmentBytes(1 << 20));
    }

    private void printTime(String what) {
        long now = System.nanoTime();
        System.out.printf("%s in %d ms%n", what, (now - lastNanos) / 1_000_000);
        lastNanos = now;
    }

    private static void require(boolean holds, String what) {
        if (!holds) {
            throw new IllegalStateException("Check failed: " + what);
        }
    }
}
