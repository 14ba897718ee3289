package io.jangada.examples;

import static java.util.Objects.requireNonNull;

import io.jangada.Jangada;
import io.jangada.RaftHost;
import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.core.model.NodeId;
import io.jangada.remote.RemoteServer;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** One machine of the {@link ShardedStore}: a host with replicas of some shards, and one port for all their clients. */
public final class ShardHost implements AutoCloseable {
    /** The name that servers and clients share. */
    static final String STORE = "counters";

    final NodeId id;
    final String address;
    private final RaftHost host;
    private final RemoteServer server;

    /** Starts the host, and the replicas that its folder has from an earlier start. */
    ShardHost(NodeId id, String address, Path folder) throws IOException {
        this.id = id;
        this.address = address;
        // On separate machines, use a fixed port and an address that clients can reach.
        server = RemoteServer.forHost().group(STORE).start("127.0.0.1:0");
        host = RaftHost.builder().self(id, address).directory(folder).start();
        Map<GroupId, CounterShard> stored = new HashMap<>();
        host.groups().forEach(shard -> stored.put(shard, new CounterShard()));
        Map<GroupId, RaftNode<SessionReply<String>>> nodes =
                host.startGroups(shard -> withSessions(requireNonNull(stored.get(shard))));
        stored.forEach((shard, counters) ->
                server.serve(shard, requireNonNull(nodes.get(shard)), ResultCodec.TEXT, counters::query));
    }

    private static SessionStateMachine<String> withSessions(CounterShard counters) {
        return new SessionStateMachine<>(counters, ResultCodec.TEXT);
    }

    private void start(GroupId shard, Consumer<Jangada<SessionReply<String>>> members) throws IOException {
        CounterShard counters = new CounterShard();
        Jangada<SessionReply<String>> builder = host.group(shard, withSessions(counters));
        members.accept(builder);
        server.serve(shard, builder.start(), ResultCodec.TEXT, counters::query);
    }

    /** Starts one of the first replicas of a new shard. */
    void create(GroupId shard, Map<NodeId, String> firstMembers) throws IOException {
        start(
                shard,
                builder -> firstMembers.forEach((member, at) -> {
                    if (!member.equals(id)) {
                        builder.peer(member, at);
                    }
                }));
    }

    /** Starts an empty replica that waits to be added to its shard. Keeps the replica of an interrupted move. */
    void join(GroupId shard) throws IOException {
        if (host.node(shard).isEmpty()) {
            start(shard, Jangada::join);
        }
    }

    /** Deletes the replica of a shard. The host must not be a member of the shard. */
    void remove(GroupId shard) throws IOException {
        host.remove(shard);
    }

    List<GroupId> shards() {
        return host.groups();
    }

    RaftNode<?> node(GroupId shard) {
        return host.node(shard).orElseThrow();
    }

    String clientAddress() {
        return "127.0.0.1:" + server.address().getPort();
    }

    /** Closes the host first, so that clients learn the new leaders from it. */
    @Override
    public void close() {
        try (server) {
            host.close();
        }
    }
}
