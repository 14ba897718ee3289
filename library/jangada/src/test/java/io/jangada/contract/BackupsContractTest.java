package io.jangada.contract;

import static io.jangada.rig.Outcomes.backUp;
import static io.jangada.rig.Outcomes.bytes;
import static io.jangada.rig.Outcomes.change;
import static io.jangada.rig.Outcomes.propose;
import static io.jangada.rig.Outcomes.restore;
import static io.jangada.rig.Outcomes.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.RaftNode;
import io.jangada.api.ResultAt;
import io.jangada.api.StateSnapshot;
import io.jangada.api.error.NotLeaderException;
import io.jangada.contract.ContractNodes.Trio;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.session.ResultCodec;
import io.jangada.session.Session;
import io.jangada.session.SessionLimits;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionStateMachine;
import io.jangada.storage.PortableSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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
    void theBackupOfAFollowerUndoesAWrongCommandOnAllMembers() throws Exception {
        Trio<String> group = nodes.trio();
        propose(group.leader(), "right");
        group.follower().readBarrier().get();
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

    private static Path write(String words, Path file) throws IOException {
        PortableSnapshot.write(StateSnapshot.of(bytes(words)), file);
        return file;
    }

    @Test
    void aBackupThatRestoreRejectsChangesNoMember(@TempDir Path folder) throws Exception {
        Trio<String> group = nodes.trio(id -> new WordList() {
            @Override
            public void restore(long index, long term, InputStream snapshot) throws IOException {
                super.restore(index, term, snapshot);
                if (text().equals("unknown")) {
                    throw new IOException("an unknown format");
                }
            }
        });
        propose(group.leader(), "a");
        byte[] backup = Files.readAllBytes(write("unknown", folder.resolve("backup")));
        assertThatThrownBy(() -> restore(group.leader(), backup)).isInstanceOf(IOException.class);
        for (RaftNode<String> node : group.all()) {
            assertThat(nodes.read(node)).isEqualTo("a");
        }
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
