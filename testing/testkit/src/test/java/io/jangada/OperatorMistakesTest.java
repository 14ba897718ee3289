package io.jangada;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.StateSnapshot;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.node.SnapshotPolicy;
import io.jangada.storage.ForcedMembership;
import io.jangada.storage.PortableSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Schedules that the simulated operator does not draw. Each pause checks the history. */
class OperatorMistakesTest {
    private final OperatedWorld world = new OperatedWorld(1);

    private OperatedMachine machine(int number) {
        return world.machines.get(number - 1);
    }

    private MemberList list(int... numbers) {
        return MemberList.of(Arrays.stream(numbers).mapToObj(world::address).toList());
    }

    private void start(MemberList list, int... numbers) {
        start((builder, number) -> builder.members(list.self(world.address(number))), numbers);
    }

    private void start(BiConsumer<Jangada<?>, Integer> settings, int... numbers) {
        for (int number : numbers) {
            machine(number).settings = builder -> settings.accept(builder, number);
            machine(number).restart();
        }
        pass();
    }

    private BiConsumer<Jangada<?>, Integer> ids(int... all) {
        return (builder, self) -> {
            builder.self(self, world.address(self));
            Arrays.stream(all).filter(id -> id != self).forEach(id -> builder.peer(id, world.address(id)));
        };
    }

    private void startWithoutThree(BiConsumer<Jangada<?>, Integer> settings) {
        start(settings, 1, 2);
        List.of(1, 2).forEach(id -> requireNonNull(machine(id).transport).assumeEmpty(machine(3)));
        pass();
    }

    private void useCredential(boolean value) {
        world.machines.forEach(machine -> machine.hasCredential = value);
    }

    private void pass() {
        world.await(8_000, () -> false);
    }

    private void assertReady(int... numbers) {
        assertThat(world.await(
                        60_000,
                        () -> Arrays.stream(numbers)
                                .allMatch(number -> machine(number).status().ready())))
                .as(world::describe)
                .isTrue();
    }

    private String codeOf(int number) {
        return String.valueOf(machine(number).status().waitingFor()).replaceAll(".*recovery code (\\S+).*", "$1");
    }

    @Test
    void anUnusedRecoveryCodeHasNoEffectInALaterPartition() {
        start(list(1, 2, 3), 1, 2, 3);
        machine(3).isolated = true;
        pass();
        machine(3).isolated = false;
        start(list(1, 2, 3).recovering(codeOf(3)), 3);
        assertReady(3);
        machine(3).isolated = true;
        pass();
        machine(3).restart();
        pass();
        assertThat(machine(3).members().voters()).hasSize(3);
    }

    @Test
    void aListThatRemovesAllMembersTakesOverTheirDataOnlyWithACredential() {
        useCredential(false);
        start(list(1, 2, 3), 1, 2, 3);
        start(list(4, 5).removing(list(1, 2, 3).addresses()), 4, 5);
        assertThat(machine(4).status().waitingFor()).contains("deploy the longer list");
        assertThat(machine(4).hasEntries()).isFalse();
        useCredential(true);
        pass();
        assertReady(4, 5);
        assertThat(machine(4).members().voters()).hasSize(2);
    }

    @Test
    void aMemberThatWasRemovedDuringItsOutageIsNeverReady() {
        world.limits = OperatedWorld.SMALL_APPENDS;
        world.snapshots = SnapshotPolicy.DEFAULT;
        start(list(1, 2, 3, 4), 1, 2, 3, 4);
        machine(4).kill();
        pass();
        MemberList shorter = list(1, 2, 3).removing(List.of(world.address(4)));
        machine(1).settings = builder -> builder.members(shorter.self(world.address(1)));
        machine(1).restart();
        assertThat(world.await(10_000, () -> machine(2).members().members().size() == 3))
                .isTrue();
        world.watchEvent = () -> assertThat(machine(4).status().ready()).isFalse();
        start(shorter, 4);
        assertThat(machine(4).members().members()).hasSize(3);
    }

    @Test
    void aRemovalDoesNotCountAVoterThatWasJustErased() {
        start(list(1, 2, 3), 1, 2, 3);
        machine(2).erase();
        start(list(1, 2).removing(List.of(world.address(3))), 3);
        assertReady(1);
        start(list(1, 2, 3), 2);
        assertReady(1, 2);
        assertThat(machine(1).members().voters()).hasSize(2);
    }

