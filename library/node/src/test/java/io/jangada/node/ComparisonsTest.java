package io.jangada.node;

import static io.jangada.node.Group.bytes;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.NodeStatus;
import io.jangada.api.NodeStatus.Health;
import io.jangada.api.ReadLevel;
import io.jangada.api.StateComparison;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.api.error.NodeClosedException;
import io.jangada.api.internal.MarkFolder;
import io.jangada.api.internal.SessionListener;
import io.jangada.core.message.StateNotice;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.node.bootstrap.InstanceSettings;
import io.jangada.node.bootstrap.InstanceSetup;
import io.jangada.node.disk.BackgroundWorker;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ComparisonsTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private final Map<NodeId, Count> counts = new HashMap<>();
    private Group group = new Group(Group.Setup.of(1));

    private static final class Count implements StateMachine<String> {
        long count;
        int version = 1;
        int open;
        boolean hasDigest = true;
        OptionalLong table = OptionalLong.empty();
        Runnable whileRead = () -> {};
        Runnable whileTaken = () -> {};

        @Override
        public String apply(long index, long term, byte[] command) {
            return String.valueOf(++count);
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            return Optional.of(
                    StateSnapshot.of(ByteBuffer.allocate(8).putLong(count).array()));
        }

        @Override
        public void restore(long index, long term, InputStream state) throws IOException {
            count = new DataInputStream(state).readLong();
        }

        @Override
        public int stateMachineVersion() {
            return version;
        }

        @Override
        public Optional<StateSnapshot> stateForDigest() {
            if (!hasDigest) {
                return Optional.empty();
            }
            whileTaken.run();
            table.ifPresent(SessionListener.Current.get()::tableDigest);
            byte[] state = bytes(version + " " + count);
            open++;
            return Optional.of(new StateSnapshot() {
                @Override
                public boolean isFrozen() {
                    return true;
                }

                @Override
                public void writeTo(OutputStream out) throws IOException {
                    whileRead.run();
                    out.write(state);
                }

                @Override
                public void close() {
                    open--;
                }
            });
        }
    }

    /** Starts a group that node 1 leads, with one command. */
    private void start(int full, int witnesses) {
        group = new Group(Group.Setup.of(full + witnesses), witnesses);
        for (int id = 1; id <= full; id++) {
            restart(id, 1);
        }
        group.pass(3_000);
        await(group.elect().transferLeadership(NodeId.of(1), MINUTE));
        write(1);
    }

    private void restart(long id, int version) {
        Count count = new Count();
        count.version = version;
        counts.put(NodeId.of(id), count);
        group.otherMachines.put(NodeId.of(id), () -> count);
        group.restart(NodeId.of(id));
    }

    private void addLearner(long id, int version) {
        group.add(NodeId.of(id));
        restart(id, version);
        await(group.node(1)
                .changeMembership(
                        MembershipChange.of(new MembershipStep.AddLearner(NodeId.of(id), MemberInfo.at("host:" + id))),
                        MINUTE));
    }

    private Count count(long id) {
        return requireNonNull(counts.get(NodeId.of(id)));
    }

    private void write(int commands) {
        for (int i = 0; i < commands; i++) {
            await(group.node(1).propose(bytes("x")));
        }
    }

    private <T> T await(CompletableFuture<T> future) {
        for (int i = 0; i < 2_000 && !future.isDone(); i++) {
            group.pass(50);
        }
        assertThat(future).isDone();
        return future.join();
    }

    private StateComparison compare(long at) {
        return await(group.node(at).compareStates(MINUTE));
    }

    private NodeStatus status(long id) {
        return group.node(id).status();
    }

    private static List<NodeId> ids(long... ids) {
        return Arrays.stream(ids).mapToObj(NodeId::of).toList();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 4})
    void aWrongLeaderFollowerOrLearnerStopsAndAllMembersNameIt(long wrong) {
        start(3, 0);
        addLearner(4, 1);
        group.pass(1_000);
        List<StateComparison> events = new ArrayList<>();
        group.nodes.values().forEach(node -> node.observe(StateComparison.class, events::add));
        count(wrong).count++;
        write(1);
        group.pass(65_000);
        assertThat(events)
                .hasSize(4)
                .allMatch(event -> event.decided() && event.suspects().equals(ids(wrong)));
        assertThat(status(wrong).failure()).hasMessageContaining("members [" + wrong + "] differ");
        assertThat(compare(3).missing()).isEqualTo(ids(wrong));
        assertThat(status(3).isSuspect(NodeId.of(wrong))).isTrue();
        assertThat(status(3).ready()).isTrue();

        restart(wrong, 1);
        group.pass(10_000);
        assertThat(status(3).divergence()).isNull();
        assertThat(counts.values()).allMatch(count -> count.open == 0);
    }

    @ParameterizedTest
    @CsvSource({"2,0,false", "2,1,false", "3,0,false", "1,0,true"})
    void withoutAMajorityAllAreSuspectsAndNoneStops(int full, int witnesses, boolean learner) {
        start(full, witnesses);
        if (learner) {
            addLearner(2, 1);
        }
        counts.forEach((id, count) -> count.count += id.value());
        StateComparison result = compare(2);
        assertThat(result.decided()).isFalse();
        assertThat(result.missing()).isEmpty();
        assertThat(result.suspects()).containsExactlyInAnyOrderElementsOf(counts.keySet());
        write(1);
        assertThat(counts.keySet())
                .map(id -> status(id.value()))
                .allMatch(each -> each.health() == Health.RUNNING && each.waitingFor() == null);
    }

    /** The digest of a table is a notice of its own, which can be lost. */
    @Test
    void sessionTablesAreComparedOnceAllMembersSendTheirs() {
        start(3, 0);
        count(1).table = OptionalLong.of(5);
        count(3).table = OptionalLong.of(5);
        assertThat(compare(2).equal()).isEqualTo(ids(1, 2, 3));
        assertThat(compare(3).equal()).isEqualTo(ids(1, 2, 3));

        count(2).table = OptionalLong.of(6);
        assertThat(compare(3).suspects()).isEqualTo(ids(2));
        assertThat(status(2).health()).isEqualTo(Health.FAILED);
    }

    @Test
    void theAnswersEndACallWithoutWaitingForATimer() {
        start(3, 0);
        group.pass(1_000);
        CompletableFuture<Integer> version = group.node(2).lowestStateMachineVersion();
        group.settle();
        assertThat(version).isCompletedWithValue(1);

        CompletableFuture<StateComparison> comparison = group.node(2).compareStates(MINUTE);
        group.settle();
        assertThat(comparison)
                .isCompletedWithValueMatching(result -> result.equal().equals(ids(1, 2, 3)));
    }

    /** The node stops only after the file is durable, which can take long. */
    @Test
    void anOutvotedMemberRejectsReadsWhileItWritesItsVerdict() {
        start(3, 0);
        List<CompletableFuture<Long>> reads = new ArrayList<>();
        MarkFolder folder = new MarkFolder() {
            @Override
            public String location() {
                return "/data";
            }

            @Override
            public List<String> list() {
                return List.of();
            }

            @Override
            public void set(String name, boolean exists) {
                reads.add(group.node(3).read(ReadLevel.LOCAL, () -> count(3).count));
                group.node(3).workers().stream()
                        .filter(worker -> !(worker instanceof BackgroundWorker))
                        .forEach(worker -> worker.runOnce(group.nowNanos));
            }
        };
        var settings = new InstanceSettings(1, "host:3", new TreeSet<>(), false, new TreeSet<>(), false, 0);
        group.instances.put(NodeId.of(3), new InstanceSetup(settings, false, Map.of(), text -> "", "", null, folder));
        restart(3, 1);
        group.pass(5_000);
        assertThat(status(3).ready()).isTrue();

        count(3).count++;
        assertThat(compare(1).suspects()).isEqualTo(ids(3));
        assertThat(reads).hasSize(1);
        assertThat(Outcome.failureOf(reads.get(0))).hasMessageContaining("a comparison that clears it");
        assertThat(status(3).health()).isEqualTo(Health.FAILED);
    }

    @Test
    void aWrongLeaderIsFoundBeforeANewMemberGetsItsSnapshot() {
        start(3, 0);
        count(1).count = 100;
        await(group.node(1).takeSnapshot());
        addLearner(4, 1);
        group.pass(10_000);
        assertThat(count(4).count).isEqualTo(1);
        assertThat(status(1).health()).isEqualTo(Health.FAILED);
    }

    @Test
    void aLaterSnapshotNeedsItsOwnComparison() {
        start(3, 0);
        await(group.node(1).takeSnapshot());
        addLearner(4, 1);
        group.pass(10_000);
        count(1).count = 100;
        write(1);
        await(group.node(1).takeSnapshot());
        addLearner(5, 1);
        group.pass(10_000);

        assertThat(count(5).count).isEqualTo(2);
    }

    private void leaveThirdBehindASnapshot() {
        group.cutOff.add(NodeId.of(3));
        write(30);
        group.pass(12_000);
        await(group.node(1).takeSnapshot());
        await(group.node(2).takeSnapshot());
        group.cutOff.clear();
    }

    @Test
    void aSuspectSendsNoSnapshotUntilAComparisonClearsIt() {
        start(3, 0);
        count(1).count = 100;
        leaveThirdBehindASnapshot();
        group.pass(70_000);
        assertThat(count(3).count).isEqualTo(1);

        count(2).count = 130;
        compare(1);
        group.pass(10_000);
        assertThat(count(3).count).isEqualTo(130);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theRemovalOfTheOtherSuspectGivesTheStateToTheMemberThatItNeeds(boolean thirdDiffers) {
        start(3, 0);
        if (thirdDiffers) {
            count(1).count = 100;
            count(3).count = 200;
            compare(1);
        }
        count(1).count = 100;
        leaveThirdBehindASnapshot();
        group.pass(70_000);

        await(group.node(1).changeMembership(MembershipChange.of(new MembershipStep.Remove(NodeId.of(2))), MINUTE));
        write(1);
        group.pass(1_000);
        assertThat(count(3).count).isEqualTo(131);
    }

    @Test
    void aSuspectThatIsBeingRemovedLeavesTheSnapshotToItsSuccessor() {
        start(3, 0);
        count(1).count = 100;
        leaveThirdBehindASnapshot();
        group.pass(70_000);

        MembershipChange change = MembershipChange.of(new MembershipStep.Remove(NodeId.of(1)));
        CompletableFuture<?> removal = group.node(1).changeMembership(change, MINUTE);
        group.pass(20_000);
        assertThat(removal).isNotDone();
        assertThat(count(3).count).isEqualTo(1);

        group.cutOff.add(NodeId.of(1));
        group.pass(20_000);
        assertThat(count(3).count).isEqualTo(31);
        assertThat(status(2).raft().currentMembership().members()).isEqualTo(ids(2, 3));
    }

    /** Leaves nodes 1 and 2 with different states in their snapshots. Returns the marker files of both. */
    private List<Set<String>> dispute() {
        start(3, 0);
        List<Set<String>> files = List.of(group.addFolder(NodeId.of(1)), group.addFolder(NodeId.of(2)));
        restart(1, 1);
        restart(2, 1);
        group.pass(5_000);
        await(group.elect().transferLeadership(NodeId.of(1), MINUTE));
        count(1).count = 100;
        leaveThirdBehindASnapshot();
        group.pass(70_000);
        return files;
    }

    /** Draws restarts, partitions and the end of the dispute. Until that end, node 3 must get neither state. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void aSuspectKeepsItsStateToItselfThroughRestartsUntilTheDisputeEnds(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Set<String>> files = dispute();
        for (int step = 0; step < 10; step++) {
            group.cutOff.clear();
            if (random.nextBoolean()) {
                group.cutOff.add(NodeId.of(random.nextInt(1, 4)));
            }
            restart(random.nextInt(1, 4), 1);
            group.pass(random.nextInt(15_000));
            assertThat(count(3).count).as("step %d", step).isLessThanOrEqualTo(1);
        }

        group.cutOff.clear();
        if (random.nextBoolean()) {
            group.cutOff.add(NodeId.of(2));
            assertThat(files.get(0).remove("DISPUTED-2")).isTrue();
            restart(1, 1);
        } else {
            group.pass(20_000);
            long leader = group.elect().status().raft().self().value();
            count(3 - leader).count = count(leader).count;
            compare(leader);
            group.pass(1_000);
            assertThat(files).allMatch(names -> names.stream().noneMatch(name -> name.startsWith("DISPUTED")));
        }
        group.pass(70_000);
        assertThat(count(3).count).isEqualTo(count(1).count);
    }

    @ParameterizedTest
    @ValueSource(longs = {0xab, 0xfedc_ba98_7654_3210L})
    void aDisputeWithAnyIdSurvivesARestart(long other) {
        start(1, 0);
        group.addFolder(NodeId.of(1));
        restart(1, 1);
        group.pass(3_000);
        addLearner(other, 1);
        group.pass(1_000);
        count(other).count++;
        assertThat(compare(1).decided()).isFalse();

        group.cutOff.add(NodeId.of(other));
        restart(1, 1);
        group.pass(1_000);

        assertThat(status(1).isSuspect(NodeId.of(1))).isTrue();
        assertThat(status(1).isSuspect(NodeId.of(other))).isTrue();
    }

    /** A node can crash after the removal of a member and before it has deleted the file. */
    @Test
    void aStoredDisputeWithAFormerMemberEndsAtTheStart() {
        start(3, 0);
        Set<String> files = group.addFolder(NodeId.of(1));
        files.add("DISPUTED-4");
        group.cutOff.add(NodeId.of(1));
        restart(1, 1);
        group.pass(1_000);

        assertThat(status(1).isSuspect(NodeId.of(1))).isFalse();
        assertThat(files).doesNotContain("DISPUTED-4");
    }

    /** A leader that still loads its state does not know yet that it has digests. */
    @Test
    void aStoredDisputeHoldsTheSnapshotOfALeaderWithoutDigests() {
        dispute();
        group.cutOff.add(NodeId.of(2));
        Count count = new Count();
        count.hasDigest = false;
        group.otherMachines.put(NodeId.of(1), () -> count);
        group.restart(NodeId.of(1));
        group.pass(20_000);

        assertThat(status(1).raft().leads()).isTrue();
        assertThat(count(3).count).isEqualTo(1);
    }

    @Test
    void theRemovalOfTheOtherSuspectEndsAStoredDispute() {
        Set<String> files = dispute().get(0);
        group.cutOff.add(NodeId.of(2));
        restart(1, 1);
        group.pass(20_000);
        assertThat(status(1).isSuspect(NodeId.of(1))).isTrue();

        group.cutOff.clear();
        await(group.node(1).changeMembership(MembershipChange.of(new MembershipStep.Remove(NodeId.of(2))), MINUTE));
        group.pass(1_000);
        assertThat(count(3).count).isEqualTo(130);
        assertThat(files).doesNotContain("DISPUTED-2");
    }

    @Test
    void aWrongLeaderCannotMakeAMajorityWithItsSnapshot() {
        start(3, 0);
        count(1).count = 100;
        leaveThirdBehindASnapshot();
        group.paused.add(NodeId.of(2));
        group.pass(4_000);
        group.paused.clear();
        group.pass(70_000);
        assertThat(count(3).count).isEqualTo(130);
        assertThat(compare(2).decided()).isFalse();
        assertThat(status(2).ready()).isTrue();
        assertThat(requireNonNull(status(2).divergence()).suspects()).isEqualTo(ids(1, 2, 3));
    }

    @Test
    void aSnapshotThatTheMajorityNeedsIsSentAndComparedLater() {
        start(3, 0);
        leaveThirdBehindASnapshot();
        group.paused.add(NodeId.of(2));
        group.pass(4_000);
        assertThat(count(3).count).isEqualTo(31);
        assertThat(compare(3).equal()).isEqualTo(ids(1, 3));
    }

    @Test
    void aGroupWithoutCommandsWritesNoFurtherMarks() {
        start(3, 0);
        long before = status(1).raft().lastIndex();
        group.pass(250_000);
        assertThat(status(1).raft().lastIndex()).isEqualTo(before + 1);
    }

    @Test
    void commandsContinueDuringASlowDigestAndTheOthersWaitForIt() {
        start(3, 0);
        count(2).whileRead = () -> {
            group.pass(20_000);
            write(2);
            group.pass(100);
        };
        assertThat(compare(3).equal()).isEqualTo(ids(1, 2, 3));
        assertThat(count(2).count).isEqualTo(3);
    }

    @Test
    void aDigestThatNeverEndsDelaysASnapshotOnlyForALimitedTime() {
        start(3, 0);
        await(group.node(1).takeSnapshot());
        List<Long> received = new ArrayList<>();
        count(2).whileRead = () -> {
            count(2).whileRead = () -> {};
            group.pass(310_000);
            received.add(count(4).count);
        };
        addLearner(4, 1);
        group.pass(1_000);

        assertThat(received).containsExactly(1L);
    }

    @Test
    void anExceptionInStateForDigestStopsNoMember() {
        start(3, 0);
        counts.values()
                .forEach(count -> count.whileTaken = () -> {
                    throw new IllegalStateException("busy");
                });
        assertThat(compare(1).missing()).isEqualTo(ids(1, 2, 3));

        counts.values().forEach(count -> count.whileTaken = () -> {});
        assertThat(compare(1).equal()).isEqualTo(ids(1, 2, 3));
    }

    @Test
    void aDigestOfTheNextMarkDoesNotMakeARightMemberASuspect() {
        start(3, 0);
        count(3).count++;
        assertThat(compare(1).suspects()).isEqualTo(ids(3));
        group.redeliver(new StateNotice(NodeId.of(1), NodeId.of(2), StateNotice.Kind.DIGEST, 7, 1, 7));
        group.pass(100);

        assertThat(requireNonNull(status(2).divergence()).suspects()).isEqualTo(ids(3));
    }

    @Test
    void anotherFormatAndAnUnreadableStateAreNotCompared() {
        start(5, 0);
        restart(4, 2);
        count(5).whileRead = () -> {
            throw new IllegalStateException("unreadable");
        };
        assertThat(compare(1).missing()).isEqualTo(ids(4, 5));
        assertThat(group.nodes.values()).allMatch(node -> node.status().ready());
    }

    @Test
    void theLowestVersionIncludesLearnersAndSilentMembersButNoWitness() {
        start(2, 1);
        addLearner(4, 2);
        restart(2, 3);
        assertThat(await(group.node(2).lowestStateMachineVersion())).isEqualTo(1);
        restart(1, 3);
        group.pass(5_000);
        assertThat(await(group.node(2).lowestStateMachineVersion())).isEqualTo(2);
        group.cutOff.add(NodeId.of(4));
        assertThat(await(group.node(2).lowestStateMachineVersion())).isZero();

        CompletableFuture<Integer> open = group.node(2).lowestStateMachineVersion();
        group.pass(100);
        group.node(2).close();
        assertThatThrownBy(() -> await(open)).hasCauseInstanceOf(NodeClosedException.class);
        assertThatThrownBy(() -> compare(2)).hasCauseInstanceOf(NodeClosedException.class);
    }

    @Test
    void theVersionFromAnEarlierCallDoesNotCount() {
        start(5, 0);
        group.cutOff.add(NodeId.of(3));
        CompletableFuture<Integer> earlier = group.node(1).lowestStateMachineVersion();
        group.pass(100);
        group.cutOff.add(NodeId.of(2));
        restart(2, 0);
        CompletableFuture<Integer> later = group.node(1).lowestStateMachineVersion();
        group.pass(100);
        group.cutOff.remove(NodeId.of(3));

        assertThat(await(earlier)).isOne();
        assertThat(await(later)).isZero();
    }

    @Test
    void aStartingMemberIsNotReadyWhileOnlyItsDigestFails() {
        start(3, 0);
        restart(3, 2);
        count(3).whileRead = () -> {
            throw new IllegalStateException("the restore has left a field null");
        };
        group.pass(250_000);
        assertThat(status(3).ready()).isFalse();
        count(3).whileRead = () -> {};
        group.pass(70_000);
        assertThat(status(3).ready()).isTrue();
    }
}
