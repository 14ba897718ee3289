package io.jangada.contract;

import static io.jangada.contract.Outcomes.MINUTE;
import static java.util.Objects.requireNonNull;

import io.jangada.Jangada;
import io.jangada.LocalNetwork;
import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.core.config.Timing;
import io.jangada.core.model.MemberInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Starts the nodes of a test in memory and without ports, and closes them after it. Once a group has a leader, its
 * election timeouts are so long that a busy machine causes no election.
 */
final class ContractNodes implements AfterEachCallback {
    static final Timing QUICK = Timing.ofMillis(50, 200, 400);
    static final Timing PATIENT = Timing.ofMillis(50, 30_000, 45_000);
    private static final Timing SHORTEST = Timing.ofMillis(50, 100, 150);

    private final LocalNetwork network = new LocalNetwork();
    private final List<RaftNode<?>> started = new ArrayList<>();
    private final IdentityHashMap<RaftNode<?>, WordList> states = new IdentityHashMap<>();
    private @Nullable CuttableNetwork cuttable;
    private @Nullable Path folder;

    /** The members of a group, with the roles that they had after its first election. */
    record Trio<R>(RaftNode<R> leader, RaftNode<R> follower, RaftNode<R> third) {
        List<RaftNode<R>> all() {
            return List.of(leader, follower, third);
        }
    }

    static String address(long id) {
        return "127.0.0.1:" + (10_000 + id);
    }

    static MemberInfo info(long id) {
        return MemberInfo.at(address(id));
    }

    /** Connects the nodes that start later by this network. */
    CuttableNetwork use(CuttableNetwork custom) {
        cuttable = custom;
        return custom;
    }

    /** Gives each node that starts later a data folder in this one, with its id as the name. */
    void storeIn(Path parent) {
        folder = parent;
    }

    /** Returns a builder without peers. */
    <R> Jangada<R> builder(long id, StateMachine<R> state) {
        Jangada<R> builder =
                Jangada.builder(state).self(id, address(id)).timing(PATIENT).requestTimeout(MINUTE);
        builder = folder == null ? builder.inMemory() : builder.directory(folder.resolve(Long.toString(id)));
        return cuttable == null ? builder.network(network) : builder.transport(cuttable);
    }

    <R> RaftNode<R> start(Jangada<R> builder) throws IOException {
        RaftNode<R> node = builder.start();
        started.add(node);
        return node;
    }

    <R> RaftNode<R> start(long id, StateMachine<R> state, UnaryOperator<Jangada<R>> settings) throws IOException {
        RaftNode<R> node = start(settings.apply(builder(id, state)));
        if (state instanceof WordList words) {
            states.put(node, words);
        }
        return node;
    }

    /** Starts or restarts a group of one, and waits until it has applied its log. */
    <R> RaftNode<R> single(StateMachine<R> state) throws Exception {
        return single(state, builder -> builder);
    }

    <R> RaftNode<R> single(StateMachine<R> state, UnaryOperator<Jangada<R>> settings) throws Exception {
        RaftNode<R> node = start(1, state, settings);
        node.readBarrier().get();
        return node;
    }

    /** Starts a node that waits to be added. */
    <R> RaftNode<R> joining(long id, StateMachine<R> state) throws IOException {
        return start(id, state, Jangada::join);
    }

    /** Starts or restarts one of the first members 1, 2 and 3. */
    <R> RaftNode<R> member(long id, StateMachine<R> state, UnaryOperator<Jangada<R>> settings) throws IOException {
        return start(id, state, builder -> {
            LongStream.of(1, 2, 3).filter(peer -> peer != id).forEach(peer -> builder.peer(peer, address(peer)));
            return settings.apply(builder);
        });
    }

    Trio<String> trio() throws Exception {
        return trio(id -> new WordList(), builder -> builder);
    }

    <R> Trio<R> trio(IntFunction<StateMachine<R>> machines) throws Exception {
        return trio(machines, builder -> builder);
    }

    <R> Trio<R> trio(IntFunction<StateMachine<R>> machines, UnaryOperator<Jangada<R>> settings) throws Exception {
        List<RaftNode<R>> nodes = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            nodes.add(member(id, machines.apply(id), builder -> settings.apply(builder.timing(QUICK))));
        }
        RaftNode<R> leader = stableLeader(nodes);
        nodes.remove(leader);
        return new Trio<>(leader, nodes.get(0), nodes.get(1));
    }

    /** Lets these nodes elect a leader among them, which then stays. */
    static <R> RaftNode<R> elect(List<RaftNode<R>> nodes) throws Exception {
        nodes.forEach(node -> node.reconfigure(settings -> settings.withTiming(QUICK)));
        return stableLeader(nodes);
    }

    /** Raises the timeouts. If an election has ended the term meanwhile, lowers them again for the next one. */
    private static <R> RaftNode<R> stableLeader(List<RaftNode<R>> nodes) throws Exception {
        for (RaftNode<R> node : nodes) {
            node.readBarrier().get();
        }
        nodes.forEach(node -> node.reconfigure(settings -> settings.withTiming(PATIENT)));
        try {
            for (RaftNode<R> node : nodes) {
                node.readBarrier().get(5, TimeUnit.SECONDS);
            }
        } catch (TimeoutException noLeader) {
            return elect(nodes);
        }
        Optional<RaftNode<R>> leader =
                nodes.stream().filter(node -> node.status().raft().leads()).findAny();
        return leader.isPresent() ? leader.get() : elect(nodes);
    }

    WordList state(RaftNode<?> node) {
        return requireNonNull(states.get(node));
    }

    /** Returns the words of a node by a linearizable read. */
    String read(RaftNode<?> node) throws Exception {
        return node.read(state(node)::text).get();
    }

    /** A closing leader can wait one election timeout for a successor, so it gets a short one and closes last. */
    @Override
    public void afterEach(ExtensionContext context) {
        started.stream().filter(node -> !node.status().raft().leads()).forEach(RaftNode::close);
        for (RaftNode<?> node : started) {
            if (node.status().health() == NodeStatus.Health.RUNNING
                    && node.settings().timing().equals(PATIENT)) {
                node.reconfigure(settings -> settings.withTiming(SHORTEST));
            }
            node.close();
        }
    }
}
