package io.jangada.testkit.sim.node;

import io.jangada.api.GroupId;
import io.jangada.api.internal.TriesAddresses;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.message.Message;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.node.SharedTransport;
import io.jangada.testkit.sim.Deed;
import io.jangada.testkit.sim.world.SimWorld;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The transport of a simulated host. It counts a group as idle if its leader has stopped sending messages while the
 * host continues to send heartbeats.
 */
@TriesAddresses
final class IdleDetector implements Transport {
    /** A leader that is not idle sends a message in each interval. */
    private static final int SILENT_INTERVALS = 3;

    private final NodeId host;
    private final SimWorld world;
    private final Transport network;
    private final Predicate<GroupId> leads;
    private final Map<GroupId, Long> sentAtNanos = new LinkedHashMap<>();
    private final Set<GroupId> idle = new HashSet<>();

    /** @param leads tests whether the node of a group on this host is the leader */
    IdleDetector(NodeId host, SimWorld world, Transport network, Predicate<GroupId> leads) {
        this.host = host;
        this.world = world;
        this.network = network;
        this.leads = leads;
    }

    /** Returns whether this host has the leader of an idle group. */
    boolean hasIdleLeader() {
        return idle.stream().anyMatch(leads);
    }

    @Override
    public void send(GroupId group, Message message) {
        if (group.equals(SharedTransport.HOST_GROUP)) {
            sentAtNanos.entrySet().removeIf(sent -> isSilent(sent.getKey(), sent.getValue()));
        } else {
            sentAtNanos.put(group, world.scheduler().now());
            idle.remove(group);
        }
        network.send(group, message);
    }

    private boolean isSilent(GroupId group, long sinceNanos) {
        long intervalNanos = world.plan().timing().heartbeatIntervalNanos();
        boolean silent = world.scheduler().now() - sinceNanos > SILENT_INTERVALS * intervalNanos;
        if (silent && leads.test(group)) {
            idle.add(group);
            world.stats().deed(group.equals(GroupId.FIRST) ? Deed.GROUP_IDLE : Deed.FURTHER_GROUP_IDLE);
            world.trace().on(host, group.value(), () -> "g" + group + " IDLE");
        }
        return silent;
    }

    @Override
    public void register(GroupId group, MessageReceiver receiver) {
        network.register(group, receiver);
    }

    @Override
    public void unregister(GroupId group) {
        network.unregister(group);
    }

    @Override
    public void members(GroupId group, Membership membership) {
        network.members(group, membership);
    }

    @Override
    public void close() {
        network.close();
    }
}
