package io.jangada.bench.group;

import io.jangada.RaftHost;
import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.bench.measure.BenchedNode;
import io.jangada.bench.measure.NodeProgram;
import io.jangada.core.model.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A host of Jangada with its default settings, but in plain text. */
final class JangadaHost {
    private JangadaHost() {}

    public static void main(String[] args) throws Exception {
        NodeProgram.run(args, JangadaHost::start);
    }

    private static BenchedNode start(int self, Path folder, List<Integer> ports)
            throws IOException, InterruptedException {
        RaftHost host = RaftHost.builder()
                .insecure()
                .self(NodeId.of(self), JangadaNode.address(ports, self))
                .directory(folder)
                .start();
        return BenchedGroups.start(
                group -> {
                    CommandCount commands = new CommandCount();
                    var builder = host.group(new GroupId(group), new CountingMachine(commands));
                    return new HostedNode(
                            JangadaNode.withPeers(builder, self, ports).start(), commands);
                },
                host::close);
    }

    private record HostedNode(RaftNode<Boolean> node, CommandCount commands) implements BenchedNode {
        @Override
        public boolean leads() {
            return node.status().raft().leads();
        }

        @Override
        public CompletableFuture<?> propose(byte[] command) {
            return node.propose(command);
        }

        @Override
        public String state() {
            return commands.toString();
        }

        @Override
        public void close() {
            node.close();
        }
    }
}
