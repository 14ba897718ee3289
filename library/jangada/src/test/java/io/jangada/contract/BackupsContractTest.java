package io.jangada.contract;

import static io.jangada.rig.Outcomes.MINUTE;
import static io.jangada.rig.Outcomes.backUp;
import static io.jangada.rig.Outcomes.bytes;
import static io.jangada.rig.Outcomes.change;
import static io.jangada.rig.Outcomes.propose;
import static io.jangada.rig.Outcomes.restore;
import static io.jangada.rig.Outcomes.setRequestTimeout;
import static io.jangada.rig.Outcomes.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.jangada.MemberList;
import io.jangada.RaftHost;
import io.jangada.api.GroupId;
import io.jangada.api.NodeEvent;
import io.jangada.api.RaftNode;
import io.jangada.api.ResultAt;
import io.jangada.api.StateSnapshot;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.RaftException;
import io.jangada.contract.ContractNodes.Trio;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.folders.LiveFolder;
import io.jangada.rig.RealRig;
import io.jangada.session.ResultCodec;
import io.jangada.session.Session;
import io.jangada.session.SessionLimits;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionStateMachine;
import io.jangada.storage.PortableSnapshot;
import io.jangada.transport.Secrets;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The promises of {@code docs/library/snapshots-and-backups.md}. */
@Timeout(180)
final class BackupsContractTest {
    @RegisterExtension
    final ContractNodes nodes = new ContractNodes();

    @Test
    void theBackupOfAFollowerUndoesAWrongCommandOnAllMembers(@TempDir Path folder) throws Exception {
        nodes.storeIn(folder);
        Trio<String> group = nodes.trio();
        propose(group.leader(), "right");
        byte[] backup = backUp(group.follower());
        ResultAt<String> wrong =
                group.leader().proposeForPosition(bytes("wrong")).get();
        assertThatThrownBy(() -> restore(group.follower(), backup)).isInstanceOf(NotLeaderException.class);
        assertThat(nodes.read(group.follower())).isEqualTo("right wrong");
        restore(group.leader(), backup);
        for (RaftNode<String> node : group.all()) {
            assertThat(nodes.read(node)).isEqualTo("right");
        }
        ResultAt<String> next = group.third().proposeForPosition(bytes("next")).get();
        assertThat(next.result()).isEqualTo("right next");
        assertThat(next.position().index()).isGreaterThan(wrong.position().index());
    }

    /** Otherwise a listener that saves a backup after each snapshot would never end. */
    @Test
    void aBackupCausesNoEventOfASnapshot(@TempDir Path folder) throws Exception {
        nodes.storeIn(folder);
        RaftNode<String> node = nodes.trio().leader();
        CompletableFuture<SnapshotMeta> first = new CompletableFuture<>();
        node.observe(NodeEvent.SnapshotTaken.class, event -> first.complete(event.snapshot()));
        propose(node, "a");
        node.backup(folder.resolve("backup"));
        propose(node, "b");
        SnapshotMeta requested = node.takeSnapshot().get();
        assertThat(first.get()).isEqualTo(requested);
    }

    private static Path write(String words, Path file) throws IOException {
        PortableSnapshot.write(StateSnapshot.of(bytes(words)), file);
        return file;
    }

    @Test
    void aBackupThatRestoreRejectsChangesNoMember(@TempDir Path folder) throws Exception {
        nodes.storeIn(folder);
        Trio<String> group = nodes.trio(id -> new WordList() {
            @Override
            public void restore(long index, long term, InputStream snapshot) throws IOException {
                super.restore(index, term, snapshot);
                if (text().equals("unknown")) {
                    throw new IOException("an unknown format");
                }
            }
        });
        propose(group.leader(), "unknown");
        byte[] backup = backUp(group.leader());
        propose(group.leader(), "a");
        assertThatThrownBy(() -> restore(group.leader(), backup))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("an unknown format");
        for (RaftNode<String> node : group.all()) {
            assertThat(nodes.read(node)).isEqualTo("unknown a");
        }
        try (Stream<Path> files = LiveFolder.walk(folder)) {
            assertThat(files).noneMatch(file -> file.toString().endsWith(".backup"));
        }
    }

