package io.jangada.contract;

import static io.jangada.rig.Outcomes.MINUTE;
import static io.jangada.rig.Outcomes.bytes;
import static io.jangada.rig.Outcomes.change;
import static io.jangada.rig.Outcomes.failure;
import static io.jangada.rig.Outcomes.propose;
import static io.jangada.rig.Outcomes.untilFailed;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.BatchingStateMachine;
import io.jangada.api.NodeEvent;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.api.Timers;
import io.jangada.api.error.NodeFailedException;
import io.jangada.api.error.SnapshotFailedException;
import io.jangada.contract.ContractNodes.Trio;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.session.ResultCodec;
import io.jangada.session.Session;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The promises of {@code docs/library/state-machines.md}. */
@Timeout(180)
final class StateMachinesContractTest {
    @RegisterExtension
    final ContractNodes nodes = new ContractNodes();

    @Test
    void onlyApplyIsRequiredAndResultsMayBeNull() throws Exception {
        @Nullable String[] results = {null, "done"};
        RaftNode<@Nullable String> node =
                nodes.<@Nullable String>single((index, term, command) -> results[command.length]);
        assertThat(node.propose(new byte[0]).get()).isNull();
        assertThat(node.<@Nullable String>read(() -> null).get()).isNull();
        assertThat(node.propose(new byte[1]).get()).isEqualTo("done");
    }

    @Test
    void commandsAndQueriesOfManyThreadsNeedNoLocks() throws Exception {
        long[] sum = {0};
        RaftNode<Long> node = nodes.single((index, term, command) -> ++sum[0]);
        List<CompletableFuture<Long>> requests = IntStream.range(0, 400)
                .parallel()
                .mapToObj(i -> i % 2 == 0 ? node.propose(new byte[1]) : node.read(() -> unchangedSum(sum)))
                .toList();
        for (CompletableFuture<Long> request : requests) {
            assertThat(request.get()).isBetween(0L, 200L);
        }
        assertThat(node.read(() -> sum[0]).get()).isEqualTo(200);
    }

    private static long unchangedSum(long[] sum) {
        long before = sum[0];
        LockSupport.parkNanos(10_000);
        return sum[0] == before ? before : -1;
    }

    @ParameterizedTest
    @ValueSource(strings = {"apply", "batchApplied", "membershipApplied", "timeReached"})
    void anExceptionInACallThatChangesTheStateStopsTheNode(String call) throws Exception {
        RuntimeException bug = new IllegalStateException("a bug in " + call);
        RaftNode<String> node = nodes.single(new WordList() {
            private void check(String method) {
                if (method.equals(call) && !applied.isEmpty()) {
                    throw bug;
                }
            }

            @Override
            public String apply(long index, long term, byte[] command) {
                String result = super.apply(index, term, command);
                check("apply");
                return result;
            }

            @Override
            public void batchApplied(long index, long term) {
                check("batchApplied");
            }

            @Override
            public void membershipApplied(long index, long term, Membership membership) {
                check("membershipApplied");
            }

            @Override
            public long nextTimerMillis() {
                return call.equals("timeReached") && !applied.isEmpty() ? 1 : Timers.NEVER;
            }

            @Override
            public void timeReached(long index, long term, long epochMillis) {
                check("timeReached");
            }
        });
        node.propose(bytes("a"))
                .thenCompose(result -> node.changeMembership(
                        MembershipChange.of(new MembershipStep.AddLearner(NodeId.of(2), nodes.info(2))), MINUTE))
                .handle((result, failure) -> "ended")
                .get();
        untilFailed(node);
        assertThat(node.status().failure()).hasStackTraceContaining("a bug in " + call);
        assertThat(node.status().ready()).isFalse();
        assertThat(failure(NodeFailedException.class, node.propose(bytes("b"))).safeToRetry())
                .isTrue();
    }

    @Test
    void anExceptionInAnotherCallLeavesTheNodeRunning() throws Exception {
        RaftNode<String> node = nodes.single(new WordList() {
            @Override
            public Optional<StateSnapshot> snapshot() {
                throw new IllegalStateException("a bug");
            }

            @Override
            public Optional<StateSnapshot> stateForDigest() {
                throw new IllegalStateException("a bug");
            }

            @Override
            public long nextTimerMillis() {
                throw new IllegalStateException("a bug");
            }
        });
        node.onStatusChange(status -> {
            throw new IllegalStateException("a bug");
        });
        node.observe(NodeEvent.class, event -> {
            throw new IllegalStateException("a bug");
        });
        propose(node, "a");
        failure(SnapshotFailedException.class, node.takeSnapshot());
        assertThat(node.compareStates(MINUTE).get().equal()).isEmpty();
        failure(ArithmeticException.class, node.propose(bytes("b")).thenRun(() -> {
            throw new ArithmeticException();
        }));
        assertThat(propose(node, "c")).isEqualTo("a b c");
    }

    @Test
    void aRestartRestoresTheNewestSnapshotAndAppliesOnlyLaterCommands(@TempDir Path folder) throws Exception {
        nodes.storeIn(folder);
        try (RaftNode<String> node = nodes.single(new WordList())) {
            for (String word : List.of("a", "b")) {
                propose(node, word);
                node.takeSnapshot().get();
            }
            propose(node, "c");
        }
        WordList restarted = new WordList();
        assertThat(nodes.read(nodes.single(restarted))).isEqualTo("a b c");
        assertThat(restarted.applied).containsExactly("c");
    }

