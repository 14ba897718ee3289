package io.jangada.testkit.sim;

import io.jangada.api.GroupId;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.message.Message;
import io.jangada.core.message.MessageText;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.node.SharedTransport;
import io.jangada.testkit.check.LeasePromises;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The simulated network, with a directed link between each pair of nodes. Links can fail, connections can break, and
 * messages can be lost, delayed or duplicated.
 */
final class SimNetwork {
    private record Pair(NodeId from, NodeId to) {}

    private static final class Link {
        boolean cut;
        int connection;
        long lastArrivalNanos;
    }

    private final SimWorld world;
    private final SimRandom chance;
    private final LeasePromises leases;
    private final Map<Pair, Link> links = new HashMap<>();
    private final Map<NodeId, GroupReceivers> receivers = new TreeMap<>();
    private final Map<NodeId, Attachment> attachments = new TreeMap<>();
    private boolean calm;

    SimNetwork(SimWorld world, List<NodeId> nodes) {
        this.world = world;
        this.chance = world.chance().fork("network");
        this.leases = new LeasePromises(world.plan().leaseNanos());
        for (NodeId from : nodes) {
            for (NodeId to : nodes) {
                links.put(new Pair(from, to), new Link());
            }
        }
    }

    private Link link(NodeId from, NodeId to) {
        Link link = links.get(new Pair(from, to));
        if (link == null) {
            throw new IllegalArgumentException("no link from " + from + " to " + to);
        }
        return link;
    }

    /**
     * Returns the transport for one run of a node.
     *
     * @param incarnation the incarnation of the node's data folder
     * @param afterSend called in each call to send
     */
    Transport attach(NodeId node, long incarnation, Runnable afterSend) {
        Attachment attachment = new Attachment(node, incarnation, afterSend);
        attachments.put(node, attachment);
        return attachment;
    }

    /** Returns whether two nodes accept each other: each has the incarnation that the other one knows. */
    private boolean acceptEachOther(NodeId one, NodeId other) {
        Attachment first = attachments.get(one);
        Attachment second = attachments.get(other);
        if (first == null || second == null) {
            return false;
        }
        if (first.accepts(second) && second.accepts(first)) {
            return true;
        }
        world.stats().deed(Deed.WIPED_REFUSED);
        return false;
    }

    /** Removes a stopped node. It no longer receives messages. */
    void detach(NodeId node) {
        receivers.remove(node);
        attachments.remove(node);
    }

    /** Ends all losses, duplicates and long delays. Failed links remain until {@link #heal}. */
    void calm() {
        calm = true;
        // Otherwise new messages would wait for the last delayed ones.
        links.values().forEach(link -> link.lastArrivalNanos = 0);
    }

    /** Returns whether losses, duplicates and long delays have ended. */
    boolean isCalm() {
        return calm;
    }

    void cut(NodeId from, NodeId to) {
        link(from, to).cut = true;
    }

    boolean isCut(NodeId from, NodeId to) {
        return link(from, to).cut;
    }

    /** Repairs all links. A random part of the connections breaks. */
    void heal() {
        List<NodeId> nodes = List.copyOf(receivers.keySet());
        for (NodeId from : nodes) {
            for (NodeId to : nodes) {
                if (from.compareTo(to) < 0 && (isCut(from, to) || isCut(to, from)) && chance.chance(0.5)) {
                    reconnect(from, to);
                }
            }
        }
        links.values().forEach(link -> link.cut = false);
    }

    /**
     * Breaks the connections between two nodes. New ones are open a little later, unless the link has failed by then.
     */
    void reconnect(NodeId one, NodeId other) {
        link(one, other).connection++;
        link(other, one).connection++;
        world.scheduler().after(delay(), () -> {
            if (!isCut(one, other) && !isCut(other, one)) {
                connected(one, other);
                connected(other, one);
            }
        });
    }

    private void connected(NodeId node, NodeId peer) {
        GroupReceivers groups = receivers.get(node);
        Attachment other = attachments.get(peer);
        if (groups != null && other != null && receivers.containsKey(peer) && acceptEachOther(node, peer)) {
            world.trace().on(node, peer.value(), () -> "connected to " + peer);
            groups.connected(peer, receiver -> receiver.peerConnected(peer, other.incarnation));
        }
    }