    private static String stateIn(Path backup) throws IOException {
        try (InputStream in = Files.newInputStream(backup)) {
            PortableSnapshot.open(in);
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    @Test
    void aBackupIsANewPrivateFileWithEveryAcknowledgedCommand(@TempDir Path folder) throws Exception {
        Trio<String> group = nodes.trio();
        propose(group.leader(), "a");
        Path file = folder.resolve("backup");
        group.follower().backup(file);
        propose(group.leader(), "b");
        assertThatThrownBy(() -> group.follower().backup(file)).hasMessageContaining("it exists");
        assertThat(stateIn(file)).isEqualTo("a");
        assertThat(folder.toFile().list()).containsExactly("backup");
        if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }
    }

    @Test
    void aBackupAfterAnEarlierSnapshotHasEveryAcknowledgedCommand(@TempDir Path folder) throws Exception {
        Trio<String> group = nodes.trio();
        propose(group.follower(), "a");
        group.follower().takeSnapshot().get();
        propose(group.leader(), "b");
        try (InputStream exported = group.follower().openBackup().get()) {
            Files.copy(exported, folder.resolve("backup"));
        }
        assertThat(stateIn(folder.resolve("backup"))).isEqualTo("a b");
    }

    @Test
    void aMemberWithoutAQuorumCanOnlyRescueItsState(@TempDir Path folder) throws Exception {
        Trio<String> group = nodes.trio();
        RaftNode<String> survivor = group.follower();
        propose(survivor, "a");
        group.third().close();
        group.leader().close();
        setRequestTimeout(survivor, Duration.ofMillis(100));
        Path file = folder.resolve("backup");
        assertThatThrownBy(() -> survivor.openBackup().join()).hasCauseInstanceOf(RaftException.class);
        assertThatThrownBy(() -> survivor.backup(file)).isInstanceOf(RaftException.class);
        assertThat(folder).isEmptyDirectory();
        survivor.rescueState(file);
        assertThat(stateIn(file)).isEqualTo("a");
    }

    @Test
    void aRollbackUnderLoadLosesNoAcknowledgedCommand(@TempDir Path folder) throws Exception {
        nodes.storeIn(folder);
        RaftNode<String> node = nodes.single(new WordList());
        propose(node, "first");
        byte[] backup = backUp(node);
        Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
        CompletableFuture<Boolean> rolledBack = new CompletableFuture<>();
        CompletableFuture<Void> client = CompletableFuture.runAsync(() -> {
            for (int i = 0; !rolledBack.isDone(); i++) {
                String word = "w" + i;
                node.propose(bytes(word))
                        .handle((result, failure) -> failure == null && acknowledged.add(word))
                        .join();
            }
        });
        Path saved;
        try {
            until(() -> !acknowledged.isEmpty());
            saved = restore(node, backup);
        } finally {
            rolledBack.complete(true);
        }
        client.get();
        assertThat(nodes.read(node).split(" ", -1)).doesNotContain("w0");
        assertThat((stateIn(saved) + " " + nodes.read(node)).split(" ", -1)).containsAll(acknowledged);

        node.close();
        RaftNode<String> restarted = nodes.single(new WordList());
        restore(restarted, Files.readAllBytes(saved));
        assertThat(nodes.read(restarted)).isEqualTo(stateIn(saved));
    }

    @Test
    void aGroupRejectsTheBackupsOfOthers(@TempDir Path folder) throws Exception {
        RaftHost host = nodes.start(nodes.host(1));
        RaftNode<String> first =
                RealRig.group(host, GroupId.FIRST, new WordList()).start();
        RaftNode<String> second =
                RealRig.group(host, new GroupId(2), new WordList()).start();
        RaftNode<String> elsewhere = nodes.start(2, new WordList(), builder -> builder);
        for (RaftNode<String> node : List.of(first, second, elsewhere)) {
            propose(node, "a");
        }
        byte[] written = Files.readAllBytes(write("other", folder.resolve("other")));
        propose(first, "b");
        for (byte[] foreign : List.of(backUp(second), backUp(elsewhere), written)) {
            assertThatThrownBy(() -> first.rollBack(new ByteArrayInputStream(foreign), MINUTE))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("another group");
        }
        byte[] own = backUp(first);
        assertThat(propose(first, "c")).isEqualTo("a b c");
        assertThat(stateIn(restore(first, own))).isEqualTo("a b c");

        host.close();
        RaftHost restarted = nodes.start(nodes.host(1));
        assertThat(propose(
                        RealRig.group(restarted, GroupId.FIRST, new WordList()).start(), "d"))
                .isEqualTo("a b d");
    }

    @Test
    void eachLeaderOfAListedGroupAcceptsItsInitialState(@TempDir Path folder) throws Exception {
        Path origin = write("first", folder.resolve("origin"));
        byte[] other = Files.readAllBytes(write("other", folder.resolve("other")));
        Secrets.create(folder.resolve("secret"));
        try (RealRig rig = RealRig.overTcp()) {
            RaftNode<String> first = rig.start(rig.listed(1, MemberList.of(rig.addresses(1)), new WordList())
                    .secret(folder.resolve("secret"))
                    .initialState(origin));
            assertThat(propose(first, "a")).isEqualTo("first a");
            restore(first, Files.readAllBytes(origin));
            assertThat(propose(first, "b")).isEqualTo("first b");

            RaftNode<String> later = rig.start(rig.listed(2, MemberList.of(rig.addresses(2)), new WordList())
                    .secret(folder.resolve("secret")));
            until(() -> first.status().raft().currentMembership().voters().size() == 2
                    && !first.status().raft().currentMembership().isJoint());
            later.readBarrier().get();
            until(() -> first.transferLeadership(later.status().raft().self(), MINUTE)
                    .handle((leader, failure) -> later.status().raft().leads())
                    .join());
            assertThatThrownBy(() -> restore(later, other)).hasMessageContaining("another group");
            restore(later, Files.readAllBytes(origin));
            assertThat(propose(first, "c")).isEqualTo("first c");
        }
    }

    @Test
    void aBackupInAQueryFailsInsteadOfBlockingTheNode(@TempDir Path folder) throws Exception {
        RaftNode<String> node = nodes.single(new WordList());
        Throwable failure = node.read(() -> catchThrowable(() -> node.backup(folder.resolve("backup"))))
                .get();
        assertThat(failure).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void laterStartsNeedNoBackupAndFailWithAnotherOne(@TempDir Path folder) throws Exception {
        nodes.storeIn(folder);
        Path backup = write("first", folder.resolve("backup"));
        Path other = write("other", folder.resolve("other"));
        try (RaftNode<String> node = nodes.single(new WordList(), builder -> builder.initialState(backup))) {
            assertThat(propose(node, "a")).isEqualTo("first a");
        }
        try (RaftNode<String> node = nodes.single(new WordList(), builder -> builder.initialState(backup))) {
            assertThat(propose(node, "b")).isEqualTo("first a b");
        }
        assertThatException().isThrownBy(() -> nodes.start(1, new WordList(), builder -> builder.initialState(other)));
        assertThat(nodes.read(nodes.single(new WordList()))).isEqualTo("first a b");
    }

    @Test
    void aProgramCanWriteTheFirstStateOfAGroupWithSessions(@TempDir Path folder) throws Exception {
        nodes.storeIn(folder);
        Path file = folder.resolve("part");
        PortableSnapshot.write(
                SessionStateMachine.withoutSessions(StateSnapshot.of(bytes("part")), SessionLimits.DEFAULT), file);
        var node = nodes.single(
                new SessionStateMachine<>(new WordList(), ResultCodec.TEXT), builder -> builder.initialState(file));
        try (Session<String> session =
                Session.open(node, SessionOptions.DEFAULT).get()) {
            assertThat(session.submit(bytes("a")).get()).isEqualTo("part a");
        }
    }

    @Test
    void aSnapshotCompactsTheLogExceptForTheTrailingEntries() throws Exception {
        RaftNode<String> node = nodes.single(
                new WordList(), builder -> builder.snapshotLimits(SnapshotLimits.DEFAULT.withTrailingEntries(5)));
        for (int i = 0; i < 20; i++) {
            propose(node, "a");
        }
        SnapshotMeta taken = node.takeSnapshot().get();
        assertThat(node.newestSnapshot()).contains(taken);
        until(() -> node.status().raft().firstIndex() > 10);
        assertThat(node.status().raft().firstIndex()).isLessThanOrEqualTo(taken.index() - 4);
    }

    @Test
    void aMemberWithoutEntriesReceivesTheSnapshot() throws Exception {
        RaftNode<String> first = nodes.single(new WordList());
        propose(first, "a");
        first.takeSnapshot().get();
        propose(first, "b");
        RaftNode<String> added = nodes.joining(2, new WordList());
        change(first, new MembershipStep.AddVoter(NodeId.of(2), nodes.info(2)));
        assertThat(nodes.read(added)).isEqualTo("a b");
        assertThat(nodes.state(added).applied).doesNotContain("a");
    }

    @Test
    void commandsContinueWhileASnapshotIsWrittenAndDoNotEnterIt() throws Exception {
        CompletableFuture<Boolean> writing = new CompletableFuture<>();
        CompletableFuture<Boolean> proceed = new CompletableFuture<>();
        RaftNode<String> node = nodes.single(new WordList() {
            @Override
            public Optional<StateSnapshot> snapshot() {
                byte[] frozen = bytes(text());
                return Optional.of(new StateSnapshot() {
                    @Override
                    public boolean isFrozen() {
                        return true;
                    }

                    @Override
                    public void writeTo(OutputStream out) throws IOException {
                        writing.complete(true);
                        proceed.join();
                        out.write(frozen);
                    }

                    @Override
                    public void close() {}
                });
            }
        });
        propose(node, "a");
        CompletableFuture<SnapshotMeta> taken = node.takeSnapshot();
        try {
            writing.get();
            long later = node.proposeForPosition(bytes("b")).get().position().index();
            proceed.complete(true);
            assertThat(taken.get().index()).isLessThan(later);
        } finally {
            proceed.complete(true);
        }
    }
}
