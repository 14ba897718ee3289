package io.jangada.bench.group;

import io.jangada.Jangada;
import io.jangada.api.RaftNode;
import io.jangada.bench.measure.BenchedNode;
import io.jangada.bench.measure.NodeProgram;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.model.NodeId;
import io.jangada.node.SnapshotPolicy;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.device.RealDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A node of Jangada in plain text, with default settings unless a system property changes them. */
final class JangadaNode implements BenchedNode {
    /** The system property for a node that takes snapshots only on request, so that its log grows. */
    static final String LONG_LOG = "jangada.bench.longLog";

    /** The system property for a node whose log is on a {@link SlowSyncDisk}. */
    static final String SLOW_SYNC = "jangada.bench.slowSync";

    /** The system property for a node that uses its default secret. */
    static final String SECRET = "jangada.bench.secret";

    /** The length of a long log after a snapshot. */
    private static final int TRAILING_ENTRIES = 1_000;

    private final CommandCount commands = new CommandCount();
    private final CountingMachine machine = new CountingMachine(commands);
    private final RaftNode<Boolean> node;

    private JangadaNode(int self, Path folder, List<Integer> ports) throws IOException {
        Jangada<Boolean> builder =
                Jangada.builder(machine).directory(folder).self(NodeId.of(self), address(ports, self));
        builder.listen("127.0.0.1:" + Integer.getInteger(NodeProgram.LISTEN, ports.get(self - 1)));
        if (Boolean.getBoolean(LONG_LOG)) {
            SnapshotLimits limits = SnapshotLimits.DEFAULT;
            builder.snapshots(SnapshotPolicy.ON_REQUEST)
                    .snapshotLimits(
                            new SnapshotLimits(TRAILING_ENTRIES, limits.maxChunkBytes(), limits.bytesPerSecond()));
        }
        if (Boolean.getBoolean(SLOW_SYNC)) {
            builder.logStore(owner -> SegmentedLog.open(
                    new SlowSyncDisk(RealDisk.open(Path.of(folder + "-log"))),
                    new LogIdentity(owner.cluster(), owner.node()),
                    LogOptions.DEFAULT));
        }
        node = withPeers(Boolean.getBoolean(SECRET) ? builder : builder.insecure(), self, ports)
                .start();
    }

    /** Returns the address of the node with this number, from 1. */
    static String address(List<Integer> ports, int number) {
        return "127.0.0.1:" + ports.get(number - 1);
    }

    /** Adds all nodes except {@code self} as peers. */
    static <R> Jangada<R> withPeers(Jangada<R> builder, int self, List<Integer> ports) {
        for (int number = 1; number <= ports.size(); number++) {
            if (number != self) {
                builder.peer(NodeId.of(number), address(ports, number));
            }
        }
        return builder;
    }

    public static void main(String[] args) throws Exception {
        NodeProgram.run(args, JangadaNode::new);
    }

    @Override
    public boolean leads() {
        return node.status().raft().leads();
    }

    @Override
    public CompletableFuture<?> propose(byte[] command) {
        return node.propose(command);
    }

    @Override
    public CompletableFuture<?> read() {
        return node.readBarrier();
    }

    @Override
    public String state() {
        return commands.toString();
    }

    @Override
    public String control(String request, String argument) throws InterruptedException {
        return switch (request) {
            case "applied" -> Long.toString(commands.snapshot().count());
            case "snapshot" -> {
                machine.padSnapshots(Integer.parseInt(argument));
                yield Long.toString(node.takeSnapshot().join().index());
            }
            default -> BenchedNode.super.control(request, argument);
        };
    }

    @Override
    public void close() {
        node.close();
    }
}
