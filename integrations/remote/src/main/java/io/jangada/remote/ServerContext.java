package io.jangada.remote;

import io.jangada.api.GroupId;
import io.jangada.api.internal.SafeText;
import io.netty.channel.Channel;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state that all connections of a server share. Thread-safe. */
final class ServerContext {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteServer.class);
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The name that clients must give. */
    final String group;

    /** True if the server serves all groups of a host. Otherwise, its one node has the id {@link GroupId#FIRST}. */
    final boolean forHost;

    final RemoteLimits limits;
    final GroupServices services;
    final MemoryBudget memory;
    final Set<ServerConnection> connections = ConcurrentHashMap.newKeySet();

    private long nextWarningNanos = System.nanoTime();

    ServerContext(String group, boolean forHost, RemoteLimits limits, GroupServices services) {
        this.group = group;
        this.forHost = forHost;
        this.limits = limits;
        this.services = services;
        this.memory = new MemoryBudget(limits.maxPendingBytes(), forHost);
    }

    /**
     * Returns the group that a client of one group names, or null if the name is of another server. On a host, the name
     * of a group is that of the server, a dot, and the id.
     */
    @Nullable
    GroupId groupNamed(String name) {
        if (!forHost) {
            return name.equals(group) ? GroupId.FIRST : null;
        }
        String id = name.startsWith(group + ".") ? name.substring(group.length() + 1) : "";
        return id.matches("[0-9a-f]{1,16}") ? new GroupId(Long.parseUnsignedLong(id, 16)) : null;
    }

    /** Registers a connection if the limit allows it, and returns whether it did. */
    synchronized boolean add(ServerConnection connection) {
        return connections.size() < limits.maxConnections() && connections.add(connection);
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
