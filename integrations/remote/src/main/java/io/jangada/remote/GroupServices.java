package io.jangada.remote;

import io.jangada.api.GroupId;
import io.jangada.api.NodeStatus;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.NodeId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** The nodes of a server. A node is removed when it closes. Thread-safe. */
final class GroupServices {
    private final boolean forHost;
    private final BiFunction<NodeId, MemberInfo, @Nullable String> addresses;
    private final Map<GroupId, GroupService> services = new ConcurrentHashMap<>();
    private boolean closed;

    GroupServices(boolean forHost, BiFunction<NodeId, MemberInfo, @Nullable String> addresses) {
        this.forHost = forHost;
        this.addresses = addresses;
    }

    /** Returns the service of a group, or null if no node of the group runs here. */
    @Nullable
    GroupService find(GroupId group) {
        return services.get(group);
    }

    synchronized void add(GroupId group, NodeRequests<?> requests) {
        GroupService previous = services.get(group);
        if (closed) {
            throw cannotServe(group, "the server is closed. Start another server");
        }
        // The listener of a closed node may not have been called yet.
        if (previous != null && previous.requests.node().status().health() != NodeStatus.Health.CLOSED) {
            throw cannotServe(group, "the server has a node of this group. Close that node first");
        }
        GroupService added =
                new GroupService(group, forHost, requests, addresses, ended -> services.remove(group, ended));
        services.put(group, added);
        added.start();
    }

    private static IllegalStateException cannotServe(GroupId group, String why) {
        return new IllegalStateException("Cannot serve group " + group + ": " + why);
    }

    void unwatch(ServerConnection connection) {
        services.values().forEach(service -> service.unwatch(connection));
    }

    /** Removes the listeners from all nodes. */
    synchronized void close() {
        closed = true;
        services.values().forEach(GroupService::stop);
    }
}
