package io.jangada;

import static java.util.Objects.requireNonNull;

import io.jangada.api.GroupId;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.membership.GroupRelation;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.FoundingReport;
import io.jangada.core.message.FoundingReport.Finding;
import io.jangada.core.message.Message;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A model of the transport over TCP. It dials addresses, refuses the same greetings, and loses messages only with their
 * connection. So an erased or misconfigured node is reached as it would be in reality.
 */
final class DialingTransport implements Transport {
    private static final long MILLI = 1_000_000;

    private final OperatedWorld world;
    final OperatedMachine machine;
    private final NodeId self;
    private final long incarnation;
    private final Map<NodeId, Link> links = new TreeMap<>();
    private Membership members = Membership.NONE;
    private @Nullable MessageReceiver receiver;

    private final class Link {
        final NodeId peer;
        final Queue<Runnable> delayed = new ArrayDeque<>();
        String address;
        String dialed = "";

        /** The address in the latest greeting of the peer. */
        String announced = "";

        @Nullable
        DialingTransport target;

        long announcedIdentity;
        long lastArrivalNanos;
        long activeAtNanos = world.now();
        int connections;

        Link(NodeId peer, String address) {
            this.peer = peer;
            this.address = address;
            world.clock.after(world.delay(), this::check);
        }

        void check() {
            if (receiver == null || (!members.isMember(peer) && world.now() - activeAtNanos > 5_000 * MILLI)) {
                links.remove(peer);
                return;
            }
            deliver();
            if (target != null && !isStalled() && !works()) {
                target = null;
                connections++;
                receiver.peerKnowsGroup(peer, false);
            }
            DialingTransport other = world.reach(machine, address);
            if (other == null && !announced.isEmpty() && members.infoOf(peer).incarnation() != 0) {
                other = world.reach(machine, announced);
            }
            if (target == null && other != null) {
                greet(other, receiver);
            }
            world.clock.after(world.random.between(20, 300) * MILLI, this::check);
        }

        private void greet(DialingTransport other, MessageReceiver own) {
            if (!other.self.equals(peer) || other.machine.cluster != machine.cluster) {
                if (other.members.identity() != 0) {
                    own.peerRefused(peer);
                }
            } else if (!other.knows(DialingTransport.this)) {
                own.peerDisowned(peer);
            } else {
                other.linkTo(self, machine.address()).announced = machine.address();
                announcedIdentity = other.members.identity();
                target = other;
                dialed = address;
                if (works()) {
                    own.peerKnowsGroup(peer, announcedIdentity != 0);
                    own.peerConnected(peer, other.incarnation);
                } else {
                    target = null;
                }
            }
        }

        private boolean isStalled() {
            return world.keepsConnections && target != null && target.machine.isolated != machine.isolated;
        }

        void arrive(Runnable delivery) {
            delayed.add(delivery);
            deliver();
        }

        private void deliver() {
            while (!delayed.isEmpty() && !isStalled()) {
                delayed.remove().run();
            }
        }

        boolean works() {
            return target != null
                    && target.receiver != null
                    && target.machine.isolated == machine.isolated
                    && address.equals(dialed)
                    && knows(target)
                    && target.knows(DialingTransport.this)
                    && (announcedIdentity == 0
                            || members.identity() == 0
                            || GroupRelation.between(members.identity(), announcedIdentity)
                                    .isRelated());
        }
    }

    DialingTransport(OperatedWorld world, OperatedMachine machine, NodeId self, long incarnation) {
        this.world = world;
        this.machine = machine;
        this.self = self;
        this.incarnation = incarnation;
    }

    private boolean knows(DialingTransport other) {
        long known = members.infoOf(other.self).incarnation();
        return known == 0 || known == other.incarnation;
    }

    private Link linkTo(NodeId peer, String address) {
        Link link = links.computeIfAbsent(peer, _ -> new Link(peer, address));
        link.activeAtNanos = world.now();
        return link;
    }

    @Override
    public void register(GroupId group, MessageReceiver node) {
        receiver = node;
    }

    @Override
    public void members(GroupId group, Membership membership) {
        members = membership;
        membership.info().forEach((peer, info) -> {
            if (!peer.equals(self)) {
                linkTo(peer, info.address()).address = info.address();
            }
        });
    }

    @Override
    public void send(GroupId group, Message message) {
        Link link = links.get(message.to());
        DialingTransport target = link == null ? null : link.target;
        if (link == null || target == null) {
            requireNonNull(receiver).notSent(message);
            return;
        }
        world.founding.sent(machine, target.machine, message);
        if (message instanceof AppendRequest append) {
            long starts = append.entries().stream()
                    .filter(entry -> entry.jumpTarget().isPresent())
                    .count();
            world.report(starts <= 1, "OneEpochStart", "a log has " + starts + " starts of an epoch");
        }
        int connection = link.connections;
        link.lastArrivalNanos = Math.max(link.lastArrivalNanos, world.now() + world.delay());
        Runnable delivery = () -> {
            if (link.connections == connection && link.works() && target.receiver != null) {
                target.linkTo(self, machine.address());
                target.machine.senders.add(machine);
                target.receiver.receive(message);
            }
        };
        world.clock.at(link.lastArrivalNanos, () -> link.arrive(delivery));
    }

    @Override
    public CompletableFuture<byte[]> ask(GroupId group, String address, byte[] question) {
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        Runnable fail = () -> answer.completeExceptionally(new IOException("unreachable"));
        world.clock.after(3_000 * MILLI, fail);
        world.clock.after(2 * world.delay(), () -> {
            DialingTransport other = world.reach(machine, address);
            if (other != null && other.receiver != null) {
                other.receiver
                        .answer(question)
                        .whenComplete((bytes, failure) -> world.clock.after(
                                world.delay(), failure == null ? () -> answer.complete(bytes) : fail));
            } else if (!world.isPartitioned()) {
                fail.run();
            }
        });
        return answer;
    }

    @Override
    public boolean peersProveCredential() {
        return machine.hasCredential;
    }

    /** Lets the node take a silent member for an empty one, as release 0.7.0 does after a timeout. */
    void assumeEmpty(OperatedMachine silent) {
        world.founding.assumeEmpty(machine, silent.address());
        requireNonNull(receiver).receive(new FoundingReport(NodeId.of(silent.id), self, Finding.NO_GROUP));
    }

    @Override
    public void close() {
        receiver = null;
    }
}
