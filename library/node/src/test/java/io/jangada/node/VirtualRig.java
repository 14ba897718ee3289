package io.jangada.node;

import io.jangada.api.GroupId;
import io.jangada.api.StateMachine;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.message.Message;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The clock, the workers and the network of nodes that a test steps in virtual time. {@link Group} is its form for the
 * single nodes of one group, and {@code VirtualHosts} that for hosts.
 */
public abstract class VirtualRig {
    public static final long MILLISECOND = 1_000_000;

    /** A group on a host or on a single node. The workers of a host have the group 0. */
    public record Place(long host, long group) {}

    private record Packet(GroupId group, Message message, long atNanos) {}

    private static final class Task {
        final Place place;
        final Worker worker;
        long deadlineNanos;
        /** True during a step. A test can let time pass in it, as if it blocked. */
        boolean running;

        Task(Place place, Worker worker) {
            this.place = place;
            this.worker = worker;
            worker.onWork(() -> deadlineNanos = 0);
        }
    }

    public long nowNanos;

    protected final Map<Place, MessageReceiver> receivers = new LinkedHashMap<>();
    private final List<Task> tasks = new ArrayList<>();
    private final List<Packet> network = new ArrayList<>();

    /** Returns whether a worker must not run now. */
    protected abstract boolean isBlocked(Place place, Worker worker);

    /** Runs a worker once, and returns its next deadline. */
    protected abstract long step(Place place, Worker worker, long atNanos);

    /** Starts a node, which replaces the previous one of its id and group. */
    protected final LocalNode<String> start(
            NodeConfig config, LocalNode.Ports ports, StateMachine<String> machine, long seed) {
        LocalNode<String> node = LocalNode.assemble(config, ports, machine, seed);
        drive(new Place(config.raft().self().value(), config.group().value()), node.workers());
        return node;
    }

    protected final void drive(Place place, List<Worker> workers) {
        stopWorkers(place::equals);
        workers.forEach(worker -> tasks.add(new Task(place, worker)));
    }

    protected final void stopWorkers(Predicate<Place> places) {
        tasks.removeIf(task -> places.test(task.place));
    }

    protected final void wakeWorkers() {
        tasks.forEach(task -> task.deadlineNanos = 0);
    }

    /** Reports a new connection to a peer. */
    protected static void connect(MessageReceiver receiver, NodeId peer, long incarnation) {
        receiver.peerConnected(peer, incarnation);
    }

    /** Reports to all nodes that the process of a peer has ended. */
    public final void reportUnreachable(long peer) {
        receivers.values().forEach(receiver -> receiver.peerUnreachable(NodeId.of(peer)));
    }

    protected final void deliverAt(long atNanos, GroupId group, Message message) {
        network.add(new Packet(group, message, atNanos));
    }

    /** Lets time pass in steps of 10 ms, and settles after each. */
    public void pass(long millis) {
        for (long passed = 0; passed < millis; passed += 10) {
            nowNanos += 10 * MILLISECOND;
            tick();
        }
    }

    /** Runs after each step of the clock. */
    protected void tick() {
        settle();
    }

    /** Delivers messages, and runs the workers that have a signal or are due, until nothing more happens. */
    public void settle() {
        for (int round = 0; runRound(); round++) {
            if (round == 1_000) {
                throw new AssertionError("A worker never waits, or the nodes send messages without end");
            }
        }
    }

    private boolean runRound() {
        List<Packet> due = new ArrayList<>();
        network.removeIf(packet -> packet.atNanos() <= nowNanos && due.add(packet));
        for (Packet packet : due) {
            MessageReceiver receiver = receivers.get(
                    new Place(packet.message().to().value(), packet.group().value()));
            if (receiver != null) {
                receiver.receive(packet.message());
            }
        }
        boolean worked = false;
        for (Task task : List.copyOf(tasks)) {
            if (task.deadlineNanos <= nowNanos && !task.running && !isBlocked(task.place, task.worker)) {
                worked = true;
                task.deadlineNanos = Long.MAX_VALUE;
                task.running = true;
                long next = step(task.place, task.worker, nowNanos);
                task.running = false;
                task.deadlineNanos = Math.min(task.deadlineNanos, next);
            }
        }
        return worked;
    }

    /** The transport of a host or of a single node. */
    protected abstract class Wire implements Transport {
        protected final long host;

        protected Wire(long host) {
            this.host = host;
        }

        @Override
        public void register(GroupId group, MessageReceiver receiver) {
            receivers.put(new Place(host, group.value()), receiver);
        }

        @Override
        public void unregister(GroupId group) {
            receivers.remove(new Place(host, group.value()));
        }

        @Override
        public void members(GroupId group, Membership current) {}

        @Override
        public void close() {}
    }
}
