package io.jangada.labs;

import io.jangada.api.GroupId;
import io.jangada.api.NodeStatus;
import io.jangada.core.RaftStatus;
import io.jangada.core.config.Limits;
import io.jangada.core.config.Options;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.node.LocalNode;
import io.jangada.node.NodeConfig;
import io.jangada.node.SnapshotPolicy;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SnapshotFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * The Raft interface of the MIT labs, implemented by the production node.
 *
 * <p>The node makes all decisions. This class converts log indexes to command numbers, because the labs do not count
 * the empty entries with which leaders begin their terms, and it sends messages over the lab's network. Thread-safe.
 * Callbacks run without a lock.
 */
public final class LabRaft {
    /**
     * The labs expect an immediate answer. A leader that has not confirmed its leadership holds a command for this time
     * and then rejects it. Accepted commands are answered in the same turn.
     */
    private static final Duration HOLD_AT_MOST = Duration.ofMillis(1);

    /** {@link HeartbeatLimiter} sends every second heartbeat, so a follower tolerates the loss of one. */
    private static final Timing TIMING = Timing.ofMillis(50, 300, 450);

    private static final SnapshotLimits SNAPSHOTS = new SnapshotLimits(0, 1 << 20, 1L << 30);
    private static final int INBOX_CAPACITY = 8_192;
    private static final int MAX_UNAPPLIED = 100_000;

    private final LabTime time;
    private final LocalNode<Long> node;
    private final LabStateMachine feed;
    private final CommandNumbers numbers;
    private final RpcTransport transport;
    private final ApplyChannel channel;
    private final Persister persister;
    private final SnapshotFiles snapshots;
    private final LabTime.RunningNode running;
    private final AtomicBoolean killed = new AtomicBoolean();

    private LabRaft(List<ClientEnd> peers, Persister persister, ApplyChannel channel, long restored, SegmentedLog log)
            throws IOException {
        LabNetwork network = peers.get(0).network();
        NodeId self = persister.node();
        this.time = network.time();
        this.persister = persister;
        this.channel = channel;
        this.numbers = new CommandNumbers(log);
        this.snapshots = Persister.openSnapshots(log);
        this.feed = new LabStateMachine(channel, numbers, restored);
        this.transport = new RpcTransport(self, peers);
        LocalNode.Ports ports = new LocalNode.Ports(numbers, snapshots, transport, time.clock());
        long seed = network.chance("raft " + peers.get(0).name()).next();
        this.node = LocalNode.assemble(config(self, peers.size()), ports, feed, seed);
        this.running = time.start(node);
    }

    private static NodeConfig config(NodeId self, int servers) {
        List<NodeId> all = new ArrayList<>();
        for (int server = 0; server < servers; server++) {
            all.add(Persister.nodeOf(server));
        }
        Options options = Options.DEFAULT.withForwarding(false).withEarlyStart(true);
        RaftConfig raft = new RaftConfig(self, Membership.ofVoters(all), TIMING, Limits.DEFAULT, SNAPSHOTS, options);
        return new NodeConfig(
                raft, GroupId.FIRST, HOLD_AT_MOST, INBOX_CAPACITY, MAX_UNAPPLIED, SnapshotPolicy.ON_REQUEST);
    }

    /**
     * Starts a server and returns at once, without waiting for a reader of the channel.
     *
     * @param peers an end to each server, in the order of their numbers; {@code peers.get(me)} is not used
     * @param me the number of this server, from 0
     * @param persister the persistent state of this server; no other object may use it from now on
     * @param channel receives committed commands in order, from a thread of the node
     */
    public static LabRaft make(List<ClientEnd> peers, int me, Persister persister, ApplyChannel channel) {
        if (me < 0 || me >= peers.size() || !persister.node().equals(Persister.nodeOf(me))) {
            throw new IllegalArgumentException("cannot start server " + me + " of " + peers.size()
                    + " with the persister of server " + (persister.node().value() - 1));
        }
        try {
            // Read this first: opening the log changes the disk, and the service has restored this snapshot.
            long restored = persister.snapshotIndex();
            return new LabRaft(peers, persister, channel, restored, persister.openLog());
        } catch (IOException e) {
            throw new UncheckedIOException("server " + me + " cannot open its log or snapshots", e);
        }
    }

    /**
     * Requests the replication of a command, and returns at once. {@link Start#isLeader} does not guarantee a commit:
     * the leader may fail before.
     */
    public Start start(byte[] command) {
        // A follower would reject the command anyway. Asking its node would wake two threads, and the labs' clients
        // call all servers all the time.
        return time.isReal() && !getState().isLeader() ? rejection() : time.await(startLater(command));
    }

    /** As {@link #start}, for callers that may not wait for the node's threads. */
    public CompletableFuture<Start> startLater(byte[] command) {
        CompletableFuture<CompletableFuture<Start>> numberedStart = new CompletableFuture<>();
        // Request the number on the node's thread. Later, the entry may have left the log.
        node.propose(command.clone(), position -> numberedStart.complete(numbered(position)))
                .whenComplete(
                        (index, refused) -> numberedStart.complete(CompletableFuture.completedFuture(rejection())));
        return numberedStart.thenCompose(answer -> answer);
    }

    private CompletableFuture<Start> numbered(LogPosition position) {
        return numbers.of(position)
                .thenApply(number -> number.map(index -> new Start(index, position.term(), true))
                        .orElseGet(this::rejection));
    }

    private Start rejection() {
        return new Start(0, getState().term(), false);
    }

    /** Returns the current term, and whether this server considers itself the leader. */
    public LabState getState() {
        NodeStatus status = node.status();
        RaftStatus raft = status.raft();
        return new LabState(raft.term(), raft.leads() && status.health() == NodeStatus.Health.RUNNING);
    }

    /**
     * Passes a snapshot of all commands up to and including this one, so that the log can be compacted. Returns at
     * once.
     */
    public void snapshot(long index, byte[] bytes) {
        if (feed.snapshotUpTo(index, bytes)) {
            // If the snapshot cannot be written, the log keeps its entries, and the next snapshot is another attempt.
            node.takeSnapshot();
        }
    }

    /** Stops this server and closes its channel. */
    public void kill() {
        if (!killed.compareAndSet(false, true)) {
            return;
        }
        transport.close();
        channel.close();
        running.stop();
        numbers.end();
        try {
            snapshots.close();
            numbers.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot close the files of a killed server", e);
        }
    }

    /** Returns the handler for requests from the network. */
    public RpcHandler handler() {
        return transport;
    }

    /** Returns the size in bytes of the persistent Raft state, without the snapshot. */
    public int persistBytes() {
        return persister.raftStateSize();
    }

    /** Returns the status of the node, for traces. */
    public NodeStatus status() {
        return node.status();
    }

    /** Sets a listener that is called on a separate thread when the role, term or leader changes. */
    public void onStatusChange(Consumer<NodeStatus> listener) {
        node.onStatusChange(listener);
    }
}
