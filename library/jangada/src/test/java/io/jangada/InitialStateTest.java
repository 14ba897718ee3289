package io.jangada;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.NodeFolder;
import io.jangada.storage.PortableSnapshot;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.disk.RealDisk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A first state reaches any empty folder, and a failed attempt leaves that folder usable. */
@Timeout(120)
class InitialStateTest {
    private static final NodeId SELF = NodeId.of(1);
    private static final GroupId GROUP = new GroupId(7);
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final Path folder;
    private final Path volume;
    private final Path right;

    InitialStateTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.volume = folder.resolve("volume");
        this.right = backupOf("right");
        Files.createDirectories(volume.resolve("lost+found"));
    }

    private Path backupOf(String line) throws IOException {
        Lines lines = new Lines();
        lines.apply(1, 1, line.getBytes(UTF_8));
        PortableSnapshot.write(lines.snapshot().orElseThrow(), folder.resolve(line));
        return folder.resolve(line);
    }

    private List<Path> damagedBackups() throws IOException {
        byte[] bytes = Files.readAllBytes(right);
        bytes[bytes.length - 2] ^= 1;
        return List.of(
                Files.write(folder.resolve("flipped"), bytes),
                Files.write(folder.resolve("truncated"), Arrays.copyOf(bytes, bytes.length - 1)));
    }

    private static Jangada<String> single(Path data, StateMachine<String> machine) {
        return Jangada.builder(machine)
                .self(SELF, "n1:1")
                .network(new LocalNetwork())
                .directory(data);
    }

    private HostBuilder host() {
        return RaftHost.builder()
                .self(SELF, "n1:1")
                .network(new LocalNetwork())
                .segmentBytes(32 << 10)
                .directory(volume);
    }

    private static void requireLines(Function<Lines, Jangada<String>> builder, String... expected) throws IOException {
        Lines lines = new Lines();
        try (RaftNode<String> node = builder.apply(lines).requestTimeout(MINUTE).start()) {
            assertThat(node.read(lines::all).join()).containsExactly(expected);
        }
    }

    private void rejectsWrongBackupsAndAcceptsTheRightOne(Function<Lines, Jangada<String>> builder) throws IOException {
        Path foreign = folder.resolve("foreign");
        PortableSnapshot.write(StateSnapshot.of(new byte[3]), foreign);
        assertThatThrownBy(builder.apply(new Lines()).initialState(foreign)::start)
                .hasMessageContaining("cannot restore the backup");
        for (Path damaged : damagedBackups()) {
            assertThatThrownBy(builder.apply(new Lines()).initialState(damaged)::start)
                    .hasMessageContaining("damaged");
        }
        requireLines(builder.andThen(each -> each.initialState(right)), "right");
        assertThatThrownBy(builder.apply(new Lines()).initialState(backupOf("other"))::start)
                .hasMessageContaining("another state");
        requireLines(builder, "right");
    }

    @Test
    void aWrongBackupLeavesTheFolderUsable() throws IOException {
        rejectsWrongBackupsAndAcceptsTheRightOne(lines -> single(volume, lines));
    }

    @Test
    void aWrongBackupLeavesTheGroupIdUsable() throws IOException {
        try (RaftHost host = host().start()) {
            rejectsWrongBackupsAndAcceptsTheRightOne(lines -> host.group(GROUP, lines));
        }
    }

    @Test
    void aBackupThatKillsTheProcessLeavesTheFolderUsable() throws IOException {
        Path atCrash = Files.createDirectory(folder.resolve("crashed"));
        StateMachine<String> crashing = new StateMachine<>() {
            @Override
            public String apply(long index, long term, byte[] command) {
                return "";
            }

            @Override
            public void restore(long index, long term, InputStream state) throws IOException {
                for (String name : RealDisk.open(volume).list()) {
                    if (!name.endsWith(".tmp")) {
                        Files.copy(volume.resolve(name), atCrash.resolve(name));
                    }
                }
                throw new OutOfMemoryError("too large");
            }
        };
        assertThatThrownBy(single(volume, crashing).initialState(backupOf("large"))::start)
                .hasMessageContaining("too large");
        requireLines(lines -> single(atCrash, lines).initialState(right), "right");
        requireLines(lines -> single(volume, lines));
    }

    @Test
    void onlyAReplicaThatHasTakenPartKeepsItsIdAfterItsRemoval() throws IOException {
        try (RaftHost host = host().start()) {
            host.group(GROUP, new Lines()).peer(2, "n2:1").start();
            host.discard(GROUP);
            host.group(GROUP, new Lines())
                    .peer(2, "n2:1")
                    .initialState(backupOf("other"))
                    .start();
            host.discard(GROUP);
        }
        try (RaftHost host = host().start()) {
            RaftNode<String> node =
                    host.group(GROUP, new Lines()).initialState(right).start();
            assertThat(node.propose(new byte[1], MINUTE).join()).isEqualTo("2");
            host.discard(GROUP);
            assertThat(host.hasRemoved(GROUP)).isTrue();
        }
    }

    private static void prepare(Path data, Path backup) throws IOException {
        try (InputStream in = Files.newInputStream(backup)) {
            NodeFolder.at(data).create(new LogIdentity(new ClusterId(1), SELF), Membership.ofVoters(SELF), in);
        }
    }

    @Test
    void aFolderIsPreparedOnAMountPoint() throws IOException {
        for (Path damaged : damagedBackups()) {
            assertThatThrownBy(() -> prepare(volume, damaged)).hasMessageContaining("damaged");
            assertThat(RealDisk.open(volume).list()).containsExactly("lost+found");
        }
        // A crash leaves a log without a state.
        SegmentedLog.open(volume, new LogIdentity(new ClusterId(1), SELF), LogOptions.DEFAULT)
                .close();
        prepare(volume, right);
        assertThatThrownBy(() -> prepare(volume, right)).hasMessageContaining("not empty");
        requireLines(lines -> single(volume, lines), "right");
    }

    @Test
    void aPreparedFolderHasTheIdentityOfItsBackup() throws IOException {
        Path data = folder.resolve("data");
        prepare(data, right);
        assertThatThrownBy(single(data, new Lines()).initialState(backupOf("other"))::start)
                .hasMessageContaining("another state");
        requireLines(lines -> single(data, lines).initialState(right), "right");
    }

    @Test
    void aRecoveredGroupStillAcceptsItsInitialState() throws IOException {
        Function<Lines, Jangada<String>> builder =
                lines -> single(volume, lines).peer(2, "n2:1").initialState(right);
        builder.apply(new Lines()).start().close();
        NodeFolder.at(volume).keepOnly(List.of(SELF));
        try (RaftNode<String> node = builder.apply(new Lines()).start()) {
            node.propose("later".getBytes(UTF_8), MINUTE).join();
            node.takeSnapshot().join();
        }
        requireLines(builder, "right", "later");
    }

    @Test
    void aWrongBackupLeavesTheFolderOfAListUsable() throws IOException {
        Function<Lines, Jangada<String>> builder = lines -> Jangada.builder(lines)
                .members(MemberList.of(List.of("n1:1")).self("n1:1"))
                .network(new LocalNetwork())
                .directory(volume);
        Path foreign = folder.resolve("foreign");
        PortableSnapshot.write(StateSnapshot.of(new byte[3]), foreign);
        try (RaftNode<String> node =
                builder.apply(new Lines()).initialState(foreign).start()) {
            CompletableFuture<Throwable> failure = new CompletableFuture<>();
            node.onStatusChange(status -> Optional.ofNullable(status.failure()).ifPresent(failure::complete));
            assertThat(failure.join()).hasStackTraceContaining("EOFException");
        }
        try (RaftNode<String> node =
                builder.apply(new Lines()).initialState(right).start()) {
            assertThat(node.propose(new byte[1], MINUTE).join()).isEqualTo("2");
        }
    }
}
