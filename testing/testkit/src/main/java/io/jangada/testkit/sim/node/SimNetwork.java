package io.jangada.testkit.sim.node;

import io.jangada.api.GroupId;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.message.CommitNotice;
import io.jangada.core.message.Message;
import io.jangada.core.message.ReplicaMessage;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.notice.Notice;
import io.jangada.core.replication.Notices;
import io.jangada.core.trace.MessageText;
import io.jangada.node.SharedTransport;
import io.jangada.testkit.sim.Activity;
import io.jangada.testkit.sim.Deed;
import io.jangada.testkit.sim.Fault;
import io.jangada.testkit.sim.FaultPlan;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The simulated network, with a directed link between each pair of nodes. Links can fail, connections can break, and
 * messages can be lost, delayed or duplicated.
 */
public final class SimNetwork {
    /** The longest time for which the production transport holds a commit notice. */
    private static final long NOTICE_DELAY_NANOS = 2_000_000;

    private static final double FULL_QUEUE_PROBABILITY = 0.02;

    private static final class Link {
        boolean cut;
        int connection;
        long lastArrivalNanos;
        /** True from the end of a connection until the next one is open. */
        boolean closed;
        /** Sends the commit notice that waits for the next message. */
        @Nullable
        Runnable notice;

        final StrayCopies strays = new StrayCopies();
    }

    private final SimWorld world;
    private final SimRandom chance;
    private final SimRandom reports;
    private final MessageChecks checks;
    private final SlowLinks slowLinks;
    private final int nodeCount;
    private final List<Link> links = new ArrayList<>();
    private final Map<NodeId, GroupReceivers> receivers = new TreeMap<>();
    private final Map<NodeId, Attachment> attachments = new TreeMap<>();
    /** The number of replica starts in each further group. */
    private final Map<GroupId, Integer> starts = new HashMap<>();

    private Predicate<Message> lost = message -> false;
    private boolean calm;

    /** Creates the links between these nodes, whose IDs are consecutive from 1. */
    public SimNetwork(SimWorld world, List<NodeId> nodes) {
        this.world = world;
        this.chance = world.chance().fork("network");
        this.reports = world.chance().fork("reports");
        this.checks = new MessageChecks(world);
        this.slowLinks = new SlowLinks(world);
        this.nodeCount = nodes.size();
        for (int i = 0; i < nodeCount * nodeCount; i++) {
            links.add(new Link());
        }
    }

