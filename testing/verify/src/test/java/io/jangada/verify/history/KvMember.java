package io.jangada.verify.history;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.jangada.api.ClusterId;
import io.jangada.api.RaftNode;
import io.jangada.api.internal.MemberReports;
import io.jangada.api.internal.ReleaseGate;
import io.jangada.api.spi.Clock;
import io.jangada.core.RaftStatus;
import io.jangada.core.config.Timing;
import io.jangada.core.model.NodeId;
import io.jangada.etcd.rpc.WatchResponse;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.engine.Engine;
import io.jangada.kv.engine.MemoryEngine;
import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.mvcc.IndexMemory;
import io.jangada.server.ServerJobs;
import io.jangada.server.api.ApiServices;
import io.jangada.server.api.KeyUsage;
import io.jangada.server.api.call.Backend;
import io.jangada.server.api.call.OpenStreams;
import io.jangada.server.auth.AccessControl;
import io.jangada.server.auth.Tokens;
import io.jangada.server.cluster.ClusterRequests;
import io.jangada.server.cluster.ClusterView;
import io.jangada.server.cluster.DamageWatch;
import io.jangada.server.cluster.LeaderWatch;
import io.jangada.server.cluster.MembershipRequests;
import io.jangada.server.cluster.Rebuild;
import io.jangada.server.cluster.Writes;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.net.Account;
import io.jangada.server.net.Charge;
import io.jangada.server.net.ClientBudget;
import io.jangada.server.rpc.CallRules;
import io.jangada.testkit.sim.LocalNodeProcess;
import io.jangada.testkit.sim.Machine;
import io.jangada.testkit.sim.SimProcess;
import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** A process of a simulated server: the production node, store, services and jobs, without ports and threads. */
final class KvMember implements SimProcess {
    private final KvCluster cluster;
    private final NodeId id;
    private final SimThreads threads;
    private final KeyValueStore store;
    private final LocalNodeProcess process;
    private final ServerConfig config;
    private final ApiServices services;
    private final CallRules rules;
    private final Account account;
    private final Channel channel = new EmbeddedChannel();
    private final long startNanos;
    private final long firstCommitIndex;
    private final long firstLastIndex;
    private long replayedNanos = Long.MAX_VALUE;
    private long leaderlessNanos = Long.MAX_VALUE;

    /** The type of the node that the services use. */
    private interface StoreNode extends RaftNode<KvResponse>, MemberReports, ReleaseGate {}

    /** The limits of one process. The store is in memory, but reports the free space of its disk. */
    record Resources(ServerConfig config, IndexMemory memory, LongSupplier usableDiskBytes) {}

    /** Starts a member on this machine. */
    KvMember(Machine machine, KvCluster cluster, Resources resources) {
        this.config = resources.config();
        this.cluster = cluster;
        id = machine.config().self();
        threads = new SimThreads(machine.clock().nanoTime());
        int speed = bug() == PlantedBug.FAST_LEASES ? 2 : 1;
        store = KeyValueStore.open(
                withDisk(new MemoryEngine(), resources.usableDiskBytes()),
                () -> speed * threads.ticker().nanoTime(),
                resources.memory());
        store.responses().enable();
        KvStateMachine stateMachine = new KvStateMachine(
                machine.stateMachine(), store, () -> cluster.changes().record(store, cluster.now()));
        process = LocalNodeProcess.start(machine.withStateMachine(stateMachine));
        startNanos = cluster.now();
        firstCommitIndex = node().status().raft().commitIndex();
        firstLastIndex = node().status().raft().lastIndex();

        Backend backend = backend(storeNode(stateMachine), machine.config().timing());
        OpenStreams streams = new OpenStreams(backend.watch(), Duration.ofSeconds(1));
        KeyUsage usage = new KeyUsage(backend);
        services = new ApiServices(backend, streams, usage);
        rules = ApiServices.limits(backend);
        account = requireNonNull(backend.budget().open(InetAddress.getLoopbackAddress(), threads));
        ServerJobs jobs = new ServerJobs(backend, config, () -> threads, usage, null, state -> {}, streams::endCurrent);
        threads.execute(() -> jobs.begin(List.of(), () -> {}, () -> {}));
    }

