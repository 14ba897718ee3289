package io.jangada.bench.others;

import io.jangada.bench.group.CommandCount;
import io.jangada.bench.measure.BenchedNode;
import io.jangada.bench.measure.NodeProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.TimeDuration;

/** A node of Apache Ratis with its defaults: gRPC, and a log that is synced before an answer. */
final class RatisNode implements BenchedNode {
    /** The defaults, 150 and 300 ms, cause elections when three nodes share two cores. */
    private static final TimeDuration ELECTION_MIN = TimeDuration.valueOf(1, TimeUnit.SECONDS);

    private static final TimeDuration ELECTION_MAX = TimeDuration.valueOf(2, TimeUnit.SECONDS);

    private final CommandCount commands = new CommandCount();
    private final RaftGroupId group = RaftGroupId.valueOf(new UUID(0, 1));
    private final ClientId client = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();
    private final RaftServer server;

    private RatisNode(int self, Path folder, List<Integer> ports) throws IOException {
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(properties, List.of(folder.toFile()));
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, ELECTION_MIN);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, ELECTION_MAX);
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        GrpcConfigKeys.Server.setPort(properties, ports.get(self - 1));
        List<RaftPeer> peers = new ArrayList<>();
        for (int port : ports) {
            peers.add(RaftPeer.newBuilder()
                    .setId("node-" + (peers.size() + 1))
                    .setAddress("127.0.0.1:" + port)
                    .build());
        }
        server = RaftServer.newBuilder()
                .setServerId(peers.get(self - 1).getId())
                .setGroup(RaftGroup.valueOf(group, peers))
                .setProperties(properties)
                .setStateMachine(new Machine())
                .build();
        server.start();
    }

    public static void main(String[] args) throws Exception {
        NodeProgram.run(args, RatisNode::new);
    }

    @Override
    public String settings() {
        return "Apache Ratis " + LibraryVersions.of(RaftServer.class) + ", defaults with gRPC: async-flush.enabled="
                + RaftServerConfigKeys.Log.asyncFlushEnabled(server.getProperties()) + ", unsafe-flush.enabled="
                + RaftServerConfigKeys.Log.unsafeFlushEnabled(server.getProperties())
                + ", no snapshots; but election timeouts of 1 to 2 s, because the defaults of 150 to 300 ms cause"
                + " elections when the nodes share few cores";
    }

    @Override
    public boolean leads() {
        try {
            return server.getDivision(group).getInfo().isLeaderReady();
        } catch (IOException e) {
            throw new IllegalStateException("the node has no group", e);
        }
    }

    @Override
    public CompletableFuture<?> propose(byte[] command) {
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(client)
                .setLeaderId(server.getId())
                .setGroupId(group)
                .setCallId(calls.incrementAndGet())
                .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(command)))
                .setType(RaftClientRequest.writeRequestType())
                .build();
        try {
            return server.submitClientRequestAsync(request).thenAccept(reply -> {
                if (!reply.isSuccess()) {
                    throw new IllegalStateException("rejected: " + reply, reply.getException());
                }
            });
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public String state() {
        return commands.toString();
    }

    @Override
    public void close() throws IOException {
        server.close();
    }

    private final class Machine extends BaseStateMachine {
        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            LogEntryProto entry = transaction.getLogEntry();
            ByteString command = entry.getStateMachineLogEntry().getLogData();
            commands.apply(command.asReadOnlyByteBuffer());
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
            return CompletableFuture.completedFuture(Message.EMPTY);
        }
    }
}
