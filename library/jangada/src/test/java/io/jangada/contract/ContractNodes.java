package io.jangada.contract;

import static io.jangada.rig.Outcomes.MINUTE;
import static io.jangada.rig.StableLeader.PATIENT;
import static io.jangada.rig.StableLeader.QUICK;
import static java.util.Objects.requireNonNull;

import io.jangada.Jangada;
import io.jangada.LocalNetwork;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.rig.RealRig;
import io.jangada.rig.StableLeader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Starts the nodes of a test in memory and without ports. Once a group has a leader, its election timeouts are so long
 * that a busy machine causes no election.
 */
final class ContractNodes extends RealRig {
    private final IdentityHashMap<RaftNode<?>, WordList> states = new IdentityHashMap<>();
    private @Nullable CuttableNetwork cuttable;
    private @Nullable Path folder;

    /** The members of a group, with the roles that they had after its first election. */
    record Trio<R>(RaftNode<R> leader, RaftNode<R> follower, RaftNode<R> third) {
        List<RaftNode<R>> all() {
            return List.of(leader, follower, third);
        }
    }

    ContractNodes() {
        super(new LocalNetwork());
    }

    @Override
    public String address(long id) {
        return "127.0.0.1:" + (10_000 + id);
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
        Jangada<R> builder = Jangada.builder(state).self(id, address(id)).timing(PATIENT);
        builder = folder == null ? builder.inMemory() : builder.directory(folder.resolve(Long.toString(id)));
        return cuttable == null ? connect(builder) : builder.transport(cuttable).requestTimeout(MINUTE);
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
    <R> RaftNode<R> startMember(long id, StateMachine<R> state, UnaryOperator<Jangada<R>> settings) throws IOException {
        return start(id, state, builder -> settings.apply(withPeers(builder, id, 3)));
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
            nodes.add(startMember(id, machines.apply(id), builder -> settings.apply(builder.timing(QUICK))));
        }
        RaftNode<R> leader = StableLeader.await(nodes);
        nodes.remove(leader);
        return new Trio<>(leader, nodes.get(0), nodes.get(1));
    }

    WordList state(RaftNode<?> node) {
        return requireNonNull(states.get(node));
    }

    /** Returns the words of a node by a linearizable read. */
    String read(RaftNode<?> node) throws Exception {
        return node.read(state(node)::text).get();
    }
}
