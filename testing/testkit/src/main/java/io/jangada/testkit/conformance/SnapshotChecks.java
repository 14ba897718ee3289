package io.jangada.testkit.conformance;

import static io.jangada.testkit.conformance.Expectations.require;
import static io.jangada.testkit.conformance.Expectations.requireEqual;
import static java.util.Objects.requireNonNull;

import io.jangada.api.StateFile;
import io.jangada.api.StateSnapshot;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.api.spi.SnapshotStore.Staged;
import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/** The rules of {@link SnapshotStore}. */
record SnapshotChecks(StoreFixture<? extends SnapshotStore> fixture) {
    private static final int PIECE_BYTES = 30_000;
    private static final int STATE_BYTES = 100_000;
    private static final long TERM = 3;
    private static final MembershipAt MEMBERS = new MembershipAt(2, SampleMessages.MEMBERSHIP);

    /** A state that is written as a stream. */
    private interface State extends StateSnapshot {
        @Override
        default void close() {}
    }

    private record FileState(List<StateFile> files) implements State {
        @Override
        public void writeTo(OutputStream out) {
            throw new AssertionError("take calls writeTo, although the state consists of files");
        }
    }

    List<ConformanceCheck> forStreams() {
        return List.of(
                new ConformanceCheck("the newest snapshot survives a restart", this::restart),
                new ConformanceCheck("a failed snapshot changes nothing", this::failedTake),
                new ConformanceCheck("a read respects its limits", this::limits),
                new ConformanceCheck("a received snapshot survives a restart", this::received),
                new ConformanceCheck("repeated and early pieces are ignored", this::disorder),
                new ConformanceCheck("a damaged transfer is rejected", this::damagedTransfer),
                new ConformanceCheck("an unfinished transfer is invisible and replaceable", this::unfinished),
                new ConformanceCheck("an open snapshot is not deleted", this::openSnapshot),
                new ConformanceCheck("transfers continue while a snapshot is written", this::concurrentTransfer));
    }

    List<ConformanceCheck> forStreamsAndFiles() {
        ConformanceCheck files = new ConformanceCheck("files are stored and transferred", this::files);
        return Stream.concat(forStreams().stream(), Stream.of(files)).toList();
    }

    private void restart(CheckScope scope) throws Exception {
        RestartableStore<SnapshotStore> store = open(scope);
        requireEqual("newest() of a new store", store.get().newest(), Optional.empty());
        // As text, index 9 sorts after index 10.
        take(store.get(), 9);
        SnapshotMeta taken = take(store.get(), 10);
        requireEqual("the snapshot", taken, new SnapshotMeta(10, TERM, MEMBERS, STATE_BYTES, taken.fingerprint()));
        requireEqual("a second snapshot of the same index", take(store.get(), 10), taken);
        // A local snapshot can finish after a newer one from the leader has arrived.
        take(store.get(), 8);
        requireNewest(store.get(), taken);
        requireNewest(store.restart(), taken);
    }

    private void failedTake(CheckScope scope) throws Exception {
        RestartableStore<SnapshotStore> store = open(scope);
        SnapshotMeta previous = take(store.get(), 10);
        State failing = out -> {
            out.write(new byte[2 * STATE_BYTES]);
            throw new IOException("a simulated failure of the state machine");
        };
        try {
            store.get().take(20, TERM, MEMBERS, failing);
            throw new AssertionError("take succeeds, although writeTo has thrown an exception");
        } catch (IOException expected) {
            requireNewest(store.get(), previous);
        }
        requireNewest(store.restart(), previous);
        requireNewest(store.get(), take(store.get(), 20));
    }

    private void limits(CheckScope scope) throws IOException {
        SnapshotStore store = open(scope).get();
        SnapshotMeta taken = take(store, 10);
        for (int offset : List.of(70_001, 0, STATE_BYTES - 1)) {
            byte[] piece = store.read(taken, offset, 100);
            int most = Math.min(100, STATE_BYTES - offset);
            require(
                    piece.length > 0 && piece.length <= most,
                    "read returns " + piece.length + " bytes, not 1 to " + most);
            requireBytes(
                    "read at " + offset,
                    piece,
                    Arrays.copyOfRange(content(10, STATE_BYTES), offset, offset + piece.length));
        }
        requireEqual("the length of a read at the end", store.read(taken, STATE_BYTES, 100).length, 0);
        SnapshotMeta unknown = new SnapshotMeta(7, TERM, MEMBERS, STATE_BYTES, 1);
        requireEqual("the length of a read of an unknown snapshot", store.read(unknown, 0, 100).length, 0);
    }

