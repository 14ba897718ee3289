package io.jangada.bench.others;

import io.jangada.bench.group.CommandCount;
import io.jangada.bench.measure.BenchedNode;
import io.jangada.bench.measure.NodeProgram;
import io.microraft.RaftConfig;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.statemachine.StateMachine;
import io.microraft.store.sqlite.RaftSqliteStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A node of MicroRaft with the default settings and its SQLite store. */
final class MicroRaftNode implements BenchedNode {
    private final CommandCount commands = new CommandCount();
    private final RaftNode node;

    private MicroRaftNode(int self, Path folder, List<Integer> ports) throws IOException {
        Files.createDirectories(folder);
        MicroRaftNetwork network = new MicroRaftNetwork();
        List<RaftEndpoint> members = new ArrayList<>();
        for (int number = 1; number <= ports.size(); number++) {
            Member member = new Member(number);
            members.add(member);
            if (number != self) {
                network.connect(member, ports.get(number - 1));
            }
        }
        DefaultRaftModelFactory models = new DefaultRaftModelFactory();
        node = RaftNode.newBuilder()
                .setGroupId("bench")
                .setLocalEndpoint(members.get(self - 1))
                .setInitialGroupMembers(members)
                .setModelFactory(models)
                .setStateMachine(new Machine())
                .setStore(RaftSqliteStore.create(folder.resolve("store").toFile(), models, new MicroRaftModels()))
                .setTransport(network)
                .build();
        network.listen(ports.get(self - 1), node::handle);
        node.start().join();
    }

    public static void main(String[] args) throws Exception {
        NodeProgram.run(args, MicroRaftNode::new);
    }

    @Override
    public String settings() {
        RaftConfig config = node.getConfig();
        return "MicroRaft " + LibraryVersions.of(RaftNode.class) + ", defaults with its SQLite store: batches of "
                + config.getAppendEntriesRequestBatchSize() + " entries, a snapshot after "
                + config.getCommitCountToTakeSnapshot()
                + " commands. It has no network; this benchmark adds a simple one"
                + " with TCP and Kryo";
    }

    @Override
    public boolean leads() {
        return node.getLocalEndpoint().equals(node.getTerm().getLeaderEndpoint());
    }

    @Override
    public CompletableFuture<?> propose(byte[] command) {
        return node.replicate(command);
    }

    @Override
    public String state() {
        return commands.toString();
    }

    @Override
    public void close() {
        node.terminate().join();
    }

    /** The identity of a node. */
    record Member(int number) implements RaftEndpoint {
        @Override
        public Object getId() {
            return number;
        }
    }

    private final class Machine implements StateMachine {
        @Override
        public Object runOperation(long index, Object operation) {
            return operation instanceof byte[] command ? commands.apply(ByteBuffer.wrap(command)) : 0L;
        }

        @Override
        public void takeSnapshot(long index, Consumer<Object> chunks) {
            chunks.accept(commands.snapshot());
        }

        @Override
        public void installSnapshot(long index, List<Object> chunks) {
            commands.restore((CommandCount.Snapshot) chunks.get(0));
        }

        @Override
        public Object getNewTermOperation() {
            return "new term";
        }
    }
}
