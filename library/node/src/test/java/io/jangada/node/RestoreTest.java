package io.jangada.node;

import static io.jangada.node.Group.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.DamagedStateException;
import io.jangada.api.ReadLevel;
import io.jangada.api.StorageSpace;
import io.jangada.api.error.NodeClosedException;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.OverloadedException;
import io.jangada.api.error.ReadTimeoutException;
import io.jangada.api.error.SnapshotFailedException;
import io.jangada.api.error.TransferFailedException;
import io.jangada.api.spi.Backup;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.RepairRequest;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.model.SpaceLevel;
import io.jangada.node.apply.LoggedBackup;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores of a backup in a running group, in virtual time. */
class RestoreTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private Group group = new Group(3, true);
    private LocalNode<String> leader = withOldState();
    /** The reads of the backup that have not run, if a test runs them itself. */
    private final Deque<Runnable> reads = new ArrayDeque<>();

    private LocalNode<String> withOldState() {
        LocalNode<String> elected = group.elect();
        CompletableFuture<String> old = elected.propose(bytes("old"));
        group.pass(200);
        assertThat(old).isCompleted();
        return elected;
    }

    /** Returns a backup with one piece for each character. The character ! is damage. */
    private static Backup backup(String state) {
        AtomicInteger next = new AtomicInteger();
        return maxBytes -> {
            int at = next.getAndIncrement();
            if (state.startsWith("!", at)) {
                throw new IOException("damaged");
            }
            return at == state.length() ? null : new Backup.Piece("", bytes(state.substring(at, at + 1)));
        };
    }

    private CompletableFuture<Long> restore(String state) {
        return leader.restore(backup(state), Runnable::run, MINUTE).future();
    }

    /** Starts a restore that stops after its first two pieces. */
    private Restore halfRestore(Duration timeout) {
        Restore restore = leader.restore(backup("a,b"), reads::add, timeout);
        read(2);
        return restore;
    }

    private void read(int pieces) {
        for (int i = 0; i < pieces; i++) {
            group.pass(50);
            reads.remove().run();
        }
        group.pass(200);
    }

    private static NodeId id(LocalNode<String> node) {
        return node.status().raft().self();
    }

    private static @Nullable Throwable failureOf(CompletableFuture<?> future) {
        assertThat(future).isDone();
        return future.handle((result, failure) -> failure).join();
    }

    private CompletableFuture<List<String>> read(LocalNode<String> node, ReadLevel level) {
        return node.read(level, () -> List.copyOf(group.machine(id(node)).applied));
    }

    /** Checks that the group accepts a command after this state, before and after a restart of all nodes. */
    private void assertServes(String... state) {
        group.cutOff.clear();
        group.lost = message -> false;
        group.pass(5_000);
        CompletableFuture<String> next = group.elect().propose(bytes("next"));
        group.pass(1_000);
        assertThat(next).isCompletedWithValue("next#" + (state.length + 1));
        for (int round = 0; round < 2; round++) {
            group.machines.forEach((id, machine) -> {
                if (!group.otherMachines.containsKey(id)) {
                    assertThat(String.join(",", machine.applied)).isEqualTo(String.join(",", state) + ",next");
                }
            });
            List.copyOf(group.nodes.keySet()).forEach(group::restart);
            group.elect();
            group.pass(500);
        }
    }

    private void loseDecision() {
        group.lost = message -> message instanceof AppendRequest append
                && append.entries().stream().anyMatch(RestoreTest::isDecision);
    }

    private static boolean isDecision(Entry entry) {
        return entry.type() == EntryType.RESTORE && !LoggedBackup.isPiece(entry);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void allMembersGetTheBackupAndRemoveItFromTheirLogs(boolean durable) {
        group.machines.values().forEach(machine -> machine.durable = durable);

        CompletableFuture<Long> restored = restore("a,b");
        group.pass(500);

        assertThat(restored).isCompleted();
        for (LocalNode<String> node : group.nodes.values()) {
            assertThat(node.status().raft().firstIndex()).isGreaterThan(restored.join());
        }
        assertServes("a", "b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"!", "a,b!", "unreadable", "illegal"})
    void aBackupThatIsDamagedOrRejectedChangesNothing(String state) {
        CompletableFuture<Long> restored = restore(state);
        group.pass(500);

        assertThat(failureOf(restored)).isInstanceOf(IOException.class);
        assertThat(group.machine(id(group.followerOf(leader))).restored).isZero();
        assertServes("old");
    }

    @Test
    void aFailedLogIsNotReportedAsABadBackup() {
        Restore restore = halfRestore(MINUTE);
        group.storage(id(leader)).failReads = true;
        read(2);

        assertThat(failureOf(restore.future()))
                .isInstanceOf(SnapshotFailedException.class)
                .hasMessageContaining("Check the disk of the leader");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFollowerThatCannotReadThePiecesServesNoPartialState(boolean diskRecovers) {
        LocalNode<String> follower = group.followerOf(leader);
        halfRestore(MINUTE);
        group.storage(id(follower)).failReads = true;
        group.lost = message -> message instanceof RepairRequest;
        read(2);
        CompletableFuture<List<String>> state = read(follower, ReadLevel.LOCAL);
        group.pass(200);
        assertThat(state).isNotDone();
        assertThat(follower.status().waitingFor()).contains("cannot read");

        group.storage(id(follower)).failReads = !diskRecovers;
        group.lost = message -> diskRecovers && message instanceof RepairRequest;
        group.pass(2_000);

        assertThat(state).isCompletedWithValue(List.of("a", "b"));
        group.storage(id(follower)).failReads = false;
        assertServes("a", "b");
    }

    @Test
    void commandsAreRejectedAndReadsAreServedDuringARestore() {
        LocalNode<String> follower = group.followerOf(leader);
        Restore restore = leader.restore(backup("a,b"), reads::add, MINUTE);
        CompletableFuture<String> first = leader.propose(bytes("x"));
        read(2);

        CompletableFuture<String> forwarded = follower.propose(bytes("y"));
        CompletableFuture<Long> second = restore("c");
        CompletableFuture<?> transfer = leader.transferLeadership(id(follower), MINUTE);
        CompletableFuture<?> snapshot = follower.takeSnapshot();
        CompletableFuture<List<String>> state = read(follower, ReadLevel.LINEARIZABLE);
        group.pass(200);

        assertThat(List.of(first, forwarded, second))
                .allSatisfy(future -> assertThat(failureOf(future)).isInstanceOf(OverloadedException.class));
        assertThat(failureOf(transfer)).isInstanceOf(TransferFailedException.class);
        assertThat(failureOf(snapshot)).isInstanceOf(SnapshotFailedException.class);
        assertThat(state).isCompletedWithValue(List.of("old"));
        read(2);
        assertThat(restore.future()).isCompleted();
        assertServes("a", "b");
    }

    @Test
    void aRestoreEndsByItsDeadlineEachTime() {
        for (int call = 0; call < 2; call++) {
            reads.clear();
            Restore restore = halfRestore(Duration.ofSeconds(1));
            group.pass(690);
            assertThat(restore.future()).isNotDone();
            group.pass(10);
            assertThat(failureOf(restore.future())).isInstanceOf(SnapshotFailedException.class);
        }
        assertServes("old");
    }

    @Test
    void anInterruptCancelsTheRestore() {
        Restore restore = halfRestore(MINUTE);
        restore.interrupt();
        group.pass(10);

        assertThat(failureOf(restore.future())).isInstanceOf(InterruptedIOException.class);
        assertServes("old");
    }

    @Test
    void aNewLeaderCancelsTheRestore() {
        Restore restore = halfRestore(MINUTE);
        group.cutOff.add(id(leader));
        group.pass(5_000);

        assertThat(failureOf(restore.future())).isInstanceOf(NotLeaderException.class);
        assertServes("old");
    }

    @Test
    void aRestartOfTheLeaderCancelsTheRestore() {
        Restore restore = halfRestore(MINUTE);
        group.restart(id(leader));

        assertThat(failureOf(restore.future())).isInstanceOf(NodeClosedException.class);
        assertServes("old");
    }

    @Test
    void aDurableFollowerThatRestartsBetweenThePiecesGetsTheWholeBackup() {
        NodeId follower = id(group.followerOf(leader));
        group.machine(follower).durable = true;
        Restore restore = halfRestore(MINUTE);
        group.restart(follower);
        read(2);

        assertThat(restore.future()).isCompleted();
        assertServes("a", "b");
    }

    @Test
    void noReadSeesATrialWhoseDecisionIsLost() {
        loseDecision();
        CompletableFuture<Long> restored = restore("a,b");
        group.pass(100);
        assertThat(group.machine(id(leader)).applied).containsExactly("a", "b");

        CompletableFuture<List<String>> state = read(leader, ReadLevel.LOCAL);
        group.cutOff.add(id(leader));
        group.pass(5_000);

        assertThat(state).isCompletedWithValue(List.of("old"));
        assertThat(failureOf(restored)).isInstanceOf(OutcomeUnknownException.class);
        assertServes("old");
    }

    @Test
    void aBarrierThatWaitsForATrialEndsAtItsDeadline() {
        loseDecision();
        assertThat(restore("a,b")).isNotDone();
        group.pass(100);

        CompletableFuture<Long> barrier = leader.barrier(Duration.ofMillis(50));
        group.pass(60);

        assertThat(failureOf(barrier)).isInstanceOf(ReadTimeoutException.class);
    }

    @Test
    void aDecisionThatIsCommittedAfterTheDeadlineTakesEffectOnAllMembers() {
        loseDecision();
        Restore restore = leader.restore(backup("a,b"), Runnable::run, Duration.ofSeconds(4));
        group.pass(4_000);

        assertThat(failureOf(restore.future())).isInstanceOf(OutcomeUnknownException.class);
        assertThat(group.machine(id(leader)).applied).containsExactly("old");
        assertServes("a", "b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDurableStateMachineReturnsToTheOldStateAfterACrashInTheTrial(boolean keptItsIndex) {
        Group.RecordingMachine machine = group.machine(id(leader));
        machine.durable = true;
        long before = machine.lastApplied;
        machine.afterRestore = () -> group.paused.add(id(leader));
        CompletableFuture<Long> restored = restore("a,b");
        group.pass(100);
        assertThat(machine.applied).containsExactly("a", "b");
        machine.afterRestore = () -> {};
        machine.lastApplied = keptItsIndex ? before : machine.lastApplied;

        group.restart(id(leader));
        group.paused.clear();
        group.settle();

        assertThat(failureOf(restored)).isInstanceOf(NodeClosedException.class);
        assertThat(machine.applied).containsExactly("old");
        assertServes("old");
    }

    @Test
    void aTrialIsUndoneWhenADamagedLogRegainsItsLastPiece() {
        NodeId id = id(leader);
        group.machine(id).durable = true;
        loseDecision();
        assertThat(restore("a,b")).isNotDone();
        group.pass(100);
        group.storage(id).damage(group.machine(id).lastApplied);

        group.restart(id);
        group.connectAll();
        // The other members cancel the restore, and must keep the pieces in their logs.
        group.snapshots.forEach((node, store) -> store.fail = !node.equals(id));
        group.lost =
                message -> message instanceof PreVoteRequest && message.from().equals(id);
        group.pass(10_000);

        assertThat(group.machine(id).applied).containsExactly("old");
    }

    @Test
    void aNodeDoesNotStartWithTheStateOfATrialIfItsSnapshotIsDamaged() {
        NodeId id = id(leader);
        group.machine(id).durable = true;
        loseDecision();
        assertThat(restore("a,b")).isNotDone();
        group.pass(100);
        group.snapshots(id).damage();

        assertThatThrownBy(() -> group.restart(id))
                .hasMessageContaining("while it tested a backup")
                .hasCauseInstanceOf(DamagedStateException.class);
    }

    @Test
    void aFullMemberAndAWitnessAreEnough() {
        group = new Group(Group.Setup.of(3), 1);
        group.pass(10_000);
        leader = withOldState();
        group.cutOff.add(NodeId.of(3 - id(leader).value()));

        CompletableFuture<Long> restored = restore("a,b");
        group.pass(500);

        assertThat(restored).isCompleted();
        assertServes("a", "b");
    }

    @Test
    void theLeaderReadsOnlyAFewPiecesAheadOfTheMajority() {
        AtomicInteger pieces = new AtomicInteger();
        group.lost = message -> message instanceof AppendRequest;
        Backup endless = maxBytes -> new Backup.Piece("", bytes("piece " + pieces.incrementAndGet()));

        Restore restore = leader.restore(endless, Runnable::run, MINUTE);
        group.pass(1_000);

        assertThat(restore.future()).isNotDone();
        assertThat(pieces).hasValueBetween(2, 20);
    }

    @Test
    void aBackupThatFillsTheDisksOfTheFollowersDoesNotBlockTheLog() {
        group.storages.values().forEach(disk -> disk.space = new StorageSpace("/", 9_000, 1_000, SpaceLevel.AMPLE));
        List.copyOf(group.nodes.keySet()).forEach(group::restart);
        leader = group.elect();
        Backup endless = maxBytes -> new Backup.Piece("", new byte[maxBytes]);
        Restore restore = leader.restore(endless, reads::add, Duration.ofSeconds(10));
        read(2);
        group.storages.forEach((id, disk) -> {
            if (!id.equals(id(leader))) {
                disk.space = new StorageSpace("/", 400, 1_000, SpaceLevel.EXHAUSTED);
            }
        });
        group.pass(3_000);
        while (!reads.isEmpty()) {
            read(1);
        }
        assertThat(leader.status().raft().commitIndex())
                .isLessThan(leader.status().raft().lastIndex());
        group.pass(15_000);

        CompletableFuture<String> next = leader.propose(bytes("delete"));
        group.pass(1_000);

        assertThat(failureOf(restore.future())).isInstanceOf(SnapshotFailedException.class);
        assertThat(next).isCompletedWithValue("delete#2");
    }

    @Test
    void aLeaderThatCannotTakeASnapshotMakesNoTrial() {
        group.snapshots(id(leader)).fail = true;
        CompletableFuture<Long> restored = restore("a");
        group.pass(100);
        group.snapshots(id(leader)).fail = false;

        assertThat(failureOf(restored))
                .isInstanceOf(SnapshotFailedException.class)
                .hasMessageContaining("the disk is full");
        assertServes("old");
    }

    @Test
    void aStateThatCannotBeSavedIsNotReplaced() {
        Backup pieces = backup("a,b");
        Backup unsaved = new Backup() {
            @Override
            public @Nullable Piece next(int maxBytes) throws IOException {
                return pieces.next(maxBytes);
            }

            @Override
            public void saveReplaced(SnapshotMeta replaced) throws IOException {
                throw new IOException("no space");
            }
        };
        CompletableFuture<Long> restore =
                leader.restore(unsaved, Runnable::run, MINUTE).future();
        group.pass(1_000);
        assertThat(failureOf(restore)).hasMessage("no space");
        assertServes("old");
    }
}
