package io.jangada.testkit.virtual;

import io.jangada.api.GroupId;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.message.Message;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.sim.Scheduler;
import io.jangada.testkit.sim.SimRandom;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The network between virtual processes. It always delays and reorders messages. After {@link #startFaults}, it also
 * loses and repeats single messages, and delivers some up to three seconds late.
 *
 * <p>The faults of a link belong to an id, so they outlast a restart. A client can use any id that no node has.
 */
public final class VirtualNetwork {
    private static final long LATE_MEAN_NANOS = 300_000_000;
    private static final List<Double> FAULT_RATES = List.of(0.001, 0.03, 0.03);

    final SimRandom random;
    private final Scheduler time;
    private final long meanDelayNanos;
    private final Map<NodeId, Endpoint> endpoints = new TreeMap<>();
    private final Set<NodeId> isolated = new HashSet<>();
    private final Set<NodeId> muted = new HashSet<>();
    private final Map<NodeId, Long> extraDelayNanos = new HashMap<>();
    private Consumer<Message> observer = message -> {};
    private Predicate<Message> dropped = message -> false;
    private double lossRate;
    private double repetitionRate;
    private long lost;
    private long repeated;

    public VirtualNetwork(Scheduler time, SimRandom random, long meanDelayNanos) {
        this.time = time;
        this.random = random;
        this.meanDelayNanos = meanDelayNanos;
    }

    /** Runs all processes and delivers their messages for this time. */
    public void runFor(long nanos) {
        boolean[] over = {false};
        time.after(nanos, () -> over[0] = true);
        while (!over[0]) {
            time.runNext();
        }
    }

    /** Draws the rates at which single messages are lost and repeated. */
    public void startFaults() {
        lossRate = random.pick(FAULT_RATES);
        repetitionRate = random.pick(FAULT_RATES);
    }

    /** Ends the faults of single messages. The faults of a link remain until {@link #heal}. */
    public void endFaults() {
        lossRate = 0;
        repetitionRate = 0;
        dropped = message -> false;
    }

    /** Returns the number of single messages that were lost, without those on failed links. */
    public long lost() {
        return lost;
    }

    public long repeated() {
        return repeated;
    }

    /** Drops all messages from and to an id. */
    public void isolate(NodeId id) {
        isolated.add(id);
    }

    public boolean isIsolated(NodeId id) {
        return isolated.contains(id);
    }

    /** Drops all messages from an id. */
    public void mute(NodeId id) {
        muted.add(id);
    }

    /** Drops the messages that a filter selects, until {@link #endFaults}. */
    public void drop(Predicate<Message> filter) {
        dropped = filter;
    }

    /** Adds a delay to all messages to an id. */
    public void delay(NodeId id, long nanos) {
        extraDelayNanos.put(id, nanos);
    }

    /** Ends the faults of the links of an id. As with TCP, its connections have survived only sometimes. */
    public void heal(NodeId id) {
        boolean wasCutOff = isolated.contains(id) || muted.contains(id);
        isolated.remove(id);
        muted.remove(id);
        extraDelayNanos.remove(id);
        Endpoint endpoint = endpoints.get(id);
        if (wasCutOff && endpoint != null && random.chance(0.5)) {
            endpoint.receivers.forEach(endpoint::connect);
        }
    }

    /** Sets the observer of all messages that running nodes send, including those that never arrive. */
    public void observe(Consumer<Message> sent) {
        observer = sent;
    }

    /** Runs a task in another process after the delay of a message. It can be lost, but never runs twice. */
    public void send(NodeId from, NodeId to, VirtualProcess receiver, Runnable task) {
        if (!isOpen(from, to)) {
            return;
        }
        if (random.chance(lossRate)) {
            lost++;
        } else {
            deliver(to, receiver, lossRate > 0 && random.chance(0.02), task);
        }
    }

    private boolean isOpen(NodeId from, NodeId to) {
        return !isolated.contains(from) && !isolated.contains(to) && !muted.contains(from);
    }

    private void deliver(NodeId to, VirtualProcess receiver, boolean late, Runnable task) {
        long nanos = extraDelayNanos.getOrDefault(to, 1L) + random.exponential(late ? LATE_MEAN_NANOS : meanDelayNanos);
        time.after(nanos, () -> receiver.run(task));
    }

    /** Returns the transport of a process. It replaces the previous one with this id. */
    public Transport attach(NodeId id, long incarnation, VirtualProcess process) {
        Endpoint endpoint = new Endpoint(id, incarnation, process);
        endpoints.put(id, endpoint);
        return endpoint;
    }

    private final class Endpoint implements Transport {
        private final NodeId id;
        private final long incarnation;
        private final VirtualProcess process;
        private final Map<GroupId, MessageReceiver> receivers = new LinkedHashMap<>();

        Endpoint(NodeId id, long incarnation, VirtualProcess process) {
            this.id = id;
            this.incarnation = incarnation;
            this.process = process;
        }

        @Override
        public void register(GroupId group, MessageReceiver receiver) {
            receivers.put(group, receiver);
            connect(group, receiver);
        }

        private void connect(GroupId group, MessageReceiver own) {
            for (Endpoint peer : endpoints.values()) {
                MessageReceiver other = peer.receivers.get(group);
                if (other != null && !peer.id.equals(id) && peer.process.isAlive() && process.isAlive()) {
                    own.peerConnected(peer.id, peer.incarnation);
                    other.peerConnected(id, incarnation);
                }
            }
        }

        @Override
        public void unregister(GroupId group) {
            receivers.remove(group);
        }

        @Override
        public void send(GroupId group, Message message) {
            if (!process.isAlive()) {
                return;
            }
            observer.accept(message);
            Endpoint peer = endpoints.get(message.to());
            if (peer != null && peer.process.isAlive() && isOpen(id, peer.id) && !dropped.test(message)) {
                Runnable arrival = () -> peer.receive(group, message);
                VirtualNetwork.this.send(id, peer.id, peer.process, arrival);
                if (random.chance(repetitionRate)) {
                    repeated++;
                    deliver(peer.id, peer.process, random.chance(0.5), arrival);
                }
            }
        }

        private void receive(GroupId group, Message message) {
            MessageReceiver receiver = receivers.get(group);
            if (receiver != null) {
                receiver.receive(message);
            }
        }

        @Override
        public void members(GroupId group, Membership membership) {}

        @Override
        public void close() {}
    }
}