    @Test
    void aGroupThatReusesTwoAddressesStopsNoMember() {
        world.mayFork = true;
        start(list(1, 2, 3, 4, 5), 1, 2, 3, 4, 5);
        machine(4).erase();
        machine(5).erase();
        start(ids(4, 5), 4, 5);
        assertReady(1, 2, 3, 4, 5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMemberDoesNotFollowASecondStartFromItsBackup(boolean withLaterMembership, @TempDir Path folder)
            throws IOException {
        world.mayFork = true;
        PortableSnapshot.write(StateSnapshot.of(OperatedHistory.bytesOf(-1)), folder.resolve("backup"));
        var seeded = ids(1, 2, 3).andThen((builder, self) -> builder.initialState(folder.resolve("backup")));
        start(seeded, 1, 2, 3);
        change(3, new MembershipStep.Remove(NodeId.of(1)), new MembershipStep.Remove(NodeId.of(2)));
        machine(1).erase();
        machine(2).erase();
        machine(3).isolated = true;
        for (int elections = 0; elections < 5; elections++) {
            startWithoutThree(seeded);
        }
        if (withLaterMembership) {
            change(1, new MembershipStep.Describe(NodeId.of(1), new MemberInfo(world.address(1), 1, 0)));
        }
        machine(3).isolated = false;
        pass();
        assertThat(machine(3).status().failure()).hasMessageContaining("split brain");
        assertThat(machine(3).members().voters()).hasSize(1);
    }

    private void change(int number, MembershipStep... steps) {
        var done = requireNonNull(machine(number).node)
                .changeMembership(MembershipChange.of(steps), Duration.ofSeconds(8));
        pass();
        assertThat(done).isCompleted();
    }

    @Test
    void newMembersReplayALongLogWithARecovery() {
        world.mayFork = true;
        world.snapshots = SnapshotPolicy.DEFAULT;
        world.limits = OperatedWorld.SMALL_APPENDS;
        start(list(1, 2, 3), 1, 2, 3);
        world.await(150_000, () -> false);
        machine(2).erase();
        machine(3).erase();
        pass();
        start(list(1, 2, 3).recovering(codeOf(1)), 1);
        world.await(150_000, () -> false);
        start(list(1, 2, 3), 2, 3);
        assertReady(1, 2, 3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFirstMemberCatchesUpAfterAllOthersWereReplaced(boolean compacted) {
        world.snapshots = SnapshotPolicy.DEFAULT;
        startWithoutThree(ids(1, 2, 3));
        start((builder, self) -> builder.self(self, world.address(self)).join(), 4, 5);
        machine(3).settings = builder -> ids(1, 2, 3).accept(builder, 3);
        machine(3).restart();
        // The node stores the first entries, but the leader never learns that.
        while (machine(3).status().raft().persistedIndex() == 0) {
            world.clock.runNext();
        }
        machine(3).isolated = true;
        for (int id : new int[] {4, 5}) {
            change(2, new MembershipStep.AddVoter(NodeId.of(id), MemberInfo.at(world.address(id))));
        }
        change(4, new MembershipStep.Remove(NodeId.of(1)), new MembershipStep.Remove(NodeId.of(2)));
        machine(1).kill();
        machine(2).kill();
        if (compacted) {
            world.await(30_000, () -> false);
            List.of(4, 5).forEach(id -> requireNonNull(machine(id).node).takeSnapshot());
            pass();
        }
        assertThat(machine(4).members().identity()).isZero();
        machine(3).isolated = false;
        assertReady(3, 4, 5);
    }

    @Test
    void aRemovedMemberReturnsWithItsFolderIfItsListGrowsAgain() {
        useCredential(true);
        start(list(1, 2, 3, 4), 1, 2, 3, 4);
        start(list(1, 2, 3).removing(List.of(world.address(4))), 4);
        start(list(1, 2, 3), 1, 2, 3);
        start(list(1, 2, 3, 4), 4);
        assertReady(4);
    }

    @Test
    void threeVotersBecomeOneInOneStep() {
        start(list(1, 2, 3), 1, 2, 3);
        start(list(1).removing(list(2, 3).addresses()), 3);
        assertThat(machine(1).members().voters()).hasSize(1);
    }

    @Test
    void aCopyWithTheAddressOfItsOriginalIsSilent() {
        start(list(1, 2, 3), 1, 2, 3);
        OperatedMachine copy = new OperatedMachine(world, 0, 3);
        copy.settings = machine(3).settings;
        copy.disk = machine(3).disk.copy();
        copy.restart();
        pass();
        assertThat(copy.status().waitingFor()).contains("is a copy");
        assertReady(1, 2, 3);
    }

    @Test
    void aRecoveryOfARemovedMemberStopsNoOther() throws IOException {
        start(ids(1, 2, 3), 1, 2, 3);
        machine(3).kill();
        pass();
        change(1, new MembershipStep.Remove(NodeId.of(3)));
        world.mayFork = true;
        ForcedMembership.append(
                machine(3).disk,
                machine(3).logOptions(),
                ForcedMembership.only(machine(3).members(), List.of(NodeId.of(3))),
                99);
        start(ids(1, 2, 3), 3);
        assertReady(1, 2, 3);
    }

    @Test
    void aNodeWithIdsAtAnotherAddressIsSilentUntilItsGroupHasThatAddress() {
        start(ids(1, 2, 3), 1, 2, 3);
        machine(3).kill();
        machine(4).disk = machine(3).disk.copy();
        machine(4).id = 3;
        start((builder, number) -> builder.self(3, world.address(4)), 4);
        assertThat(machine(1).senders).doesNotContain(machine(4));
        change(1, new MembershipStep.Describe(NodeId.of(3), MemberInfo.at(world.address(4))));
        assertReady(4);
    }

    @Test
    void aCopyOfAnOnlyMemberServesBesideIt() {
        world.mayFork = true;
        start(ids(1), 1);
        machine(2).disk = machine(1).disk.copy();
        machine(2).id = 1;
        start((builder, number) -> builder.self(1, world.address(2)), 2);
        assertReady(1, 2);
    }
}
