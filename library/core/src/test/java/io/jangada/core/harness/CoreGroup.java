package io.jangada.core.harness;

import io.jangada.core.config.Limits;
import io.jangada.core.config.Options;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import io.jangada.core.event.Event;
import io.jangada.core.event.Proposal;
import io.jangada.core.message.Message;
import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Several cores in virtual time, over a network that the test controls. Checks the properties of Figure 3 after each
 * step.
 */
public final class CoreGroup {
    public static final long MILLISECOND = 1_000_000;
    public static final Timing TIMING = Timing.ofMillis(50, 500, 1_000);
    /** The step in which {@link #pass} moves the clock. */
    public static final long STEP_NANOS = 10 * MILLISECOND;

    /** The clocks of an explored group move in steps of this length. */
    public static final long EXPLORED_STEP_NANOS = 1_000 * MILLISECOND;
    /** The first time of an explored group. No other number in the state of a node is nearly as large. */
    public static final long EXPLORED_START_NANOS = 1_000_000 * EXPLORED_STEP_NANOS;
    /** Each random timeout of this timing ends in the same step of the clock, whatever the seed is. */
    public static final Timing EXPLORED_TIMING = Timing.ofMillis(1_000, 2_000, 3_000);

    private static final int MAX_ROUNDS = 100_000;

    private final GroupListener listener;
    private final Supplier<TestStateMachine> machines;
    private final int keptSnapshots;
    private final SafetyProperties safety;
    private final Map<Long, CoreNode> nodes = new TreeMap<>();
    private final List<Message> network = new ArrayList<>();
    private final List<Message> delivered = new ArrayList<>();
    private Predicate<Message> lost = message -> false;
    private UnaryOperator<Message> changed = message -> message;
    private long nowNanos = 1_000 * MILLISECOND;
    private long lastRequest;
    private boolean explored;
    private boolean checked = true;

    /** Creates a group without nodes, each of which will keep this many snapshots. */
    public CoreGroup(GroupListener listener, Supplier<TestStateMachine> machines, int keptSnapshots) {
        this.listener = listener;
        this.machines = machines;
        this.keptSnapshots = keptSnapshots;
        this.safety = new SafetyProperties(machines.get());
    }

    public CoreGroup(int size, Limits limits) {
        this(size, limits, Map.of(), 0);
    }

    public CoreGroup(int size, Limits limits, SnapshotLimits snapshots) {
        this(size, limits, snapshots, Map.of(), 0);
    }

    /** Starts nodes in {@code term}, whose logs have entries of these terms. */
    public CoreGroup(int size, Limits limits, Map<Long, List<Long>> logs, long term) {
        this(size, limits, SnapshotLimits.DEFAULT, logs, term);
    }

    private CoreGroup(int size, Limits limits, SnapshotLimits snapshots, Map<Long, List<Long>> logs, long term) {
        this(GroupListener.NONE, EntryDigests::new, 1);
        List<NodeId> ids = new ArrayList<>();
        for (long i = 1; i <= size; i++) {
            ids.add(NodeId.of(i));
        }
        Membership membership = Membership.ofVoters(ids);
        for (NodeId id : ids) {
            RaftConfig config = new RaftConfig(id, membership, TIMING, limits, snapshots, Options.DEFAULT);
            List<Entry> entries = LogImage.entriesOf(logs.getOrDefault(id.value(), List.of()));
            start(config, new LogImage(new HardState(term, NodeId.NONE), entries));
        }
    }

    /** Starts a node on this disk, in place of an earlier one with the same ID. */
    public CoreNode start(RaftConfig config, LogImage disk) {
        CoreNode node = new CoreNode(this, config, disk, new SnapshotFolder(keptSnapshots), machines.get());
        put(node);
        listener.started(node);
        return node;
    }

    /** Puts a copy of a node of this group in the place of that node. */
    public void put(CoreNode node) {
        nodes.put(node.id().value(), node);
    }

    /**
     * Makes each node depend only on its own inputs, as the explorer requires: it has its own clock, which moves in
     * whole steps, and numbers its own requests. Call this before the first node starts.
     */
    public void explore() {
        explored = true;
        nowNanos = EXPLORED_START_NANOS;
    }

    public boolean isExplored() {
        return explored;
    }

    /** Returns the first step of an explored clock that is not before this time. */
    public static long roundUp(long nanos) {
        return nanos + Math.floorMod(-nanos, EXPLORED_STEP_NANOS);
    }

    /** Turns off the checks of Figure 3, for a listener with its own checks. */
    public void omitChecks() {
        checked = false;
    }

    private void check(CoreNode node) {
        if (checked) {
            safety.check(node);
        }
    }

    /** Starts an empty node that waits until a leader adds it. */
    public CoreNode join(long id) {
        RaftConfig config = new RaftConfig(NodeId.of(id), Membership.NONE, TIMING, Limits.DEFAULT, Options.DEFAULT);
        return start(config, new LogImage(HardState.INITIAL, List.of()));
    }

    GroupListener listener() {
        return listener;
    }

    void send(Message message) {
        network.add(message);
        listener.sent(node(message.from().value()), message);
    }

    public long now() {
        return nowNanos;
    }

    public void moveClock(long nanos) {
        nowNanos += nanos;
    }

    /** Moves the clocks of all nodes. In an explored group, {@link #now} stays the same. */
    public void moveClocks(long nanos) {
        if (explored) {
            nodes().forEach(node -> node.moveClock(nanos));
        } else {
            moveClock(nanos);
        }
    }

