package io.jangada.testkit.cluster;

import io.jangada.api.NodeStatus;
import io.jangada.api.StateMachine;
import io.jangada.api.spi.Clock;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.check.Majority;
import io.jangada.testkit.state.MachineState;
import io.jangada.testkit.state.StateText;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Real nodes in one JVM, to test a state machine. They need no ports and no files.
 *
 * <pre>{@code
 * try (var cluster = TestCluster.of(3, Inventory::new)) {
 *     cluster.propose("apples=3");
 *     cluster.leader().kill();
 *     cluster.verify(inventory -> assertEquals(3, inventory.count("apples")));
 *     cluster.assertReplicasEqual();
 * }
 * }</pre>
 *
 * <p>All methods wait for their effect, at most 30 seconds. Exceptions have a {@link ClusterReport}, which lists what
 * the cluster did. Thread-safe.
 *
 * @param <R> the result of a command
 * @param <M> the state machine
 */
public final class TestCluster<R extends @Nullable Object, M extends StateMachine<R>> implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final long TICK_MILLIS = 10;

    private final IntFunction<? extends M> stateMachines;
    private final ClusterEvents events = new ClusterEvents();
    private final SteadyClock clock = new SteadyClock(System::nanoTime);
    private final ScheduledThreadPoolExecutor timer;
    private final ClusterNetwork network;
    private final List<TestNode<R, M>> nodes = new CopyOnWriteArrayList<>();
    private int lastNumber;

    private TestCluster(IntFunction<? extends M> stateMachines) {
        this.stateMachines = stateMachines;
        this.timer = new ScheduledThreadPoolExecutor(1, task -> {
            Thread thread = new Thread(task, "jangada-test-cluster");
            thread.setDaemon(true);
            return thread;
        });
        this.network = new ClusterNetwork(timer);
    }

    /**
     * Starts a cluster.
     *
     * @param nodes the number of nodes, from 1
     * @param stateMachine creates a new, empty state machine for each start of a node
     */
    public static <R extends @Nullable Object, M extends StateMachine<R>> TestCluster<R, M> of(
            int nodes, Supplier<? extends M> stateMachine) {
        return ofNumbered(nodes, number -> stateMachine.get());
    }

    /**
     * Starts a cluster whose state machines depend on the number of their node, for example because each has a folder.
     *
     * @param stateMachine creates the state machine for each start of the node with this number, from 1
     */
    public static <R extends @Nullable Object, M extends StateMachine<R>> TestCluster<R, M> ofNumbered(
            int nodes, IntFunction<? extends M> stateMachine) {
        if (nodes < 1) {
            throw new IllegalArgumentException("nodes is " + nodes + "; a cluster has at least 1 node");
        }
        TestCluster<R, M> cluster = new TestCluster<>(stateMachine);
        try {
            cluster.start(nodes);
            return cluster;
        } catch (RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
    }

    private void start(int count) {
        timer.scheduleAtFixedRate(clock::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
        Membership membership = Membership.ofVoters(LongStream.rangeClosed(1, count)
                .boxed()
                .collect(Collectors.toMap(NodeId::of, number -> MemberInfo.UNKNOWN)));
        while (lastNumber < count) {
            nodes.add(new TestNode<>(this, ++lastNumber, membership));
        }
        nodes.forEach(TestNode::assemble);
        nodes.forEach(TestNode::start);
        // The first election needs all nodes, and the test may stop one at once.
        TestNode<R, M> _ = await(
                "the nodes have not founded their group",
                () -> nodes.stream().filter(TestNode::isPastFounding).findAny());
    }

    M newStateMachine(int number) {
        return stateMachines.apply(number);
    }

    ClusterNetwork network() {
        return network;
    }

    Clock clock() {
        return clock;
    }

    ClusterEvents events() {
        return events;
    }

    /** Returns all nodes, including stopped ones. */
    public List<TestNode<R, M>> nodes() {
        return List.copyOf(nodes);
    }

    /** Returns the node with this number, from 1. */
    public TestNode<R, M> node(int number) {
        return nodes.stream()
                .filter(node -> node.number() == number)
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException("there is no node " + number + "; the cluster has " + nodes));
    }

    /** Waits for a leader that reaches a majority, and returns it. */
    public TestNode<R, M> leader() {
        return await("no node that reaches a majority has become the leader", this::findLeader);
    }

    /** Waits for a leader, and returns a running node that it reaches. */
    public TestNode<R, M> follower() {
        return await(
                "the leader reaches no other node",
                () -> findLeader()
                        .flatMap(leader -> nodes.stream()
                                .filter(node -> node != leader && reach(leader, node))
                                .findFirst()));
    }

    private Optional<TestNode<R, M>> findLeader() {
        List<TestNode<R, M>> electable =
                nodes.stream().filter(this::reachesMajority).toList();
        if (electable.isEmpty()) {
            throw noMajority();
        }
        return electable.stream()
                .filter(TestNode::leads)
                .max(Comparator.comparingLong(TestNode::term)); // After heal(), there can be an older one.
    }

    private IllegalStateException noMajority() {
        Throwable cause = nodes.stream()
                .map(TestNode::failure)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        return explained(new IllegalStateException(
                cause == null
                        ? "there is no leader, because no node reaches a majority. Call restart() or heal() first"
                        : "there is no leader, because nodes have failed: " + cause,
                cause));
    }

    private boolean reach(TestNode<R, M> one, TestNode<R, M> other) {
        return one.isWell() && other.isWell() && network.isConnected(one.id(), other.id());
    }

    private boolean reachesMajority(TestNode<R, M> from) {
        NodeStatus status = from.status();
        Set<NodeId> reached = nodes.stream()
                .filter(node -> reach(from, node))
                .map(TestNode::id)
                .collect(Collectors.toSet());
        return status != null && Majority.of(status.raft().currentMembership(), reached);
    }

    /** Waits until this node knows the leader. Returns at once if it cannot reach a majority. */
    void awaitLeaderOf(TestNode<R, M> node) {
        if (reachesMajority(node)) {
            TestNode<R, M> _ = await(
                    node + " has not found the leader",
                    () -> findLeader().filter(leader -> {
                        NodeStatus status = node.status();
                        return status == null
                                || !reach(leader, node)
                                || status.raft().leader().equals(leader.id());
                    }));
        }
    }

    private <T> T await(String failure, Supplier<Optional<T>> condition) {
        return events.await(condition, LIMIT)
                .orElseThrow(() -> explained(new AssertionError(failure + " within " + LIMIT.toSeconds() + " s")));
    }

    /** Waits for a result. */
    <T> T get(String what, CompletableFuture<T> future) {
        try {
            return future.get(LIMIT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            events.add(what + " failed: " + e.getCause());
            if (e.getCause() instanceof RuntimeException known) {
                throw explained(known);
            }
            throw explained(new AssertionError(what + " failed", e.getCause()));
        } catch (TimeoutException e) {
            throw explained(new AssertionError(what + " has not ended within " + LIMIT.toSeconds() + " s", e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted: " + what, e);
        }
    }

    /** Adds the events of the cluster to a failure. */
    <T extends Throwable> T explained(T failure) {
        failure.addSuppressed(new ClusterReport(events));
        return failure;
    }

    /**
     * Proposes a command at the leader and returns its result.
     *
     * @throws io.jangada.api.error.RaftException if the command fails
     */
    public R propose(byte[] command) {
        return leader().propose(command);
    }

    /** Proposes the UTF-8 bytes of a text. */
    public R propose(String command) {
        return leader().propose(command);
    }

    /** Queries the state machine of the leader. The result includes all commands that were acknowledged before. */
    public <Q extends @Nullable Object> Q read(Function<? super M, ? extends Q> query) {
        return leader().read(query);
    }

    /** Runs assertions on the state machine of the leader, after it has applied all acknowledged commands. */
    public void verify(Consumer<? super M> assertions) {
        leader().verify(assertions);
    }

    /** Cuts the links between these nodes and all others. Earlier cuts remain until {@link #heal}. */
    public void partition(int... numbers) {
        Set<NodeId> side =
                Arrays.stream(numbers).mapToObj(number -> node(number).id()).collect(Collectors.toSet());
        network.separate(side, nodes.stream().map(TestNode::id).collect(Collectors.toSet()));
        events.add("links cut around " + Arrays.toString(numbers));
    }

    /** Repairs all links. */
    public void heal() {
        events.add("all links repaired");
        network.heal();
    }

    /** Makes each message take this long. Elections begin after 300 ms without a message of the leader. */
    public void setNetworkDelay(Duration delay) {
        events.add("each message takes " + delay.toMillis() + " ms");
        network.setDelay(delay.toNanos());
    }

    /** Starts another node, adds it to the members, and waits until it votes. */
    public synchronized TestNode<R, M> addNode() {
        TestNode<R, M> added = new TestNode<>(this, ++lastNumber, Membership.NONE);
        nodes.add(added);
        added.restart();
        change(new MembershipStep.AddVoter(added.id(), MemberInfo.UNKNOWN));
        return added;
    }

    /** Removes a node from the members, and stops it. */
    public synchronized void removeNode(int number) {
        TestNode<R, M> removed = node(number);
        change(new MembershipStep.Remove(removed.id()));
        removed.kill();
        nodes.remove(removed);
    }

    private void change(MembershipStep step) {
        events.add("change the members: " + step);
        MembershipAt _ = get("change the members", leader().raft().changeMembership(MembershipChange.of(step), LIMIT));
    }

    /**
     * Waits until all running nodes have applied all acknowledged commands, and compares their states: the fields of
     * the state machines, except static and transient ones. If there are none with data, or the module of the state
     * machine is not open to {@code io.jangada.testkit}, compares the contents of snapshots.
     *
     * @throws AssertionError if the states differ; the message shows the differences
     */
    public void assertReplicasEqual() {
        compare(stateMachine -> MachineState.of(stateMachine)
                .orElseThrow(() -> new IllegalStateException("Cannot compare " + stateMachine.getClass()
                        + ": its fields have no readable data, and it has no snapshots."
                        + " Call assertReplicasEqual with a function that returns its data")));
    }

    /**
     * Compares the replicas as {@link #assertReplicasEqual()} does, but only a part of their states.
     *
     * @param state returns the data to compare, such as a collection or a text
     */
    public void assertReplicasEqual(Function<? super M, ?> state) {
        compare(stateMachine -> {
            Object data = state.apply(stateMachine);
            return StateText.of(data)
                    .orElseThrow(() -> new IllegalStateException("Cannot compare " + data
                            + ": Java does not allow reading its fields. Return a collection or a text instead"));
        });
    }

    private void compare(Function<? super M, SortedMap<String, String>> stateText) {
        TestNode<R, M> leader = leader();
        for (TestNode<R, M> node : nodes) {
            if (node.isRunning() && !reach(leader, node)) {
                throw new IllegalStateException(node + " is separated from the leader. Call heal() first");
            }
        }
        long untilNanos = System.nanoTime() + LIMIT.toNanos();
        String differences = new ReplicaComparison<>(this, stateText).differences(untilNanos);
        if (!differences.isEmpty()) {
            throw explained(new AssertionError("the replicas differ:\n  " + differences));
        }
    }

    /** Stops all nodes. */
    @Override
    public void close() {
        nodes.forEach(TestNode::close);
        timer.shutdownNow();
    }

    /** Returns what the cluster did, one event a line. Use it in the messages of your own assertions. */
    @Override
    public String toString() {
        return events.toString();
    }
}
