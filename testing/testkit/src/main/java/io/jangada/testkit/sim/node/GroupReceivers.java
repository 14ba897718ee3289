package io.jangada.testkit.sim.node;

import io.jangada.api.GroupId;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.core.model.NodeId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The receivers of the groups in one process. As with TCP, they share the connections of the process. */
final class GroupReceivers {
    private final Map<GroupId, MessageReceiver> byGroup = new LinkedHashMap<>();
    /** The report of the latest connection to each peer. */
    private final Map<NodeId, Consumer<MessageReceiver>> connections = new TreeMap<>();

    /** Adds the receiver of a group, and reports the existing connections to it. */
    void register(GroupId group, MessageReceiver receiver) {
        byGroup.put(group, receiver);
        connections.values().forEach(report -> report.accept(receiver));
    }

    void unregister(GroupId group) {
        byGroup.remove(group);
    }

    /** Returns null if the group does not run in this process. */
    @Nullable
    MessageReceiver of(GroupId group) {
        return byGroup.get(group);
    }

    /** Reports a new connection to all groups, including those that start later. */
    void connected(NodeId peer, Consumer<MessageReceiver> report) {
        connections.put(peer, report);
        forEach(report);
    }

    void forEach(Consumer<MessageReceiver> report) {
        byGroup.values().forEach(report);
    }
}
