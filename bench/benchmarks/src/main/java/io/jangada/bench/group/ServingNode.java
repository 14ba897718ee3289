package io.jangada.bench.group;

import io.jangada.Jangada;
import io.jangada.api.RaftNode;
import io.jangada.bench.measure.BenchedNode;
import io.jangada.bench.measure.NodeProgram;
import io.jangada.core.model.NodeId;
import io.jangada.remote.RemoteClient;
import io.jangada.remote.RemoteServer;
import io.jangada.session.ResultCodec;
import io.jangada.session.Session;
import io.jangada.session.SessionLimits;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A node of Jangada with sessions and a server for remote clients. It answers the request {@code address}. */
final class ServingNode implements BenchedNode {
    /** One session has all commands in progress, so it needs more than the default limits. */
    private static final SessionOptions OPTIONS = SessionOptions.DEFAULT.withMaxInFlight(2_048);

    private static final SessionLimits LIMITS = SessionLimits.DEFAULT.withMaxResultsPerSession(16_384);

    private static final ResultCodec<Boolean> CODEC = new ResultCodec<>() {
        @Override
        public byte[] encode(Boolean result) {
            return new byte[] {(byte) (result ? 1 : 0)};
        }

        @Override
        public Boolean decode(byte[] bytes) {
            return bytes[0] == 1;
        }
    };

    private final CommandCount commands = new CommandCount();
    private final RaftNode<SessionReply<Boolean>> node;
    private final RemoteServer server;
    private volatile @Nullable Session<Boolean> session;

    private ServingNode(int self, Path folder, List<Integer> ports) throws IOException {
        var builder = Jangada.builder(new SessionStateMachine<>(new CountingMachine(commands), CODEC, LIMITS))
                .directory(folder)
                .self(NodeId.of(self), JangadaNode.address(ports, self));
        node = JangadaNode.withPeers(builder.insecure(), self, ports).start();
        server = RemoteServer.builder(node, CODEC).insecure().start("127.0.0.1:0");
    }

    public static void main(String[] args) throws Exception {
        NodeProgram.run(args, ServingNode::new);
    }

    /** Connects a client in this process to the servers with these addresses. */
    static RemoteClient<Boolean> connect(List<String> addresses) throws IOException {
        return RemoteClient.builder(addresses, CODEC)
                .insecure()
                .options(OPTIONS)
                .connect();
    }

    @Override
    public boolean leads() {
        return node.status().raft().leads();
    }

    /** The first call opens the session. It comes from the thread that starts the load, which may wait. */
    @Override
    public CompletableFuture<?> propose(byte[] command) {
        Session<Boolean> open = session;
        if (open == null) {
            open = Session.open(node, OPTIONS).join();
            session = open;
        }
        return open.submit(command);
    }

    @Override
    public String state() {
        return commands.toString();
    }

    @Override
    public String control(String request, String argument) throws InterruptedException {
        return request.equals("address")
                ? "127.0.0.1:" + server.address().getPort()
                : BenchedNode.super.control(request, argument);
    }

    @Override
    public void close() {
        server.close();
        node.close();
    }
}