    private static Engine withDisk(Engine engine, LongSupplier usableBytes) {
        return (Engine) Proxy.newProxyInstance(
                Engine.class.getClassLoader(), new Class<?>[] {Engine.class}, (proxy, method, arguments) -> {
                    try {
                        Object result = method.getName().equals("usableBytes")
                                ? usableBytes.getAsLong()
                                : method.invoke(engine, arguments);
                        return result instanceof Engine replacement ? withDisk(replacement, usableBytes) : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    /** Returns the node with the commands and results of the store in place of those of the simulator. */
    private StoreNode storeNode(KvStateMachine stateMachine) {
        return (StoreNode) Proxy.newProxyInstance(
                StoreNode.class.getClassLoader(),
                new Class<?>[] {StoreNode.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "propose" ->
                        node().propose(KvStateMachine.mark(withSeededKey((byte[]) arguments[0])))
                                .thenApply(stateMachine::response);
                    case "status" -> bug().change(node().status());
                    case "allMembersUpgraded" -> process.allMembersUpgraded();
                    case "collectReports" -> process.collectReports((Duration) arguments[0]);
                    case "reportWith" -> {
                        process.reportWith(() -> (byte[]) ((Supplier<?>) arguments[0]).get());
                        yield null;
                    }
                    default -> method.invoke(node(), arguments);
                });
    }

    /** Replaces the random key for tokens, which is the last field of its command. */
    private byte[] withSeededKey(byte[] command) {
        if (KvCommands.decode(command).content() instanceof AuthRequest.Enable enable) {
            Arrays.fill(command, command.length - enable.tokenKey().length(), command.length, (byte) 0);
            ByteBuffer.wrap(command)
                    .putLong(command.length - Long.BYTES, cluster.chance().next());
        }
        return command;
    }

    private Backend backend(StoreNode node, Timing timing) {
        Clock clock = threads.ticker()::nanoTime;
        ClientBudget budget = new ClientBudget(1 << 30);
        LeaderWatch watch = new LeaderWatch(node);
        ClusterRequests<KvResponse> requests = new ClusterRequests<>(node, watch, 1_000, clock);
        ClusterView view = new ClusterView(
                new ClusterId(1),
                id,
                () -> cluster.described(node.status().raft().membership()));
        return new Backend(
                node,
                store,
                view,
                new Rebuild(
                        node,
                        requests,
                        timing,
                        cluster.neededIndexes().getOrDefault(id, Rebuild.FROM_LEADER),
                        index -> cluster.neededIndexes().put(id, index)),
                DamageWatch.begin(node, store),
                new Writes(node, store, view, requests, config.limits().maxRequestBytes()),
                new MembershipRequests(node, watch, clock),
                threads.readPool(),
                new AccessControl(
                        store,
                        Tokens.simple(
                                config.security().tokens().ttl(),
                                InstantSource.fixed(Instant.EPOCH),
                                new Random(cluster.chance().next()),
                                budget),
                        true),
                config.limits(),
                budget,
                timing,
                1,
                null,
                Map.of(),
                true);
    }

    NodeId id() {
        return id;
    }

    String name() {
        return "n" + id;
    }

    PlantedBug bug() {
        return cluster.bug();
    }

    CallRules rules() {
        return rules;
    }

    KeyValueStore store() {
        return store;
    }

    SimThreads threads() {
        return threads;
    }

    Channel channel() {
        return channel;
    }

    Charge newCharge() {
        return account.charge(limit -> {});
    }

    ServerMethodDefinition<?, ?> find(MethodDescriptor<?, ?> method) {
        return requireNonNull(requireNonNull(services.find(requireNonNull(method.getServiceName())))
                .getMethod(method.getFullMethodName()));
    }

    /** Returns the commit index that this process found on its disk. */
    long firstCommitIndex() {
        return firstCommitIndex;
    }

    /**
     * Returns the time from which the state of a serializable read must be. That is the start of this process if it has
     * had a leader during the whole call or has applied entries of one, and otherwise the member's first contact with a
     * leader.
     */
    long oldestStateNanos(long sentNanos) {
        return Math.min(
                sentNanos,
                Math.max(
                        cluster.joinedNanos(id),
                        hadLeaderSince(sentNanos) || replayedNanos < sentNanos ? startNanos : 0));
    }

    /** Checks a response when it leaves. Its client cannot know how far the member had replayed by then. */
    void sends(MessageLite response) {
        if (response instanceof WatchResponse watch && watch.getEventsCount() > 0 && replayedNanos < cluster.now()) {
            cluster.require(
                    store.revision() >= cluster.changes().revisionBefore(startNanos),
                    "WholeState",
                    () -> name() + " sends events before it has caught up");
        }
    }

    boolean hadLeaderSince(long nanos) {
        return leaderlessNanos < nanos;
    }

    @Override
    public long run(Part part, long nowNanos) {
        threads.advanceTo(nowNanos);
        observe();
        long next = process.run(part, nowNanos);
        observe();
        return part == Part.BACKGROUND ? Math.min(next, threads.turn()) : next;
    }

    private void observe() {
        RaftStatus raft = node().status().raft();
        if (raft.leader().isNone() && leaderlessNanos != Long.MAX_VALUE) {
            cluster.lostLeader(this);
        }
        leaderlessNanos = raft.leader().isNone() ? Long.MAX_VALUE : Math.min(leaderlessNanos, cluster.now());
        if (store.lastApplied() > firstLastIndex) {
            replayedNanos = Math.min(replayedNanos, cluster.now());
        }
        cluster.observe(raft);
    }

    @Override
    public void onWork(Part part, Runnable signal) {
        process.onWork(part, signal);
        if (part == Part.BACKGROUND) {
            threads.onWork(signal);
        }
    }

    @Override
    public RaftNode<Long> node() {
        return process.node();
    }
}
