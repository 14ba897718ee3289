package io.jangada.bench.group;

import io.jangada.bench.measure.BenchedNode;
import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.NodeProgram;
import io.jangada.cli.load.ClosedLoop;
import io.jangada.node.SnapshotPolicy;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Replicated;
import io.jangada.objects.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;

/**
 * A node with a replicated object, which does the work of a {@link ServingNode}. If the object has rows, each command
 * also changes one.
 */
final class ObjectNode implements BenchedNode {
    private static final int ROWS_PER_COMMAND = 1_000;
    /** A prime, so that consecutive commands change distant rows and reach all of them. */
    private static final long STRIDE = 7_368_787;

    static final class Tally {
        final Map<Long, Row> rows;
        long count;
        long checksum;

        Tally(Map<Long, Row> rows) {
            this.rows = rows;
        }
    }

    record Row(long changes, String text) {}

    static final class Count implements Command<Tally, Boolean> {
        private final byte[] payload;

        Count(byte[] payload) {
            this.payload = payload;
        }

        @Override
        public Boolean applyTo(Tally tally, CommandContext context) {
            CRC32C crc = new CRC32C();
            crc.update(payload);
            tally.checksum = 31 * tally.checksum + crc.getValue();
            tally.count++;
            if (!tally.rows.isEmpty()) {
                long key = Math.floorMod(tally.count * STRIDE, tally.rows.size());
                Row row = Objects.requireNonNull(tally.rows.get(key));
                tally.rows.put(key, new Row(row.changes + 1, row.text));
            }
            return true;
        }
    }

    /** Adds the rows with the keys from {@code first} up to {@code end}, each with a string of this length. */
    record Fill(long first, long end, int characters) implements Command<Tally, Boolean> {
        @Override
        public Boolean applyTo(Tally tally, CommandContext context) {
            for (long key = first; key < end; key++) {
                tally.rows.put(key, new Row(0, "x".repeat(characters)));
            }
            return true;
        }
    }

    private final Replicated<Tally> object;

    private ObjectNode(int self, Path folder, List<Integer> ports) throws IOException {
        Replicated.Builder<Tally> builder = Replicated.transactional(() -> new Tally(new Table<>()));
        if (Boolean.getBoolean(NodeControl.LONG_LOG)) {
            builder.node(node -> node.snapshots(SnapshotPolicy.ON_REQUEST));
        }
        object = builder.commands(Count.class, Fill.class)
                .directory(folder)
                .options(options -> options.withMaxInFlight(1_024))
                .node(node -> JangadaNode.withPeers(node.self(self, JangadaNode.address(ports, self)), self, ports))
                .start();
    }

    public static void main(String[] args) throws Exception {
        NodeProgram.run(args, ObjectNode::new);
    }

    @Override
    public String settings() {
        return "this version, a replicated object";
    }

    @Override
    public boolean leads() {
        return object.node().status().raft().leads();
    }

    @Override
    public CompletableFuture<?> propose(byte[] command) {
        return object.execute(new Count(command));
    }

    @Override
    public String state() {
        return object.read(tally -> tally.count + " commands with checksum " + tally.checksum)
                .join();
    }

    @Override
    public String control(String request, String argument) throws InterruptedException {
        return switch (request) {
            case "fill" -> {
                String[] parts = argument.split(" ", -1);
                yield fill(Long.parseLong(parts[0]), Integer.parseInt(parts[1]));
            }
            case "snapshot" -> duringSnapshot(Load.of(argument)).toString();
            default -> BenchedNode.super.control(request, argument);
        };
    }

    private String fill(long rows, int characters) {
        for (long first = 0; first < rows; first += ROWS_PER_COMMAND) {
            object.execute(new Fill(first, Math.min(rows, first + ROWS_PER_COMMAND), characters))
                    .join();
        }
        return "filled";
    }

    /** Executes a load until this node has taken a snapshot. */
    private Load.Result duringSnapshot(Load load) throws InterruptedException {
        ClosedLoop loop = load.start(this::propose);
        object.node().takeSnapshot().join();
        return Load.Result.of(loop.stop());
    }

    @Override
    public void close() {
        object.close();
    }
}
