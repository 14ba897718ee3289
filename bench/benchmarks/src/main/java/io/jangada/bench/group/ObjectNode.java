package io.jangada.bench.group;

import io.jangada.bench.measure.BenchedNode;
import io.jangada.bench.measure.NodeProgram;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Replicated;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;

/** A node with a replicated object, which does the work of a {@link ServingNode}. */
final class ObjectNode implements BenchedNode {
    static final class Tally {
        long count;
        long checksum;
    }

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
            return true;
        }
    }

    private final Replicated<Tally> object;

    @Deprecated // It can start the deprecated mode.
    private ObjectNode(int self, Path folder, List<Integer> ports) throws IOException {
        object = Replicated.builder(Tally::new)
                .commands(Count.class)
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
    public void close() {
        object.close();
    }
}
