package io.jangada.testkit.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.LocalNetwork;
import io.jangada.RaftHost;
import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the syncs with which a host creates and restarts its groups. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class GroupStartCostTest {
    private static final int GROUPS = 16;

    private final SteppedMachine machine = new SteppedMachine(1);
    private RaftHost host;

    GroupStartCostTest() throws IOException {
        host = machine.host(1, new LocalNetwork()).start();
        machine.syncs.set(0);
    }

    private RaftNode<Integer> start(int id) throws IOException {
        return host.group(new GroupId(id), new SteppedMachine.Counter()).start();
    }

    private void restart() throws IOException {
        machine.kill();
        host = machine.host(1, new LocalNetwork()).start();
        machine.syncs.set(0);
    }

    @Test
    void aCreationTakesFourSyncsAndNoFile() throws IOException {
        for (int id = 1; id <= 8; id++) {
            start(id);
            assertThat(machine.syncs).hasValue(4L * id);
            assertThat(machine.open(new GroupId(id)).operations()).isZero();
        }
    }

    /** Creates all groups at once. The first sync of each log lasts until all other threads wait for it. */
    private List<FutureTask<?>> createTogether(Runnable beforeListing) throws InterruptedException {
        List<FutureTask<?>> starts = new ArrayList<>();
        List<Thread> threads = new ArrayList<>();
        machine.openLog().setHung(Set.of(DiskOperation.FORCE));
        machine.openCatalog().setHung(Set.of(DiskOperation.FORCE));
        for (int id = 1; id <= GROUPS; id++) {
            int group = id;
            starts.add(new FutureTask<>(() -> start(group)));
            threads.add(new Thread(starts.get(id - 1)));
            threads.get(id - 1).start();
            awaitWaitingIn("SharedLog.call", threads);
        }
        machine.openLog().setHung(Set.of());
        awaitWaitingIn("GroupCatalog.update", threads);
        beforeListing.run();
        machine.openCatalog().setHung(Set.of());
        for (Thread thread : threads) {
            thread.join();
        }
        return starts;
    }

    private static void awaitWaitingIn(String method, List<Thread> threads) throws InterruptedException {
        for (Thread thread : threads) {
            while (!Arrays.toString(thread.getStackTrace()).contains(method)
                    || thread.getState() == Thread.State.RUNNABLE) {
                Thread.sleep(1);
            }
        }
    }

    @Test
    void concurrentCreationsShareTheirSyncs() throws Exception {
        createTogether(() -> assertThat(host.groups()).isEmpty());

        assertThat(machine.syncs).hasValueLessThanOrEqualTo(8);
        machine.cutPower(Survival.NOTHING);
        restart();
        assertThat(host.startGroups(group -> new SteppedMachine.Counter())).hasSize(GROUPS);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5, 6})
    void aPowerFailureInASharedWriteLosesNoCreatedGroup(int operations) throws Exception {
        List<FutureTask<?>> starts = createTogether(() -> machine.failAfter(operations));
        machine.cutPower(operations % 2 == 0 ? Survival.NOTHING : Survival.random(new Random(operations)));
        restart();

        Set<GroupId> started =
                host.startGroups(group -> new SteppedMachine.Counter()).keySet();
        for (int id = 1; id <= GROUPS; id++) {
            if (!started.contains(new GroupId(id))) {
                assertThatThrownBy(starts.get(id - 1)::get).hasStackTraceContaining("the power fails");
            }
        }
    }

    @Test
    void restartedGroupsWithSnapshotsShareAllSyncs() throws IOException {
        for (int id = 1; id <= GROUPS; id++) {
            RaftNode<Integer> node = start(id);
            machine.await(node.propose(new byte[1]));
            machine.await(node.takeSnapshot());
        }
        machine.run(100);
        restart();

        var nodes = host.startGroups(group -> new SteppedMachine.Counter());
        assertThat(machine.syncs).hasValue(0);
        nodes.values().forEach(node -> machine.await(node.readBarrier()));
        assertThat(machine.syncs).hasValueLessThanOrEqualTo(4);
    }

    @Test
    void aRestartDoesNotWaitForTheSyncsOfOtherGroups() throws Exception {
        start(1);
        restart();
        machine.openLog().setHung(Set.of(DiskOperation.FORCE));
        FutureTask<?> other = new FutureTask<>(() -> start(2));
        new Thread(other).start();
        machine.openLog().awaitHanging();

        start(1);

        machine.openLog().setHung(Set.of());
        other.get();
    }
}
