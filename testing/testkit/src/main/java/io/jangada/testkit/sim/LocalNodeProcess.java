package io.jangada.testkit.sim;

import io.jangada.api.ForwardingNode;
import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.spi.Backup;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.node.LocalNode;
import io.jangada.node.NodeConfig;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.Worker;
import io.jangada.testkit.sim.world.Plans;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Runs the production node in a simulation. The only class of the simulator that depends on its implementation. */
public final class LocalNodeProcess implements SimProcess {
    private static final int INBOX_CAPACITY = 512;
    private static final int LARGE_INBOX_CAPACITY = 8_192;
    private static final int MAX_UNAPPLIED = 5_000;

    private final LocalNode<Long> local;
    private final RaftNode<Long> node;
    private final Map<Part, Worker> workers = new EnumMap<>(Part.class);

    private LocalNodeProcess(LocalNode<Long> node, SnapshotStore snapshots) {
        this.local = node;
        this.node = new ForwardingNode<>(node) {
            @Override
            public Optional<SnapshotMeta> newestSnapshot() {
                return snapshots.newest();
            }
        };
        List<Worker> all = node.workers();
        Part[] parts = Part.values();
        if (all.size() != parts.length) {
            throw new IllegalStateException("a node has " + all.size() + " workers, but the simulator knows "
                    + parts.length + "; add the new one to SimProcess.Part");
        }
        for (int i = 0; i < parts.length; i++) {
            workers.put(parts[i], all.get(i));
        }
    }

    /** Starts the production node on this machine. */
    public static LocalNodeProcess start(Machine machine) {
        Duration timeout = Plans.requestTimeout(machine.config().timing());
        int entries = machine.snapshotEntries();
        SnapshotPolicy policy = entries == 0 ? SnapshotPolicy.ON_REQUEST : new SnapshotPolicy(entries, Long.MAX_VALUE);
        int capacity = Plans.hasLargeInbox(machine.config().limits()) ? LARGE_INBOX_CAPACITY : INBOX_CAPACITY;
        NodeConfig config = new NodeConfig(machine.config(), GroupId.FIRST, timeout, capacity, MAX_UNAPPLIED, policy);
        LocalNode.Ports ports =
                new LocalNode.Ports(machine.storage(), machine.snapshots(), machine.transport(), machine.clock());
        return new LocalNodeProcess(
                LocalNode.assemble(config, ports, machine.stateMachine(), machine.seed()), machine.snapshots());
    }

    private Worker worker(Part part) {
        Worker worker = workers.get(part);
        if (worker == null) {
            throw new IllegalArgumentException("no worker for " + part);
        }
        return worker;
    }

    @Override
    public long run(Part part, long nowNanos) {
        return worker(part).runOnce(nowNanos);
    }

    @Override
    public void onWork(Part part, Runnable signal) {
        worker(part).onWork(signal);
    }

    @Override
    public CompletableFuture<Long> restore(Backup backup, Executor reader, Duration timeout) {
        return local.restore(backup, reader, timeout).future();
    }

    @Override
    public CompletableFuture<Void> prepareClose() {
        return local.prepareClose();
    }

    @Override
    public CompletableFuture<Boolean> allMembersUpgraded() {
        return local.allMembersUpgraded();
    }

    /** See {@link LocalNode#reportWith}. */
    public void reportWith(Supplier<byte[]> source) {
        local.reportWith(source);
    }

    /** See {@link LocalNode#collectReports}. */
    public CompletableFuture<Map<NodeId, byte[]>> collectReports(Duration limit) {
        return local.collectReports(limit);
    }

    @Override
    public RaftNode<Long> node() {
        return node;
    }
}
