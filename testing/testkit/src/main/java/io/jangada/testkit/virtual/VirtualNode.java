package io.jangada.testkit.virtual;

import static java.util.Objects.requireNonNull;

import io.jangada.api.ClusterId;
import io.jangada.api.StateMachine;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.model.NodeId;
import io.jangada.node.LocalNode;
import io.jangada.node.NodeConfig;
import io.jangada.node.Worker;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SnapshotFiles;
import io.jangada.storage.SnapshotOptions;
import io.jangada.storage.disk.Disk;
import io.jangada.testkit.disk.SimDisk;
import io.jangada.testkit.disk.Survival;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * A disk on which production nodes run in virtual time, one after the other. Each start can have another configuration
 * and state machine. To simulate a lost disk, kill the node and create another one.
 */
public class VirtualNode {
    private static final long MEAN_LAG_NANOS = 1_000_000;

    private final VirtualNetwork network;
    private final Disk disk;
    private @Nullable VirtualProcess process;
    private @Nullable SegmentedLog log;
    private @Nullable SnapshotFiles snapshots;

    /** Creates a node with an empty simulated disk. */
    public VirtualNode(VirtualNetwork network) {
        this(network, new SimDisk("disk"));
    }

    public VirtualNode(VirtualNetwork network, Disk disk) {
        this.network = network;
        this.disk = disk;
    }

    /** Kills the previous process, and starts the node in another one. The node gets the incarnation of the disk. */
    public final <R> LocalNode<R> start(VirtualProcess next, NodeConfig config, StateMachine<R> machine) {
        kill();
        process = next;
        NodeId id = config.raft().self();
        try {
            log = SegmentedLog.open(
                    disk,
                    new LogIdentity(new ClusterId(1), id),
                    new LogOptions(64 << 10, 4 << 10, 0, network.random::next, Runnable::run, 0));
            snapshots = SnapshotFiles.open(log, new SnapshotOptions(2, 4 << 10));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Transport transport = network.attach(id, log.incarnation(), next);
        LocalNode.Ports ports = new LocalNode.Ports(log, snapshots, transport, next);
        LocalNode<R> node = assemble(withIncarnation(config, log.incarnation()), ports, machine, network.random.next());
        node.workers().forEach(worker -> drive(next, worker));
        return node;
    }

    private static NodeConfig withIncarnation(NodeConfig config, long incarnation) {
        RaftConfig raft = config.raft();
        return new NodeConfig(
                new RaftConfig(
                        raft.self(),
                        raft.membership(),
                        raft.timing(),
                        raft.limits(),
                        raft.snapshots(),
                        raft.options().withIncarnation(incarnation),
                        raft.freesSpace()),
                config.group(),
                config.requestTimeout(),
                config.inboxCapacity(),
                config.maxUnappliedEntries(),
                config.snapshots());
    }

    /** Creates the production node. */
    protected <R> LocalNode<R> assemble(NodeConfig config, LocalNode.Ports ports, StateMachine<R> machine, long seed) {
        return LocalNode.assemble(config, ports, machine, seed);
    }

    /** Schedules the turns of a worker. */
    protected void drive(VirtualProcess owner, Worker worker) {
        owner.drive(worker, () -> network.random.exponential(MEAN_LAG_NANOS), worker::runOnce);
    }

    /** Returns the log of the latest start. */
    public final SegmentedLog log() {
        return requireNonNull(log);
    }

    /** Returns the snapshots of the latest start. */
    public final SnapshotFiles snapshots() {
        return requireNonNull(snapshots);
    }

    /** Kills the process. A simulated disk loses all that was not synced; the files of another disk are closed. */
    public final void kill() {
        if (process != null) {
            process.kill();
        }
        if (disk instanceof SimDisk simulated) {
            simulated.crash(Survival.NOTHING);
            return;
        }
        try {
            if (snapshots != null) {
                snapshots.close();
            }
            if (log != null) {
                log.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        snapshots = null;
        log = null;
    }
}