    /** A state machine whose position outlasts its node, as it would on a disk. */
    private static final class Positioned implements StateMachine<Long> {
        final List<Long> indexes = new CopyOnWriteArrayList<>();
        volatile LogPosition stored = new LogPosition(0, 0);

        @Override
        public Long apply(long index, long term, byte[] command) {
            indexes.add(index);
            return index;
        }

        @Override
        public void batchApplied(long index, long term) {
            stored = new LogPosition(index, term);
        }

        @Override
        public long lastApplied() {
            return stored.index();
        }

        @Override
        public long lastAppliedTerm() {
            return stored.term();
        }
    }

    @Test
    void aStateMachineWithItsOwnStorageGetsEachCommandOnce(@TempDir Path folder) throws Exception {
        nodes.storeIn(folder);
        Positioned state = new Positioned();
        for (int start = 0; start < 2; start++) {
            try (RaftNode<Long> node = nodes.single(state)) {
                propose(node, "a");
                propose(node, "b");
            }
        }
        assertThat(state.indexes).hasSize(4).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void batchAppliedPrecedesTheResultsOfItsBatch() throws Exception {
        Positioned state = new Positioned();
        RaftNode<Long> node = nodes.single(state);
        List<CompletableFuture<Boolean>> storedFirst = IntStream.range(0, 100)
                .mapToObj(i -> node.propose(new byte[1]).thenApply(index -> state.stored.index() >= index))
                .toList();
        for (CompletableFuture<Boolean> each : storedFirst) {
            assertThat(each.get()).isTrue();
        }
    }

    /** Returns the size of its batch for each command. */
    private static final class BatchSizes implements BatchingStateMachine<String> {
        @Override
        public List<String> applyAll(List<Entry> commands) {
            return Collections.nCopies(commands.size(), Integer.toString(commands.size()));
        }
    }

    @Test
    void aBatchHasAtMost1024Commands() throws Exception {
        RaftNode<String> node = nodes.single(new BatchSizes());
        for (CompletableFuture<String> size : node.proposeAll(Collections.nCopies(1_500, new byte[1]))) {
            assertThat(Integer.parseInt(size.get())).isBetween(1, 1_024);
        }
    }

    @Test
    void insideSessionsABatchHasOneCommand() throws Exception {
        var node = nodes.single(new SessionStateMachine<>(new BatchSizes(), ResultCodec.TEXT));
        try (Session<String> session =
                Session.open(node, SessionOptions.DEFAULT).get()) {
            for (var size :
                    Stream.generate(() -> session.submit(new byte[1])).limit(20).toList()) {
                assertThat(size.get()).isEqualTo("1");
            }
        }
    }

    @Test
    void allNodesApplyALaterMembershipBetweenTheSameCommands() throws Exception {
        Trio<String> group = nodes.trio(id -> new WordList() {
            @Override
            public void membershipApplied(long index, long term, Membership membership) {
                apply(index, term, bytes("members=" + membership.members().size()));
            }
        });
        propose(group.leader(), "a");
        change(group.follower(), new MembershipStep.AddLearner(NodeId.of(4), nodes.info(4)));
        String words = propose(group.leader(), "b");
        assertThat(words).contains("a ", "members=4 b");
        for (RaftNode<String> node : group.all()) {
            assertThat(nodes.read(node)).isEqualTo(words);
        }
    }

    /** A command sets a timer for the time that it names. Only the timers are in the snapshot. */
    private static final class Alarms implements StateMachine<String> {
        final BlockingQueue<String> rung = new LinkedBlockingQueue<>();
        private final boolean muted;
        private Timers timers = new Timers();

        Alarms(boolean muted) {
            this.muted = muted;
        }

        @Override
        public String apply(long index, long term, byte[] command) {
            String time = new String(command, UTF_8);
            timers.schedule(time, Long.parseLong(time), command);
            return time;
        }

        @Override
        public long nextTimerMillis() {
            return muted ? Timers.NEVER : timers.nextMillis();
        }

        @Override
        public void timeReached(long index, long term, long epochMillis) {
            timers.runDue(epochMillis, command -> rung.add(new String(command, UTF_8)));
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            return Optional.of(StateSnapshot.of(timers.toBytes()));
        }

        @Override
        public void restore(long index, long term, InputStream snapshot) throws IOException {
            timers = Timers.readFrom(snapshot);
        }
    }

    @Test
    void allNodesRunATimerOnceAndNotBeforeItsTime() throws Exception {
        List<Alarms> states = List.of(new Alarms(false), new Alarms(false), new Alarms(false));
        Trio<String> group = nodes.trio(id -> states.get(id - 1));
        long due = System.currentTimeMillis() + 100;
        propose(group.follower(), Long.toString(due + TimeUnit.DAYS.toMillis(1)));
        propose(group.follower(), Long.toString(due));
        for (Alarms state : states) {
            assertThat(state.rung.take()).isEqualTo(Long.toString(due));
            assertThat(System.currentTimeMillis()).isGreaterThanOrEqualTo(due);
        }
        propose(group.follower(), "1");
        for (Alarms state : states) {
            assertThat(state.rung.take()).isEqualTo("1");
            assertThat(state.rung).isEmpty();
        }
    }

    @Test
    void aTimerInASnapshotRunsAfterARestartWithoutACommand(@TempDir Path folder) throws Exception {
        nodes.storeIn(folder);
        try (RaftNode<String> node = nodes.single(new Alarms(true))) {
            propose(node, "1");
            node.takeSnapshot().get();
        }
        Alarms restarted = new Alarms(false);
        nodes.single(restarted);
        assertThat(restarted.rung.take()).isEqualTo("1");
    }
}
