package io.jangada.bench.group;

import io.jangada.Jangada;
import io.jangada.api.RaftNode;
import io.jangada.bench.measure.BenchedNode;
import io.jangada.bench.measure.NodeProgram;
import io.jangada.core.model.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A node of Jangada with its default settings, unless a scenario changes them through {@link NodeControl}. */
final class JangadaNode implements BenchedNode {
    private final CommandCount commands = new CommandCount();
    private final RaftNode<Boolean> node;
    private final NodeControl control;

    private JangadaNode(int self, Path folder, List<Integer> ports) throws IOException {
        CountingMachine machine = new CountingMachine(commands);
        Jangada<Boolean> builder =
                Jangada.builder(machine).directory(folder).self(NodeId.of(self), address(ports, self));
        builder.listen("127.0.0.1:" + Integer.getInteger(NodeProgram.LISTEN, ports.get(self - 1)));
        control = new NodeControl(withPeers(builder, self, ports), machine, folder);
        node = control.node();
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
    public String settings() {
        return "this version, default settings";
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
        return request.equals("applied")
                ? Long.toString(commands.snapshot().count())
                : control.answer(request, argument);
    }

    @Override
    public void close() {
        node.close();
    }
}
