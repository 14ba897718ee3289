package io.jangada.backup.write;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.StateMachine;
import io.jangada.backup.format.ArchiveKeys;
import io.jangada.backup.format.RecordedHashes;
import io.jangada.backup.read.ArchiveCheck;
import io.jangada.backup.read.ArchiveReplay;
import io.jangada.backup.read.ArchiveTimeline;
import io.jangada.backup.read.BackupArchive;
import io.jangada.backup.read.ReplayReport;
import io.jangada.backup.read.RestoreGoal;
import io.jangada.backup.store.ArchiveUrl;
import io.jangada.backup.store.DiskRoom;
import io.jangada.kv.BackupState;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.DeleteRangeRequest;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.LeaseGrantRequest;
import io.jangada.kv.model.LeaseRenewRequest;
import io.jangada.kv.model.LeaseRevokeRequest;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.StateMarkRequest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Members with real stores, buffers and writers. A list takes the place of Raft, so a test chooses who leads. */
final class ArchiveRig implements AutoCloseable {
    static final long CLUSTER = 7;

    final Path archive;
    final List<RigMember> members = new ArrayList<>();
    final List<String> warnings = new CopyOnWriteArrayList<>();
    final ReplayReport report = new ReplayReport() {
        @Override
        public void progress(String step, long done, long total) {
            assertThat(done).isBetween(0L, total - 1);
        }

        @Override
        public void warn(String warning) {
            warnings.add(warning);
        }
    };

    ArchiveKeys publicKeys = ArchiveKeys.NONE;
    ArchiveKeys secretKeys = ArchiveKeys.NONE;
    Duration interval = Duration.ofMillis(100);
    Duration fullInterval = Duration.ofDays(1);
    Duration retention = Duration.ZERO;
    long bufferBytes = 1 << 30;
    volatile long identity = 1;

    private final Path folder;
    private final List<byte[]> log = new ArrayList<>();

    /** Applies the whole log without an archive, and has the hash of each state. */
    private final KeyValueStore reference = KeyValueStore.inMemory();

    private final Map<Long, Long> hashes = new HashMap<>();

    ArchiveRig(Path folder, Path archive) {
        this.folder = folder;
        this.archive = archive;
        // A leader's first entry has no command.
        log.add(new byte[0]);
    }

    /** One member. Its store outlasts a restart. */
    final class RigMember implements ArchivingMember {
        final KeyValueStore store = KeyValueStore.inMemory();
        final Path buffer = folder.resolve("member" + members.size()).resolve("buffer");
        final RigStore objects = new RigStore(url().open(DiskRoom.ANY));
        volatile boolean leads;
        volatile boolean hasLeader = true;
        private @Nullable RecordingStore recording;
        private @Nullable ArchiveThreads writer;

        RigMember() throws IOException {}

        RigMember start() throws IOException {
            objects.away = false;
            return startWriter();
        }

        RigMember startInOutage() throws IOException {
            objects.away = true;
            return startWriter();
        }

        private RigMember startWriter() throws IOException {
            ArchiveSettings settings = settings();
            recording = new RecordingStore(store, settings);
            catchUp();
            writer = new ArchiveThreads(settings, recording, this, objects);
            return this;
        }

        ArchiveSettings settings() {
            return new ArchiveSettings(url(), publicKeys, interval, fullInterval, retention, buffer, bufferBytes, 0);
        }

        private void catchUp() {
            if (recording != null) {
                applyLog(recording);
            }
        }

        /** Ends without the last changes, as after {@code kill -9}. */
        void kill() {
            objects.away = true;
            leads = false;
            stop();
        }

        void stop() {
            if (writer != null) {
                writer.close();
                requireNonNull(recording).close();
            }
            writer = null;
            recording = null;
        }

        /** Gets the current state as a snapshot, while it is stopped. */
        void installSnapshot() throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (BackupState state = reference.backup()) {
                state.writeTo(bytes);
            }
            store.restore(log.size(), 1, new ByteArrayInputStream(bytes.toByteArray()));
        }

        ArchiveStatus status() {
            return requireNonNull(writer).status();
        }

        /** Waits until this member reports that the archive has everything. */
        void awaitArchived() {
            await(() -> status().lagMillis() == 0 && status().revision() == revision(), () -> status().toString());
        }

        @Override
        public Facts facts() {
            return new Facts(CLUSTER, identity, List.of(5L), 1, leads, hasLeader, false);
        }

        @Override
        public CompletableFuture<?> readBarrier() {
            return CompletableFuture.completedFuture(0);
        }

        @Override
        public CompletableFuture<Instant> groupTime() {
            return CompletableFuture.completedFuture(Instant.now());
        }

