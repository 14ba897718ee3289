package io.jangada.remote;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.GroupId;
import io.jangada.api.NodeStatus;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.remote.wire.FrameBody;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One node that a server serves, with its current view and the connections that watch it. Thread-safe. */
final class GroupService {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteServer.class);

    final GroupId group;
    final NodeId self;
    final NodeRequests<?> requests;

    private final @Nullable GroupId nameInLog;
    private final BiFunction<NodeId, MemberInfo, @Nullable String> addresses;
    private final Consumer<GroupService> onClose;
    private final Consumer<NodeStatus> listener = this::publish;

    // The lock of this object guards the following fields.
    private final Set<ServerConnection> watchers = Collections.newSetFromMap(new IdentityHashMap<>(2));
    private FrameBody.View view = FrameBody.View.EMPTY;
    private boolean closed;

    /**
     * @param forHost whether the server has many groups, so that log lines must name this one
     * @param onClose called when the node is closed, before the watchers are notified
     */
    GroupService(
            GroupId group,
            boolean forHost,
            NodeRequests<?> requests,
            BiFunction<NodeId, MemberInfo, @Nullable String> addresses,
            Consumer<GroupService> onClose) {
        this.group = group;
        this.nameInLog = forHost ? group : null;
        this.self = requests.node().status().raft().self();
        this.requests = requests;
        this.addresses = addresses;
        this.onClose = onClose;
    }

    /** Starts to follow the status of the node. */
    void start() {
        publish(requests.node().status());
        requests.node().onStatusChange(listener);
        // A node that was closed meanwhile may have no thread left to call the listener.
        NodeStatus status = requests.node().status();
        if (status.health() == NodeStatus.Health.CLOSED) {
            publish(status);
        }
    }

    void stop() {
        requests.node().removeStatusListener(listener);
    }

    /** Returns the current view, and notifies the connection of later ones. Returns null if the node is closed. */
    synchronized FrameBody.@Nullable View watch(ServerConnection connection) {
        if (closed) {
            return null;
        }
        watchers.add(connection);
        return view;
    }

    synchronized void unwatch(ServerConnection connection) {
        watchers.remove(connection);
    }

    private void publish(NodeStatus status) {
        boolean serves = status.health() == NodeStatus.Health.RUNNING
                && !status.removed()
                && status.rejectedBy().isNone();
        RaftStatus raft = status.raft();
        FrameBody.View next = new FrameBody.View(
                raft.term(),
                serves ? raft.leader() : NodeId.NONE,
                addressesOf(raft.currentMembership()),
                // The stopped predecessor of a recovered group must not outnumber it.
                status.failure() == null ? raft.currentMembership().identity() : 0);
        synchronized (this) {
            if (status.health() == NodeStatus.Health.CLOSED) {
                closed = true;
                onClose.accept(this);
            } else if (next.equals(view)) {
                return;
            }
            view = next;
            watchers.forEach(watcher -> watcher.viewChanged(group));
        }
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
            } catch (Throwable e) {
                LOG.warn(
                        inGroup(
                                nameInLog,
                                "Clients cannot discover member {}: the function passed to advertise has failed"),
                        member,
                        e);
            }
        }
        return found;
    }
}
