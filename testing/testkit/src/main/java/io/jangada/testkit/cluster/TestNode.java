package io.jangada.testkit.cluster;

import static java.util.Objects.requireNonNull;

import io.jangada.api.ClusterId;
import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.api.StateMachine;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.Limits;
import io.jangada.core.config.Options;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.node.LocalNode;
import io.jangada.node.NodeConfig;
import io.jangada.node.SnapshotPolicy;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SnapshotFiles;
import io.jangada.storage.SnapshotOptions;
import io.jangada.testkit.disk.SimDisk;
import io.jangada.testkit.disk.Survival;
import io.jangada.testkit.state.BytesText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A node of a {@link TestCluster}. Its methods wait for their effect. Thread-safe.
 *
 * @param <R> the result of a command
 * @param <M> the state machine
 */
public final class TestNode<R extends @Nullable Object, M extends StateMachine<R>> {
    /** Heartbeats each 30 ms, elections after 300 to 600 ms. */
    private static final Timing TIMING = Timing.ofMillis(30, 300, 600);

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);

    /** After a snapshot, the log keeps no older entries. So nodes that lag behind receive the snapshot. */
    private static final SnapshotLimits SNAPSHOTS = new SnapshotLimits(0, 1 << 20, 1L << 30);

    /** Small files, and no thread to prepare them, because memory is fast. */
    private static final LogOptions LOG =
            new LogOptions(64 << 10, 16 << 10, 1, LogOptions.DEFAULT.folderIds(), Runnable::run, 0);

    private final TestCluster<R, M> cluster;
    private final int number;
    private final NodeId id;
    private final Membership initial;
    private final SimDisk disk;
    private long diskDelayNanos;
    private volatile @Nullable Run<R, M> run;

    /** The objects of a node from its start until it stops. */
    private record Run<R, M>(M stateMachine, LocalNode<R> node, Transport transport, SlowDisk disk) {}

    TestNode(TestCluster<R, M> cluster, int number, Membership initial) {
        this.cluster = cluster;
        this.number = number;
        this.id = NodeId.of(number);
        this.initial = initial;
        this.disk = new SimDisk("disk of " + this);
    }

    /** Returns the number of this node, from 1. It is also the {@link NodeId}. */
    public int number() {
        return number;
    }

    NodeId id() {
        return id;
    }

    /** Returns whether this node runs. */
    public boolean isRunning() {
        return run != null;
    }

    /** Returns whether this node considers itself the leader. {@link TestCluster#leader} waits for the real one. */
    public boolean leads() {
        NodeStatus status = status();
        return status != null && status.raft().leads();
    }

    /** Returns whether this node runs and has not failed. */
    boolean isWell() {
        NodeStatus status = status();
        return status != null && status.health() == NodeStatus.Health.RUNNING;
    }

    /** Returns whether this node has a committed entry, or has failed. */
    boolean isPastFounding() {
        NodeStatus status = status();
        return status == null || !isWell() || status.raft().commitIndex() > 0;
    }

    /** Returns why this node has failed; null if it has not. */
    @Nullable
    Throwable failure() {
        NodeStatus status = status();
        return status == null ? null : status.failure();
    }

    /** Returns the current term, or 0 if this node is stopped. */
    long term() {
        NodeStatus status = status();
        return status == null ? 0 : status.raft().term();
    }

    @Nullable
    NodeStatus status() {
        Run<R, M> running = run;
        return running == null ? null : running.node().status();
    }

    private Run<R, M> running() {
        Run<R, M> running = run;
        if (running == null) {
            throw new IllegalStateException(this + " is stopped. Call restart() first");
        }
        return running;
    }

    /**
     * Returns the node of the library, which has further methods.
     *
     * @throws IllegalStateException if this node is stopped
     */
    public RaftNode<R> raft() {
        return running().node();
    }

    /**
     * Proposes a command at this node and returns its result. If the node can reach a leader, first waits until it
     * knows the leader.
     *
     * @throws io.jangada.api.error.RaftException if the command fails, as documented at {@link RaftNode#propose}
     */
    public R propose(byte[] command) {
        cluster.awaitLeaderOf(this);
        String what = this + ": propose " + BytesText.of(command);
        R result = cluster.get(what, raft().propose(command));
        cluster.events().add(what + " -> " + describe(result));
        return result;
    }

    /** Proposes the UTF-8 bytes of a text. */
    public R propose(String command) {
        return propose(command.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Queries the state machine of this node. The result includes all commands that were acknowledged before.
     *
     * @param query runs on the thread that applies commands
     */
    public <Q extends @Nullable Object> Q read(Function<? super M, ? extends Q> query) {
        Q result = query(query);
        cluster.events().add(this + ": read -> " + describe(result));
        return result;
    }

    /**
     * Runs assertions on the state machine of this node, after it has applied all acknowledged commands. Their failures
     * have a {@link ClusterReport}.
     *
     * @param assertions runs on the thread that applies commands
     */
    public void verify(Consumer<? super M> assertions) {
        Throwable failure = query(stateMachine -> failureOf(assertions, stateMachine));
        if (failure instanceof Error error) {
            throw cluster.explained(error);
        } else if (failure instanceof RuntimeException exception) {
            throw cluster.explained(exception);
        }
    }

    private static <M> @Nullable Throwable failureOf(Consumer<? super M> assertions, M stateMachine) {
        try {
            assertions.accept(stateMachine);
            return null;
        } catch (RuntimeException | Error e) {
            return e;
        }
    }

    /** Queries the state machine without an event. */
    <Q extends @Nullable Object> Q query(Function<? super M, ? extends Q> query) {
        cluster.awaitLeaderOf(this);
        return read(ReadLevel.LINEARIZABLE, query);
    }

    /** Queries the state machine of this node. The result can be old, and the node needs no leader. */
    public <Q extends @Nullable Object> Q readLocally(Function<? super M, ? extends Q> query) {
        return read(ReadLevel.LOCAL, query);
    }

    private <Q> Q read(ReadLevel level, Function<? super M, ? extends Q> query) {
        Run<R, M> running = running();
        return cluster.get(this + ": read", running.node().read(level, () -> query.apply(running.stateMachine())));
    }

    /** Describes immutable values only, because the state machine could change others at the same time. */
    private static String describe(@Nullable Object result) {
        if (result instanceof byte[] bytes) {
            return BytesText.of(bytes);
        }
        if (result instanceof String text) {
            return '"' + text + '"';
        }
        return result == null || result.getClass().getName().startsWith("java.lang.")
                ? String.valueOf(result)
                : result.getClass().getSimpleName();
    }

    /**
     * Takes a snapshot and deletes the log before it. After the next start, this node restores the snapshot. It also
     * sends it to nodes that lack the deleted entries.
     */
    public void takeSnapshot() {
        SnapshotMeta taken = cluster.get(this + ": take a snapshot", raft().takeSnapshot());
        cluster.events().add(this + ": snapshot of entry " + taken.index());
    }

    /** Cuts the links between this node and all others until {@link TestCluster#heal}. */
    public void isolate() {
        cluster.partition(number);
    }

    /** Makes each sync of the disk take this much longer, for the log and for snapshots. Zero ends the delay. */
    public synchronized void setDiskDelay(Duration delay) {
        cluster.events().add(this + ": each sync of the disk takes " + delay.toMillis() + " ms longer");
        diskDelayNanos = delay.toNanos();
        Run<R, M> running = run;
        if (running != null) {
            running.disk().setDelay(diskDelayNanos);
        }
    }

    /**
     * Stops this node as a power failure does: the disk loses all data that was not synced, and the state machine
     * object is abandoned. Has no effect on a stopped node.
     */
    public synchronized void kill() {
        Run<R, M> running = run;
        if (running != null) {
            cluster.events().add(this + ": power failure");
            stop(running);
        }
    }

    /** Stops the node without an event. */
    synchronized void close() {
        Run<R, M> running = run;
        if (running != null) {
            stop(running);
        }
    }

    private void stop(Run<R, M> running) {
        // First the network, so that the others see a node that disappears at once.
        running.transport().close();
        running.disk().release();
        running.node().close();
        disk.crash(Survival.NOTHING);
        run = null;
    }

    /**
     * Starts this node after {@link #kill}, with the data on its disk and a new state machine object. Does not wait
     * until the node has caught up; {@link #read} does.
     */
    public synchronized void restart() {
        if (run != null) {
            throw new IllegalStateException(this + " runs already. Call kill() first");
        }
        cluster.events().add(this + ": start");
        assemble();
        start();
    }

    /** Connects the node to the network. The nodes of a new cluster are connected before the first one starts. */
    synchronized void assemble() {
        M stateMachine = requireNonNull(cluster.newStateMachine(number), "the new state machine");
        SlowDisk slow = new SlowDisk(disk, diskDelayNanos);
        try {
            SegmentedLog log = SegmentedLog.open(slow, new LogIdentity(new ClusterId(1), id), LOG);
            SnapshotFiles snapshots = SnapshotFiles.open(log, SnapshotOptions.DEFAULT, stateMachine.lastApplied());
            Transport transport = cluster.network().connect(id, log.incarnation());
            LocalNode.Ports ports = new LocalNode.Ports(log, snapshots, transport, cluster.clock());
            long seed = new SecureRandom().nextLong();
            LocalNode<R> node = LocalNode.assemble(config(log.incarnation()), ports, stateMachine, seed);
            run = new Run<>(stateMachine, node, transport, slow);
        } catch (IOException e) {
            throw new UncheckedIOException(this + " cannot open its disk", e);
        }
    }

    private NodeConfig config(long incarnation) {
        Options options = Options.DEFAULT.withEarlyStart(true).withIncarnation(incarnation);
        RaftConfig raft = new RaftConfig(id, initial, TIMING, Limits.DEFAULT, SNAPSHOTS, options);
        return NodeConfig.of(raft).withRequestTimeout(REQUEST_TIMEOUT).withSnapshots(SnapshotPolicy.ON_REQUEST);
    }

    synchronized void start() {
        LocalNode<R> node = running().node();
        node.start();
        node.onStatusChange(cluster.events().listener(toString()));
    }

    /** Returns "node" and the number. */
    @Override
    public String toString() {
        return "node " + number;
    }
}