        @Override
        public void awaitCurrent() {}
    }

    ArchiveUrl url() {
        return ArchiveUrl.parse("file:" + archive);
    }

    RigMember add() throws IOException {
        RigMember member = new RigMember();
        members.add(member);
        return member;
    }

    /** Starts a leader, and waits for its first full backup. */
    RigMember leader() throws IOException {
        RigMember member = add();
        member.leads = true;
        member.start().awaitArchived();
        return member;
    }

    private void applyLog(StateMachine<KvResponse> machine) {
        for (int index = (int) machine.lastApplied() + 1; index <= log.size(); index++) {
            if (log.get(index - 1).length > 0) {
                machine.apply(index, 1, log.get(index - 1));
            }
        }
        machine.batchApplied(log.size(), 1);
    }

    void commit(KvRequest request) {
        log.add(KvCommands.encode(request));
        applyLog(reference);
        hashes.computeIfAbsent(revision(), _ -> hashOf(reference));
        members.forEach(RigMember::catchUp);
    }

    void put(String key, String value) {
        commit(putOf(key, value, 0));
    }

    static PutRequest putOf(String key, String value, long lease) {
        return new PutRequest(Bytes.of(key), Bytes.of(value), lease, false, false, false);
    }

    /** Commits requests of all kinds. Some are rejected, and some entries have no command. */
    void commitRandom(Random random, int count) {
        for (int i = 0; i < count; i++) {
            String key = "key" + random.nextInt(20);
            long lease = 1L + random.nextInt(3);
            if (random.nextInt(10) == 0) {
                log.add(new byte[0]);
            }
            commit(
                    switch (random.nextInt(12)) {
                        case 0 -> new DeleteRangeRequest(Bytes.of(key), Bytes.of(key + "9"), false);
                        case 1 -> new LeaseGrantRequest(lease, 60);
                        case 2 -> new LeaseRevokeRequest(lease, LeaseRevokeRequest.ANY);
                        case 3 -> new LeaseRenewRequest(List.of(lease));
                        case 4 -> new AuthRequest.AddRole("role" + random.nextInt(9));
                        case 5 -> new CompactRequest(Math.max(1, revision() - random.nextInt(3)), false);
                        case 6 -> new StateMarkRequest(Bytes.EMPTY, 1);
                        case 7 -> putOf(key, "leased", lease);
                        default -> putOf(key, "value" + random.nextInt(), 0);
                    });
        }
    }

    long revision() {
        return reference.revision();
    }

    BackupArchive open() throws IOException {
        return BackupArchive.open(url(), secretKeys);
    }

    /** Returns the only timeline. */
    ArchiveTimeline timeline() {
        List<ArchiveTimeline> all = timelines();
        assertThat(all).hasSize(1);
        return all.get(0);
    }

    /** Returns the timelines, the oldest first. */
    List<ArchiveTimeline> timelines() {
        try (BackupArchive opened = open()) {
            return opened.timelines();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Replays a timeline, and returns the hash of the whole state. */
    long restore(ArchiveTimeline timeline, RestoreGoal goal) throws IOException {
        try (BackupArchive opened = open();
                ArchiveReplay replay = new ArchiveReplay(opened, timeline, folder, report)) {
            replay.runTo(goal);
            return hashOf(replay.store());
        }
    }

    long hashAt(long revision) {
        return requireNonNull(hashes.get(revision));
    }

    long currentHash() {
        return hashOf(reference);
    }

    ArchiveCheck.Result verify(ArchiveTimeline timeline) throws IOException {
        try (BackupArchive opened = open()) {
            return ArchiveCheck.run(opened, timeline, folder, report, false);
        }
    }

    /** Asserts that the archive is intact, has the current state, and has this number of spans. */
    void assertComplete(int spans) throws IOException {
        ArchiveTimeline timeline = timeline();
        assertThat(verify(timeline).problems()).isEmpty();
        assertThat(timeline.spans()).hasSize(spans);
        assertThat(restore(timeline, RestoreGoal.LATEST)).isEqualTo(currentHash());
    }

    private static long hashOf(KeyValueStore store) {
        try (BackupState state = store.backup()) {
            return RecordedHashes.ofState(state);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void await(BooleanSupplier condition, Supplier<String> details) {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime() - deadline).as(details).isNegative();
            LockSupport.parkNanos(5_000_000);
        }
    }

    @Override
    public void close() {
        for (RigMember member : members) {
            member.objects.away = true;
            member.objects.blocks = "\n";
            member.kill();
            member.store.close();
        }
        members.clear();
    }

    static void awaitEndOfWriters() {
        await(
                () -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().startsWith("jangada-archive")),
                () -> "a writer still runs");
    }
}