    private void received(CheckScope scope) throws Exception {
        SnapshotStore leader = open(scope).get();
        RestartableStore<SnapshotStore> follower = open(scope);
        for (int size : List.of(0, 1, (1 << 20) + 1)) {
            long index = (1L << 40) + size;
            SnapshotMeta taken = leader.take(index, TERM, MEMBERS, (State) out -> out.write(content(index, size)));
            requireEqual("sizeBytes", taken.sizeBytes(), (long) size);
            transfer(leader, follower.get(), taken);
            requireNewest(follower.get(), taken);
            requireNewest(follower.restart(), taken);
            Staged again = stage(follower.get(), taken, 0, new byte[0]);
            requireEqual("the outcome for a stored snapshot", again.outcome(), SnapshotOutcome.INSTALLED);
        }
    }

    private void disorder(CheckScope scope) throws IOException {
        SnapshotStore leader = open(scope).get();
        SnapshotStore follower = open(scope).get();
        SnapshotMeta taken = take(leader, 10);
        for (int offset : List.of(0, 0, 2 * PIECE_BYTES)) {
            byte[] piece = Arrays.copyOfRange(content(10, STATE_BYTES), offset, offset + PIECE_BYTES);
            requireEqual(
                    "the result for a piece at " + offset,
                    stage(follower, taken, offset, piece),
                    new Staged(SnapshotOutcome.WANTS_MORE, PIECE_BYTES));
        }
        transfer(leader, follower, taken);
        requireNewest(follower, taken);
    }

    private void damagedTransfer(CheckScope scope) throws IOException {
        SnapshotStore leader = open(scope).get();
        SnapshotStore follower = open(scope).get();
        SnapshotMeta previous = take(follower, 5);
        SnapshotMeta taken = take(leader, 10);
        byte[] damaged = content(10, STATE_BYTES);
        damaged[STATE_BYTES / 2]++;
        requireEqual("the outcome", stage(follower, taken, 0, damaged).outcome(), SnapshotOutcome.REJECTED);
        requireNewest(follower, previous);
        transfer(leader, follower, taken);
        requireNewest(follower, taken);
    }

    private void unfinished(CheckScope scope) throws Exception {
        SnapshotStore leader = open(scope).get();
        RestartableStore<SnapshotStore> follower = open(scope);
        SnapshotMeta previous = take(follower.get(), 5);
        SnapshotMeta abandoned = take(leader, 10);
        byte[] piece = leader.read(abandoned, 0, PIECE_BYTES);
        stage(follower.get(), abandoned, 0, piece);
        requireNewest(follower.get(), previous);
        requireNewest(follower.restart(), previous);
        stage(follower.get(), abandoned, 0, piece);
        SnapshotMeta next = take(leader, 20);
        transfer(leader, follower.get(), next);
        requireNewest(follower.get(), next);
    }

    private void openSnapshot(CheckScope scope) throws IOException {
        SnapshotStore store = open(scope).get();
        try (InputStream in = store.open(take(store, 10))) {
            for (int index = 11; index <= 15; index++) {
                take(store, index);
            }
            requireBytes("the open stream", in.readAllBytes(), content(10, STATE_BYTES));
        }
    }

    private void concurrentTransfer(CheckScope scope) throws Exception {
        SnapshotStore other = open(scope).get();
        SnapshotStore store = open(scope).get();
        SnapshotMeta sent = take(store, 10);
        State slow = out -> {
            byte[] content = content(30, STATE_BYTES);
            out.write(content, 0, PIECE_BYTES);
            Future<?> transfers = scope.inBackground(() -> {
                requireNewest(store, sent);
                transfer(store, other, sent);
                SnapshotMeta received = take(other, 20);
                transfer(other, store, received);
                requireNewest(store, received);
                return true;
            });
            try {
                transfers.get();
            } catch (InterruptedException | ExecutionException e) {
                throw new AssertionError("a call during take has failed: " + e.getMessage(), e);
            }
            out.write(content, PIECE_BYTES, STATE_BYTES - PIECE_BYTES);
        };
        requireNewest(store, store.take(30, TERM, MEMBERS, slow));
    }