    private Link link(NodeId from, NodeId to) {
        return links.get((int) (Objects.checkIndex(from.value() - 1, nodeCount) * nodeCount
                + Objects.checkIndex(to.value() - 1, nodeCount)));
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

    /**
     * Returns whether two nodes accept each other: each has the incarnation that the other one knows, and they are not
     * in groups with different identities.
     */
    private boolean acceptEachOther(NodeId one, NodeId other) {
        Attachment first = attachments.get(one);
        Attachment second = attachments.get(other);
        if (first == null || second == null) {
            return false;
        }
        long identity = first.membership.identity();
        long otherIdentity = second.membership.identity();
        if (identity != 0 && otherIdentity != 0 && identity != otherIdentity) {
            return false;
        }
        if (first.accepts(second) && second.accepts(first)) {
            return true;
        }
        world.stats().deed(Deed.WIPED_REFUSED);
        return false;
    }

    /** Checks a new leader. The only voter needs no message to become one. */
    void elected(NodeId node, long term) {
        checks.elected(node, term);
    }

    /** Removes a stopped node. It no longer receives messages. */
    void detach(NodeId node) {
        receivers.remove(node);
        attachments.remove(node);
        receivers.keySet().forEach(other -> mayReportUnreachable(other, node));
    }

    /** Reports can be missing, late, or wrong: after a failed link or a broken connection, the peer still runs. */
    private void mayReportUnreachable(NodeId observer, NodeId suspect) {
        if (world.plan().has(Fault.NOT_SENT) && !calm && reports.chance(0.8)) {
            world.scheduler()
                    .after(
                            reports.exponential(world.plan().timing().heartbeatIntervalNanos()),
                            () -> reportUnreachable(observer, suspect));
        }
    }

    /** Reports to a node that a peer seems to be dead. */
    public void reportUnreachable(NodeId node, NodeId peer) {
        GroupReceivers groups = receivers.get(node);
        if (groups != null) {
            world.stats().deed(receivers.containsKey(peer) ? Deed.WRONGLY_REPORTED_DEAD : Deed.REPORTED_DEAD);
            world.trace().on(node, peer.value(), () -> peer + " is unreachable");
            groups.forEach(receiver -> receiver.peerUnreachable(peer));
        }
    }

    /** Ends all losses, duplicates and long delays. Failed links remain until {@link #heal}. */
    public void calm() {
        calm = true;
        // Otherwise new messages would wait for the last delayed ones.
        links.forEach(link -> link.lastArrivalNanos = 0);
    }

    public SlowLinks slowLinks() {
        return slowLinks;
    }

    /** Returns whether losses, duplicates and long delays have ended. */
    boolean isCalm() {
        return calm;
    }

    public void cut(NodeId from, NodeId to) {
        link(from, to).cut = true;
        mayReportUnreachable(to, from);
    }

    /** Passes each message that enters a link to this rule, and loses those that the rule selects. */
    public void lose(Predicate<Message> rule) {
        lost = rule;
    }

    /** Delivers a copy of an earlier message of the checked group at once, unless its link has failed. */
    public void deliverCopy(Message message) {
        arrive(GroupId.FIRST, message, link(message.from(), message.to()));
    }

    boolean isCut(NodeId from, NodeId to) {
        return link(from, to).cut;
    }

    /** Repairs all links. Closed connections open, and a random part of the others breaks. */
    public void heal() {
        List<NodeId> nodes = List.copyOf(receivers.keySet());
        for (NodeId from : nodes) {
            for (NodeId to : nodes) {
                boolean failed = from.compareTo(to) < 0 && (isCut(from, to) || isCut(to, from));
                if (failed && (link(from, to).closed || chance.chance(0.5))) {
                    reconnect(from, to);
                }
            }
        }
        links.forEach(link -> link.cut = false);
    }

    /**
     * Breaks the connections between two nodes. New ones are open a little later, unless the link has failed by then.
     */
    public void reconnect(NodeId one, NodeId other) {
        mayReportUnreachable(one, other);
        for (Link link : List.of(link(one, other), link(other, one))) {
            link.connection++;
            link.closed = true;
            link.notice = null;
        }
        world.scheduler().after(delay(), () -> {
            if (!isCut(one, other) && !isCut(other, one)) {
                link(one, other).closed = false;
                link(other, one).closed = false;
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
        } else if (groups != null && other != null && !other.accepts(Objects.requireNonNull(attachments.get(node)))) {
            groups.connected(peer, receiver -> receiver.peerDisowned(peer));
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
            checks.sent(message);
            slowLinks.check(message);
        }
        world.stats().message();
        Link link = link(message.from(), message.to());
        if (slowLinks.drops(message) || (world.plan().has(Fault.NOT_SENT) && cannotSend(message, link))) {
            world.stats().fault(Fault.NOT_SENT);
            MessageReceiver sender = receiverOf(message.from(), group);
            if (sender != null) {
                sender.notSent(message);
            }
            return;
        }
        sendNotice(link);
        if (message instanceof CommitNotice && world.plan().has(Activity.DELAYED_NOTICES)) {
            world.stats().deed(Deed.NOTICE_DELAYED);
            link.notice = () -> transmit(group, message, link);
            world.scheduler().after(NOTICE_DELAY_NANOS, () -> sendNotice(link));
        } else {
            transmit(group, message, link);
        }
    }

    private @Nullable MessageReceiver receiverOf(NodeId node, GroupId group) {
        GroupReceivers groups = receivers.get(node);
        return groups == null ? null : groups.of(group);
    }

    private boolean cannotSend(Message message, Link link) {
        return link.closed || !receivers.containsKey(message.to()) || (!calm && chance.chance(FULL_QUEUE_PROBABILITY));
    }

    private void sendNotice(Link link) {
        Runnable notice = link.notice;
        if (notice != null) {
            link.notice = null;
            notice.run();
        }
    }

    private void mayStray(double probability, Runnable send) {
        if (chance.chance(probability)) {
            world.stats().fault(Fault.STRAY);
            send.run();
        }
    }

    private void arriveStray(GroupId group, StrayCopies.Sent copy, Link link) {
        if (arrive(group, copy.message(), link)
                && receiverOf(copy.message().to(), group) instanceof ObservedGroups.Receiver further) {
            further.replica().receivedStray(copy.atNanos());
        }
    }

    private void transmit(GroupId group, Message message, Link link) {
        FaultPlan.NetworkWeather weather = world.plan().network();
        if (weather.strayProbability() > 0) {
            link.strays.sent(
                    group,
                    message,
                    link.connection + starts.getOrDefault(group, 0),
                    world.scheduler().now(),
                    copy -> mayStray(0.7, () -> travel(group, copy.message(), link)),
                    copy -> mayStray(
                            0.3, () -> world.scheduler().after(3 * delay(), () -> arriveStray(group, copy, link))));
        }
        if (link.cut || lost.test(message)) {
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

    /** Reports to a node that bytes of an incomplete message arrive, unless the link has failed. */
    public void bytesArrive(NodeId from, NodeId to) {
        GroupReceivers groups = receivers.get(to);
        if (groups != null && !isCut(from, to) && acceptEachOther(from, to)) {
            groups.forEach(receiver -> receiver.peerSending(from));
        }
    }

    private void travel(GroupId group, Message message, Link link) {
        long arrival = world.scheduler().now()
                + delay()
                + slowLinks.carry(message, () -> bytesArrive(message.from(), message.to()));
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

    /** Returns whether the message has reached a receiver. */
    private boolean arrive(GroupId group, Message message, Link link) {
        MessageReceiver receiver = receiverOf(message.to(), group);
        if (receiver == null || link.cut || !acceptEachOther(message.from(), message.to())) {
            return false;
        }
        // The heartbeats of hosts would fill the trace.
        if (!group.equals(SharedTransport.HOST_GROUP)) {
            world.trace()
                    .on(
                            message.to(),
                            MessageFingerprint.of(message),
                            () -> (isChecked(group) ? "" : "g" + group + " ") + message.from() + "> "
                                    + MessageText.of(ObservedGroups.contentOf(message)));
        }
        if (isChecked(group)) {
            checks.received(message);
        }
        boolean asksForRelease = Notices.typeIn(ReplicaMessage.unwrap(message)) == Notice.ReleaseQuery.class;
        if (!asksForRelease || !world.roster().runsLastRelease(message.to())) {
            receiver.receive(message);
        }
        return true;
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
            if (!isChecked(group)) {
                starts.merge(group, 1, Integer::sum);
            }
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
            if (isChecked(group)) {
                slowLinks.disturbed();
            }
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