    public CoreNode node(long id) {
        CoreNode node = nodes.get(id);
        if (node == null) {
            throw new IllegalArgumentException("there is no node " + id);
        }
        return node;
    }

    public Collection<CoreNode> nodes() {
        return nodes.values();
    }

    /** Returns the messages in transit. The test may change this list. */
    public List<Message> network() {
        return network;
    }

    public List<Message> delivered() {
        return delivered;
    }

    /** Returns every entry that any node has ever committed. */
    public List<Entry> committed() {
        return safety.committed();
    }

    /** Loses these messages, and no others, from now on. */
    public void lose(Predicate<Message> messages) {
        lost = messages;
    }

    /** Changes each message on its way. */
    public void change(UnaryOperator<Message> change) {
        changed = change;
    }

    /** Returns the number of a new request. */
    public long request() {
        return ++lastRequest;
    }

    public void step(CoreNode node, Event event) {
        if (node.isDown()) {
            throw new IllegalArgumentException("node " + node.id() + " is down");
        }
        node.step(event);
        check(node);
    }

    public void tick(CoreNode node) {
        step(node, new Event.Tick());
    }

    /** Proposes a command; returns the number of the request. */
    public long propose(CoreNode node) {
        long request = request();
        step(node, new Event.Propose(List.of(new Proposal(request, new byte[] {(byte) request}))));
        return request;
    }

    public long read(CoreNode node) {
        long request = request();
        step(node, new Event.Read(List.of(request)));
        return request;
    }

    public long change(CoreNode node, MembershipStep... steps) {
        long request = request();
        step(node, new Event.ChangeMembership(request, MembershipChange.of(steps)));
        return request;
    }

    /** Delivers the message at this position of {@link #network}. */
    public void deliver(int position) {
        deliver(network.remove(position));
    }

    /** Delivers the matching messages in the order in which they were sent, but not those that this causes. */
    public void deliver(Predicate<Message> matching) {
        List<Message> messages = network.stream().filter(matching).toList();
        network.removeIf(matching);
        messages.forEach(this::deliver);
    }

    /** Delivers this message, whether it is in transit or not. */
    public void deliver(Message message) {
        CoreNode node = nodes.get(message.to().value());
        boolean arrives = node != null && !node.isDown() && !lost.test(message);
        listener.arrived(message, !arrives);
        if (node != null && arrives) {
            delivered.add(message);
            node.receive(changed.apply(message));
            check(node);
        }
    }

    /** Makes the oldest batches of a node durable. */
    public void sync(CoreNode node, int batches) {
        node.sync(batches);
        check(node);
    }

    /** Reads entries for a follower from the disk of this leader. */
    public void load(CoreNode node) {
        node.load();
        check(node);
    }

    /** Reads or writes one piece of a snapshot or of a repair. */
    public void transfer(CoreNode node) {
        node.transfer();
        check(node);
    }

    /** Does all the work that the disk of this node may do now. */
    public void work(CoreNode node) {
        node.work();
        check(node);
    }

    /** Takes a snapshot if the node has applied entries since its newest one. */
    public void takeSnapshot(CoreNode node) {
        if (node.needsSnapshot()) {
            step(node, new Event.SnapshotTaken(node.writeSnapshot()));
        }
    }

    public void restart(CoreNode node, long seed) {
        node.restart(seed);
        if (node.newestSnapshot() != null || node.disk().isDamaged()) {
            // The first step writes the new base of the log to the disk.
            tick(node);
        }
    }

    /** Delivers messages and lets disks work until nothing is left to do. */
    public void settle() {
        for (int round = 0; round < MAX_ROUNDS; round++) {
            deliver(message -> true);
            boolean busy = false;
            for (CoreNode node : nodes()) {
                if (node.isBusy()) {
                    work(node);
                    busy = true;
                }
            }
            if (!busy && network.isEmpty()) {
                if (round > 0) {
                    checkLogs();
                }
                return;
            }
        }
        throw new AssertionError("the group is still busy after " + MAX_ROUNDS + " rounds");
    }

    /** Moves the clock by {@link #STEP_NANOS}, runs the timers that are due, and settles. */
    public void passStep() {
        nowNanos += STEP_NANOS;
        for (CoreNode node : nodes()) {
            if (!node.isDown() && node.raft().nextDeadline() - node.now() <= 0) {
                tick(node);
            }
        }
        settle();
    }

    public void pass(long milliseconds) {
        for (long passed = 0; passed < milliseconds; passed += STEP_NANOS / MILLISECOND) {
            passStep();
        }
    }

    /** Moves the clock to the next deadline of this node and runs only its timer. */
    public void timeOut(CoreNode node) {
        long waitNanos = Math.max(0, node.raft().nextDeadline() - node.now());
        if (explored) {
            node.moveClock(roundUp(waitNanos));
        } else {
            moveClock(waitNanos);
        }
        tick(node);
    }

    /** Lets this node, and no other, stand for election and win. */
    public CoreNode elect(long id) {
        CoreNode node = node(id);
        timeOut(node);
        settle();
        if (!node.status().leads()) {
            throw new AssertionError("node " + id + " was not elected: " + node.status());
        }
        return node;
    }

    /** Checks all logs and state machines against each other. */
    public void checkLogs() {
        if (checked) {
            safety.checkAll(nodes());
        }
    }
}
