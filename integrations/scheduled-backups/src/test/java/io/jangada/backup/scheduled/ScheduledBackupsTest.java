package io.jangada.backup.scheduled;

import static io.jangada.rig.Outcomes.MINUTE;
import static io.jangada.rig.Outcomes.propose;
import static io.jangada.rig.Outcomes.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.Jangada;
import io.jangada.RaftHost;
import io.jangada.api.ForwardingNode;
import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.api.spi.CommandIntake;
import io.jangada.backup.scheduled.ScheduledBackups.Stored;
import io.jangada.backup.store.ArchiveUrl;
import io.jangada.backup.store.DiskRoom;
import io.jangada.backup.store.ObjectStore;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.rig.Outcomes;
import io.jangada.rig.RealRig;
import io.jangada.rig.StableLeader;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Real groups that write their backups to a folder. */
@Timeout(120)
final class ScheduledBackupsTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration SECOND = Duration.ofSeconds(1);

    @RegisterExtension
    final RealRig rig = RealRig.local();

    private static final class Word implements StateMachine<String> {
        String word = "";

        @Override
        public String apply(long index, long term, byte[] command) {
            word = new String(command, UTF_8);
            return word;
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            return Optional.of(StateSnapshot.of(word.getBytes(UTF_8)));
        }

        @Override
        public void restore(long index, long term, InputStream in) throws IOException {
            word = new String(in.readAllBytes(), UTF_8);
        }
    }

    /** A node whose time stands in the middle of an hour. */
    private static final class At extends ForwardingNode<String> implements CommandIntake<String> {
        private final int hour;
        UnaryOperator<CompletableFuture<InputStream>> backups = UnaryOperator.identity();

        At(RaftNode<String> node, int hour) {
            super(node);
            this.hour = hour;
        }

        @Override
        public CompletableFuture<Instant> groupTime() {
            return CompletableFuture.completedFuture(hour(hour).plusSeconds(1800));
        }

        @Override
        public CompletableFuture<InputStream> openBackup() {
            return backups.apply(super.openBackup());
        }

        @Override
        public CompletableFuture<String> proposeOwned(byte[] command, Duration timeout) {
            return propose(command, timeout);
        }

        @Override
        public Optional<GroupId> group() {
            return ((CommandIntake<?>) node()).group();
        }
    }

    private static Instant hour(int hour) {
        return Instant.parse("2030-01-01T00:00:00Z").plus(HOUR.multipliedBy(hour));
    }

    private String url() {
        return rig.path("all backups").toString();
    }

    private List<Instant> times() throws IOException {
        return ScheduledBackups.list(url()).stream().map(Stored::time).toList();
    }

    private RaftNode<String> alone(String folder, Word state, Path... backup) throws IOException {
        Jangada<String> builder = rig.node(1, state).directory(rig.path(folder));
        return rig.start(backup.length == 0 ? builder : builder.initialState(backup[0]));
    }

    private List<RaftNode<String>> members() throws IOException {
        List<RaftNode<String>> nodes = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            nodes.add(rig.start(rig.member(id, 3, new Word())));
        }
        return nodes;
    }

    private static RaftNode<String> transfer(RaftNode<String> leader, RaftNode<String> next) throws Exception {
        leader.transferLeadership(Outcomes.idOf(next), MINUTE).get();
        until(() -> next.status().raft().leads());
        return next;
    }

    /** Runs the schedule of a leader until it has a backup for this hour, and has applied the retention. */
    private void backUp(RaftNode<String> leader, int hour, int keep) throws IOException {
        try (ScheduledBackups backups = ScheduledBackups.start(new At(leader, hour), url(), HOUR, keep)) {
            until(() ->
                    backups.lastSuccess().isPresent() || backups.lastFailure().isPresent());
            assertThat(backups.lastFailure()).isEmpty();
        }
    }

    @Test
    void theScheduleKeepsTheNewestBackupsAndTheLatestRestores() throws Exception {
        Word state = new Word();
        RaftNode<String> node = alone("a", state);
        propose(node, "red");
        try (ScheduledBackups backups = ScheduledBackups.start(node, url(), SECOND, 1)) {
            until(() -> backups.lastSuccess().isPresent());
            Instant first = backups.lastSuccess().orElseThrow();
            until(() -> backups.lastSuccess().orElseThrow().isAfter(first));
        }
        propose(node, "blue");

        Path file = rig.path("latest");
        Stored latest = ScheduledBackups.downloadLatest(url(), file);
        assertThat(file).hasSize(latest.bytes());
        Outcomes.restore(node, Files.readAllBytes(file));
        assertThat(node.read(() -> state.word).get()).isEqualTo("red");
        assertThatThrownBy(() -> ScheduledBackups.download(latest, file)).hasMessageContaining("the file exists");
        if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Path stored = Path.of(latest.groupUrl().substring("file:".length()), latest.name());
            assertThat(List.of(Files.getPosixFilePermissions(stored), Files.getPosixFilePermissions(file)))
                    .containsOnly(PosixFilePermissions.fromString("rw-------"));
        }
    }

    @Test
    void failoversAddNoBackupToAPeriodInASharedFolderAndOneInEachLocalFolder() throws Exception {
        List<RaftNode<String>> nodes = members();
        RaftNode<String> leader = StableLeader.elect(nodes);
        List<ScheduledBackups> shared = new ArrayList<>();
        List<ScheduledBackups> local = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            shared.add(rig.own(ScheduledBackups.start(new At(nodes.get(i), 0), url(), HOUR, 5)));
            local.add(rig.own(ScheduledBackups.start(new At(nodes.get(i), 0), url() + i, HOUR, 5)));
        }
        for (int turn = 0; turn < 6; turn++) {
            int next = turn % 3;
            leader = transfer(leader, nodes.get(next));
            if (turn >= 3) {
                until(() -> shared.get(next).lastSuccess().isPresent());
                until(() -> local.get(next).lastSuccess().isPresent());
            }
        }
        rig.stopAll();

        assertThat(times()).containsExactly(hour(0));
        for (int i = 0; i < 3; i++) {
            assertThat(ScheduledBackups.list(url() + i)).hasSize(1);
        }
    }

    @Test
    void theOwnFolderOfAFormerLeaderGetsTheLaterCommands() throws Exception {
        List<RaftNode<String>> nodes = members();
        RaftNode<String> former = StableLeader.elect(nodes);
        propose(former, "red");
        ScheduledBackups backups = rig.own(ScheduledBackups.start(former, url(), SECOND, 5));
        until(() -> backups.lastSuccess().isPresent());
        RaftNode<String> leader = transfer(former, nodes.get((nodes.indexOf(former) + 1) % 3));
        propose(leader, "blue");
        Instant written = leader.groupTime().get();
        until(() -> backups.lastSuccess().orElseThrow().isAfter(written));
        rig.stopAll();

        ScheduledBackups.downloadLatest(url(), rig.path("latest"));
        Word state = new Word();
        assertThat(alone("restored", state, rig.path("latest"))
                        .read(() -> state.word)
                        .get())
                .isEqualTo("blue");
    }

    @Test
    void aGroupKeepsItsSubfolderWhileItsMembersChange() throws Exception {
        List<RaftNode<String>> nodes = members();
        RaftNode<String> leader = StableLeader.elect(nodes);
        backUp(leader, 0, 1);

        RaftNode<String> next = transfer(leader, nodes.get(2));
        // Until the remaining voter has answered the new leader, a change waits for an election timeout.
        nodes.get(1).readBarrier().get();
        Outcomes.change(next, new MembershipStep.Remove(NodeId.of(1)));
        backUp(next, 1, 1);

        assertThat(times()).containsExactly(hour(1));
    }

    @Test
    void theFirstIdentityKeepsTheSubfolderAndARecoveryChangesIt() throws IOException {
        ArchiveUrl url = ArchiveUrl.parse("file:" + url());
        var info = new TreeMap<>(Map.of(NodeId.of(1), MemberInfo.UNKNOWN.withIncarnation(42)));
        List<String> folders = new ArrayList<>();
        try (ObjectStore store = url.open(DiskRoom.ANY)) {
            for (long identity : new long[] {0, 5, 5, 6}) {
                var members =
                        new Membership(List.of(NodeId.of(1)), List.of(), List.of(), new TreeMap<>(), info, identity);
                folders.add(
                        BackupSeries.claim(store, url, GroupId.FIRST, members).folder());
            }
        }
        assertThat(folders.subList(0, 3)).containsOnly(folders.getFirst()).doesNotContain(folders.getLast());
    }

    @Test
    void wrongClocksAndRestartsNeitherStopTheBackupsNorDeleteTheNewest() throws Exception {
        for (int hour : new int[] {1, 1, 0, 90_000, 2}) {
            try (RaftNode<String> node = alone("a", new Word())) {
                backUp(node, hour, 3);
            }
        }
        assertThat(times()).containsExactly(hour(1), hour(90_000), hour(2));

        backUp(alone("a", new Word()), 3, 1);
        assertThat(times()).containsExactly(hour(3));
    }

    @Test
    void newAndRestoredGroupsNeitherDeleteNorHideOldBackups() throws Exception {
        try (RaftNode<String> lost = alone("lost", new Word())) {
            propose(lost, "red");
            backUp(lost, 0, 1);
        }
        Stored old = ScheduledBackups.downloadLatest(url(), rig.path("old"));
        for (String folder : List.of("empty", "restored", "restored again")) {
            Path[] from = folder.equals("empty") ? new Path[0] : new Path[] {rig.path("old")};
            Word state = new Word();
            try (RaftNode<String> node = alone(folder, state, from)) {
                backUp(node, 1, 1);
                backUp(node, 2, 1);
                assertThat(node.read(() -> state.word).get()).isEqualTo(from.length == 0 ? "" : "red");
            }
        }

        assertThat(times()).containsExactlyInAnyOrder(hour(0), hour(2), hour(2), hour(2));
        assertThatThrownBy(() -> ScheduledBackups.downloadLatest(url(), rig.path("again")))
                .hasMessageContainingAll("several groups", old.groupUrl());
        assertThat(ScheduledBackups.downloadLatest(old.groupUrl(), rig.path("again")))
                .isEqualTo(old);
    }

    @Test
    void theGroupsOfAHostShareAUrl() throws Exception {
        RaftHost host = rig.start(rig.host(1));
        RaftNode<String> first = RealRig.group(host, new GroupId(7), new Word()).start();
        backUp(first, 0, 1);
        backUp(RealRig.group(host, new GroupId(8), new Word()).start(), 1, 1);
        try (var hidden = ScheduledBackups.start(new ForwardingNode<>(first) {}, url(), HOUR, 1)) {
            until(() -> hidden.lastFailure().isPresent());
            assertThat(hidden.lastFailure().orElseThrow()).hasMessageContaining("hides its group");
        }
        backUp(first, 2, 1);

        assertThat(times()).containsExactlyInAnyOrder(hour(1), hour(2));
    }

    @Test
    void aDamagedBackupIsRetriedAndOnlyOwnFilesAreDeleted() throws Exception {
        RaftNode<String> node = alone("a", new Word());
        propose(node, "red");
        backUp(node, 0, 1);
        Path folder = Path.of(ScheduledBackups.list(url()).getFirst().groupUrl().substring("file:".length()));
        List<Path> foreign = List.of(folder.resolve("0.backup"), folder.resolve("0000000000-20309999T000000Z.backup"));
        for (Path file : foreign) {
            Files.createFile(file);
        }
        byte[] whole = Outcomes.backUp(node);
        CompletableFuture<InputStream> retry = new CompletableFuture<>();
        At damaged = new At(node, 1);
        damaged.backups = first -> {
            damaged.backups = second -> retry;
            return first.thenApply(in -> new ByteArrayInputStream(Arrays.copyOf(whole, whole.length - 1)));
        };

        try (ScheduledBackups backups = ScheduledBackups.start(damaged, url(), HOUR, 1)) {
            until(() -> backups.lastFailure().isPresent());
            assertThat(times()).containsExactly(hour(0));
            retry.complete(new ByteArrayInputStream(whole));
            until(() -> backups.lastFailure().isEmpty());
        }
        assertThat(times()).containsExactly(hour(1));
        assertThat(foreign).allMatch(Files::exists);
    }

    @Test
    void closeAbortsABackup() throws Exception {
        RaftNode<String> node = alone("a", new Word());
        CompletableFuture<Thread> waiting = new CompletableFuture<>();
        At stuck = new At(node, 0);
        stuck.backups = backup -> {
            waiting.complete(Thread.currentThread());
            return new CompletableFuture<>();
        };
        ScheduledBackups backups = ScheduledBackups.start(stuck, url(), HOUR, 1);
        Thread thread = waiting.get();
        backups.close();
        backups.close();
        thread.join();

        assertThat(times()).isEmpty();
        assertThat(backups.lastFailure()).isEmpty();
        assertThat(propose(node, "red")).isEqualTo("red");
    }

    @Test
    void wrongArgumentsFailAtTheStart() throws Exception {
        RaftNode<String> node = alone("a", new Word());
        String file = Files.createFile(rig.path("file")).toString();

        assertThatThrownBy(() -> ScheduledBackups.start(node, file, HOUR, 1)).hasMessageContaining("is not a folder");
        assertThatThrownBy(() -> ScheduledBackups.start(node, "s3:/bucket", HOUR, 1))
                .hasMessageContaining("s3://BUCKET/PREFIX");
        assertThatThrownBy(() -> ScheduledBackups.start(node, url(), Duration.ofMillis(1500), 1))
                .hasMessageContaining("whole seconds");
        assertThatThrownBy(() -> ScheduledBackups.start(node, url(), HOUR, 0)).hasMessageContaining("at least 1");
        assertThatThrownBy(() -> ScheduledBackups.downloadLatest(url(), rig.path("none")))
                .hasMessageContaining("has none");
    }

    @Test
    void onlyS3NeedsTheSdk() throws Exception {
        List<URL> path = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            if (!entry.contains("amazon")) {
                path.add(Path.of(entry).toUri().toURL());
            }
        }
        try (var loader = new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            assertThat(loader.getResource("software/amazon/awssdk/services/s3/S3Client.class"))
                    .isNull();
            var list = loader.loadClass(ScheduledBackups.class.getName()).getMethod("list", String.class);

            assertThat(list.invoke(null, url())).isEqualTo(List.of());
            assertThatThrownBy(() -> list.invoke(null, "s3://bucket"))
                    .cause()
                    .hasMessageContaining("software.amazon.awssdk:s3");
        }
    }
}
