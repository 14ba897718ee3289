package io.jangada;

import static io.jangada.rig.Outcomes.MINUTE;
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
import io.jangada.rig.RealRig;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.NodeFolder;
import io.jangada.storage.PortableSnapshot;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.device.RealDisk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A first state reaches any empty folder, and a failed attempt leaves that folder usable. */
@Timeout(120)
class InitialStateTest {
    private static final NodeId SELF = NodeId.of(1);
    private static final GroupId GROUP = new GroupId(7);

    @RegisterExtension
    final RealRig rig = RealRig.local();

    private final Path volume = rig.path("volume");
    private final Path right = backupOf("right");

    InitialStateTest() throws IOException {
        Files.createDirectories(volume.resolve("lost+found"));
    }

    private Path backupOf(String line) throws IOException {
        Lines lines = new Lines();
        lines.apply(1, 1, line.getBytes(UTF_8));
        PortableSnapshot.write(lines.snapshot().orElseThrow(), rig.path(line));
        return rig.path(line);
    }

    private List<Path> damagedBackups() throws IOException {
        byte[] bytes = Files.readAllBytes(right);
        bytes[bytes.length - 2] ^= 1;
        return List.of(
                Files.write(rig.path("flipped"), bytes),
                Files.write(rig.path("truncated"), Arrays.copyOf(bytes, bytes.length - 1)));
    }

    private Jangada<String> single(Path data, StateMachine<String> machine) {
        return rig.node(1, machine).directory(data);
    }

    private HostBuilder host() {
        return rig.host(1).segmentBytes(32 << 10).directory(volume);
    }

    private static void requireLines(Function<Lines, Jangada<String>> builder, String... expected) throws IOException {
        Lines lines = new Lines();
        try (RaftNode<String> node = builder.apply(lines).requestTimeout(MINUTE).start()) {
            assertThat(node.read(lines::all).join()).containsExactly(expected);
        }
    }

    private void rejectsWrongBackupsAndAcceptsTheRightOne(Function<Lines, Jangada<String>> builder) throws IOException {
        Path foreign = rig.path("foreign");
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
        Path atCrash = Files.createDirectory(rig.path("crashed"));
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
        Path data = rig.path("data");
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
        Function<Lines, Jangada<String>> builder =
                lines -> rig.listed(1, MemberList.of(rig.addresses(1)), lines).directory(volume);
        Path foreign = rig.path("foreign");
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
