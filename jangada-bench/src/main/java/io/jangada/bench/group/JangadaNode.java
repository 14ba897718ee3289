package io.jangada.bench.group;

import io.jangada.Jangada;
import io.jangada.api.RaftNode;
import io.jangada.core.model.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A node of Jangada with its default settings. */
final class JangadaNode implements BenchedNode {
    private final CommandCount commands = new CommandCount();
    private final RaftNode<Boolean> node;

    private JangadaNode(int self, Path folder, List<Integer> ports) throws IOException {
        Jangada<Boolean> builder =
                Jangada.builder(new CountingMachine(commands)).directory(folder);
        for (int number = 1; number <= ports.size(); number++) {
            String address = "127.0.0.1:" + ports.get(number - 1);
            if (number == self) {
                builder.self(NodeId.of(number), address);
            } else {
                builder.peer(NodeId.of(number), address);
            }
        }
        node = builder.start();
    }

    public static void main(String[] args) throws Exception {
        NodeProgram.run(args, JangadaNode::new);
    }

    @Override
    public String settings() {
        return "this version, default settings";
    }

    @Override
    public boolean leads() {
        return node.status().raft().leads();
    }

    @Override
    public CompletableFuture<?> propose(byte[] command) {
        return node.propose(command).toCompletableFuture();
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
