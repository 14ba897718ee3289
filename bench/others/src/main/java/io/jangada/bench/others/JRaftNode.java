package io.jangada.bench.others;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import io.jangada.bench.group.CommandCount;
import io.jangada.bench.measure.BenchedNode;
import io.jangada.bench.measure.NodeProgram;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A node of SOFAJRaft that syncs its log, as it does by default. */
final class JRaftNode implements BenchedNode {
    private final CommandCount commands = new CommandCount();
    private final RaftGroupService service;
    private final Node node;
    private final List<Integer> ports;

    /**
     * Starts a node.
     *
     * @param server the running server that this node shares with others; null if it has its own
     */
    JRaftNode(
            String group,
            PeerId self,
            Path folder,
            List<Integer> ports,
            NodeOptions options,
            @Nullable RpcServer server) {
        this.ports = ports;
        Configuration members = new Configuration();
        ports.forEach(port -> members.addPeer(new PeerId("127.0.0.1", port)));
        options.setInitialConf(members);
        options.setFsm(new Machine());
        options.setLogUri(folder.resolve("log").toString());
        options.setRaftMetaUri(folder.resolve("meta").toString());
        folder.toFile().mkdirs();
        service = server == null
                ? new RaftGroupService(group, self, options)
                : new RaftGroupService(group, self, options, server, true);
        node = service.start(server == null);
    }

    /** Returns the id of the node with this number, from 1. */
    static PeerId peer(List<Integer> ports, int number) {
        return new PeerId("127.0.0.1", ports.get(number - 1));
    }

    public static void main(String[] args) throws Exception {
        NodeProgram.run(
                args,
                (self, folder, ports) ->
                        new JRaftNode("bench", peer(ports, self), folder, ports, new NodeOptions(), proxiedServer()));
    }

    private static @Nullable RpcServer proxiedServer() {
        Integer port = Integer.getInteger(NodeProgram.LISTEN);
        return port == null ? null : RaftRpcServerFactory.createAndStartRaftRpcServer(new Endpoint("127.0.0.1", port));
    }

    @Override
    public boolean leads() {
        return node.isLeader();
    }

    @Override
    public CompletableFuture<?> propose(byte[] command) {
        Proposal proposal = new Proposal();
        node.apply(new Task(ByteBuffer.wrap(command), proposal));
        return proposal.result;
    }

    @Override
    public OptionalInt redirect() {
        PeerId leader = node.getLeaderId();
        return leads() ? OptionalInt.empty() : OptionalInt.of(leader == null ? 0 : ports.indexOf(leader.getPort()) + 1);
    }

    @Override
    public CompletableFuture<?> read() {
        Proposal read = new Proposal();
        node.readIndex(new byte[0], new ReadIndexClosure() {
            @Override
            public void run(Status status, long index, byte[] context) {
                read.run(status);
            }
        });
        return read.result;
    }

    @Override
    public String state() {
        return commands.toString();
    }

    @Override
    public void close() {
        service.shutdown();
        try {
            service.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Completes the result of a command after the leader has applied it. */
    private static final class Proposal implements Closure {
        private final CompletableFuture<Void> result = new CompletableFuture<>();

        @Override
        public void run(Status status) {
            if (status.isOk()) {
                result.complete(null);
            } else {
                result.completeExceptionally(new IllegalStateException(status.toString()));
            }
        }
    }

    private final class Machine extends StateMachineAdapter {
        @Override
        public void onApply(Iterator entries) {
            for (; entries.hasNext(); entries.next()) {
                commands.apply(entries.getData().duplicate());
                Closure done = entries.done();
                if (done != null) {
                    done.run(Status.OK());
                }
            }
        }
    }
}