    private void files(CheckScope scope) throws Exception {
        RestartableStore<SnapshotStore> leader = open(scope);
        RestartableStore<SnapshotStore> follower = open(scope);
        for (int index = 10; index <= 12; index++) {
            Map<String, byte[]> contents =
                    Map.of("same", content(1, STATE_BYTES), "changed", content(index, 500), "empty", new byte[0]);
            Path onDisk = Files.write(scope.newFolder().resolve("same"), content(1, STATE_BYTES));
            List<StateFile> files = List.of(
                    StateFile.of("changed", content(index, 500)).withoutDigest(),
                    StateFile.of("empty", new byte[0]),
                    StateFile.at(onDisk));
            SnapshotMeta taken = leader.get().take(index, TERM, MEMBERS, new FileState(files));
            Files.delete(onDisk);
            require(taken.inFiles(), "manifestBytes is 0 for a snapshot of files");
            transfer(leader.restart(), follower.get(), taken);
            requireFiles(leader.get(), taken, contents);
            requireFiles(follower.restart(), taken, contents);
        }
    }

    private static void requireFiles(SnapshotStore store, SnapshotMeta snapshot, Map<String, byte[]> contents)
            throws IOException {
        requireEqual("newest()", store.newest(), Optional.of(snapshot));
        try (SnapshotStore.HeldFiles held = store.openFiles(snapshot)) {
            requireEqual(
                    "the list of files",
                    held.files().stream().map(StateFile::name).sorted().toList(),
                    contents.keySet().stream().sorted().toList());
            for (StateFile file : held.files()) {
                try (InputStream in = file.open()) {
                    requireBytes(
                            "the file " + file.name(), in.readAllBytes(), requireNonNull(contents.get(file.name())));
                }
            }
        }
    }

    private RestartableStore<SnapshotStore> open(CheckScope scope) throws IOException {
        return new RestartableStore<>(scope, fixture);
    }

    private static byte[] content(long index, long size) {
        return CheckScope.bytes(index, Math.toIntExact(size));
    }

    private static SnapshotMeta take(SnapshotStore store, long index) throws IOException {
        return store.take(index, TERM, MEMBERS, (State) out -> out.write(content(index, STATE_BYTES)));
    }

    private static Staged stage(SnapshotStore store, SnapshotMeta snapshot, long offset, byte[] piece)
            throws IOException {
        return store.stage(new SnapshotRequest(NodeId.of(1), NodeId.of(2), TERM, snapshot, offset, piece));
    }

    /** Sends a snapshot as a leader does: an empty piece first asks where to continue. */
    private static void transfer(SnapshotStore from, SnapshotStore to, SnapshotMeta snapshot) throws IOException {
        Staged staged = stage(to, snapshot, 0, new byte[0]);
        long offset = -1;
        while (staged.outcome() == SnapshotOutcome.WANTS_MORE) {
            require(staged.nextOffset() > offset, "the transfer makes no progress at offset " + offset);
            offset = staged.nextOffset();
            staged = stage(to, snapshot, offset, from.read(snapshot, offset, PIECE_BYTES));
        }
        requireEqual("the outcome of the transfer", staged.outcome(), SnapshotOutcome.INSTALLED);
    }

    private static void requireNewest(SnapshotStore store, SnapshotMeta expected) throws IOException {
        requireEqual("newest()", store.newest(), Optional.of(expected));
        try (InputStream in = store.open(expected)) {
            requireBytes("the snapshot", in.readAllBytes(), content(expected.index(), expected.sizeBytes()));
        }
    }

    private static void requireBytes(String subject, byte[] actual, byte[] expected) {
        int mismatch = Arrays.mismatch(actual, expected);
        require(mismatch < 0, subject + " differs from the written content at byte " + mismatch);
    }
}
