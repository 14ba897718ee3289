package io.jangada.remote;

import io.jangada.api.NodeStatus;
import io.jangada.api.internal.SafeText;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.remote.wire.FrameBody;
import io.netty.channel.Channel;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state that all connections of a server share. Thread-safe. */
final class ServerContext {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteServer.class);
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    final String group;
    final RemoteLimits limits;
    final NodeRequests<?> requests;
    final MemoryBudget memory;
    final Set<ServerConnection> connections = ConcurrentHashMap.newKeySet();

    private final BiFunction<NodeId, MemberInfo, @Nullable String> addresses;
    private volatile FrameBody.View view = FrameBody.View.EMPTY;
    private long nextWarningNanos = System.nanoTime();

    ServerContext(
            String group,
            RemoteLimits limits,
            NodeRequests<?> requests,
            BiFunction<NodeId, MemberInfo, @Nullable String> addresses) {
        this.group = group;
        this.limits = limits;
        this.requests = requests;
        this.addresses = addresses;
        this.memory = new MemoryBudget(limits.maxPendingBytes());
    }

    /** Registers a connection if the limit allows it, and returns whether it did. */
    synchronized boolean add(ServerConnection connection) {
        return connections.size() < limits.maxConnections() && connections.add(connection);
    }

    FrameBody.View view() {
        return view;
    }

    /** Sends the leader and the members in a new status to all clients. */
    void publish(NodeStatus status) {
        boolean serves = status.health() == NodeStatus.Health.RUNNING
                && !status.removed()
                && status.rejectedBy().isNone();
        RaftStatus raft = status.raft();
        view = new FrameBody.View(
                raft.term(), serves ? raft.leader() : NodeId.NONE, addressesOf(raft.currentMembership()));
        connections.forEach(each -> Network.runUnlessClosed(each.channel.eventLoop(), each::sendView));
    }

    private List<String> addressesOf(Membership membership) {
        List<String> found = new ArrayList<>();
        for (NodeId member : membership.members()) {
            try {
                String address = addresses.apply(member, membership.infoOf(member));
                if (address != null && found.size() < FrameBody.View.MAX_ADDRESSES) {
                    RemoteArguments.address(address);
                    found.add(address);
                }
            } catch (RuntimeException e) {
                LOG.warn("Clients cannot discover member {}: the function passed to advertise has failed", member, e);
            }
        }
        return found;
    }

    /** Logs why a connection was closed. Clients reconnect often, so most lines have the level DEBUG. */
    synchronized void report(Channel channel, String problem) {
        long now = System.nanoTime();
        if (now - nextWarningNanos >= 0) {
            nextWarningNanos = now + WARNING_INTERVAL_NANOS;
            LOG.warn("Closed the connection of the client {}: {}", channel.remoteAddress(), SafeText.escape(problem));
        } else {
            LOG.debug("Closed the connection of the client {}: {}", channel.remoteAddress(), SafeText.escape(problem));
        }
    }
}