    private long delay() {
        FaultPlan.NetworkWeather weather = world.plan().network();
        long delay = weather.minDelayNanos() + chance.exponential(weather.meanExtraNanos());
        if (!calm && chance.chance(weather.stragglerProbability())) {
            delay += chance.exponential(weather.stragglerNanos());
        }
        return delay;
    }

    /** Returns false for the heartbeats and the further groups of hosts. */
    private boolean isChecked(GroupId group) {
        return group.equals(GroupId.FIRST) || !world.plan().has(Activity.HOSTS);
    }

    private void send(GroupId group, Message message) {
        if (isChecked(group)) {
            world.checks().sent(message);
            if (world.plan().has(Activity.LEASE_READS)) {
                world.checks()
                        .check(() -> leases.sent(message, world.scheduler().now()));
            }
        }
        world.stats().message();
        Link link = link(message.from(), message.to());
        FaultPlan.NetworkWeather weather = world.plan().network();
        if (link.cut) {
            return;
        }
        if (!calm && chance.chance(weather.dropProbability())) {
            world.stats().fault(Fault.DROP);
            return;
        }
        travel(group, message, link);
        if (!calm && chance.chance(weather.duplicateProbability())) {
            world.stats().fault(Fault.DUPLICATE);
            travel(group, message, link);
        }
        if (!calm && chance.chance(weather.strayProbability())) {
            world.stats().fault(Fault.STRAY);
            world.scheduler().after(chance.between(1, weather.strayNanos()), () -> arrive(group, message, link));
        }
    }

    private void travel(GroupId group, Message message, Link link) {
        long arrival = world.scheduler().now() + delay();
        if (arrival < link.lastArrivalNanos) {
            if (world.plan().has(Fault.REORDER) && !calm) {
                world.stats().fault(Fault.REORDER);
            } else {
                arrival = link.lastArrivalNanos;
            }
        }
        link.lastArrivalNanos = Math.max(link.lastArrivalNanos, arrival);
        int connection = link.connection;
        world.scheduler().at(arrival, () -> {
            if (link.connection == connection) {
                arrive(group, message, link);
            }
        });
    }

    private void arrive(GroupId group, Message message, Link link) {
        GroupReceivers groups = receivers.get(message.to());
        MessageReceiver receiver = groups == null ? null : groups.of(group);
        if (receiver == null || link.cut || !acceptEachOther(message.from(), message.to())) {
            return;
        }
        // The heartbeats of hosts would fill the trace.
        if (!group.equals(SharedTransport.HOST_GROUP)) {
            world.trace()
                    .on(
                            message.to(),
                            MessageFingerprint.of(message),
                            () -> (isChecked(group) ? "" : "g" + group + " ") + message.from() + "> "
                                    + MessageText.of(message));
        }
        receiver.receive(message);
    }

    private final class Attachment implements Transport {
        private final NodeId node;
        private final long incarnation;
        private final Runnable afterSend;
        private final GroupReceivers groups = new GroupReceivers();
        private Membership membership = Membership.NONE;
        private boolean open = true;

        Attachment(NodeId node, long incarnation, Runnable afterSend) {
            this.node = node;
            this.incarnation = incarnation;
            this.afterSend = afterSend;
        }

        boolean accepts(Attachment other) {
            long known = membership.infoOf(other.node).incarnation();
            return known == 0 || other.incarnation == 0 || known == other.incarnation;
        }

        @Override
        public void register(GroupId group, MessageReceiver receiver) {
            groups.register(group, receiver);
            if (receivers.put(node, groups) == groups) {
                return; // The first group of a process opens the connections.
            }
            for (NodeId peer : List.copyOf(receivers.keySet())) {
                if (!peer.equals(node)) {
                    reconnect(node, peer);
                }
            }
        }

        @Override
        public void unregister(GroupId group) {
            groups.unregister(group);
        }

        @Override
        public void members(GroupId group, Membership present) {
            membership = present;
        }

        @Override
        public void send(GroupId group, Message message) {
            if (open) {
                SimNetwork.this.send(group, message);
                afterSend.run();
            }
        }

        @Override
        public void close() {
            open = false;
            if (attachments.get(node) == this) {
                detach(node);
            }
        }
    }
}
