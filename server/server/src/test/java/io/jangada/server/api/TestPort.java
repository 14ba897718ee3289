package io.jangada.server.api;

import com.google.common.util.concurrent.Uninterruptibles;
import com.linecorp.armeria.client.grpc.GrpcClientBuilder;
import com.linecorp.armeria.client.grpc.GrpcClients;
import io.jangada.api.ClusterId;
import io.jangada.api.spi.Clock;
import io.jangada.core.config.Timing;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.model.KvResponse;
import io.jangada.server.ClientPort;
import io.jangada.server.api.call.Backend;
import io.jangada.server.api.call.ReadPool;
import io.jangada.server.auth.AccessControl;
import io.jangada.server.auth.Tokens;
import io.jangada.server.cluster.ClusterRequests;
import io.jangada.server.cluster.ClusterView;
import io.jangada.server.cluster.DamageWatch;
import io.jangada.server.cluster.FakeNode;
import io.jangada.server.cluster.LeaderWatch;
import io.jangada.server.cluster.MembershipRequests;
import io.jangada.server.cluster.Rebuild;
import io.jangada.server.cluster.Writes;
import io.jangada.server.config.ApiVersion;
import io.jangada.server.config.BackupSettings;
import io.jangada.server.config.ClientListeners;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.ServerLimits;
import io.jangada.server.config.TlsSettings;
import io.jangada.server.config.TokenSettings;
import io.jangada.server.config.WebOrigins;
import io.jangada.server.net.ClientBudget;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** A client port on a free port of this machine, with a store in memory and a {@link FakeNode}. */
public final class TestPort implements AutoCloseable {
    static final NodeId SELF = NodeId.of(0x11);
    static final NodeId OTHER = NodeId.of(0x22);

    private static final Duration PATIENT = Duration.ofMinutes(1);

    private final KeyValueStore store;
    private final FakeNode<KvResponse> node;
    private final ReadPool readPool = newReadPool();
    private final ClientBudget memory;
    private final AccessControl access;
    private final Backend backend;
    private final ClientPort port;

    /** Runs first on each thread for a backup or for password hashes. */
    volatile Runnable beforeDedicatedTask = () -> {};

    public TestPort() {
        this(ClientBudget.ofThisMachine(), WebOrigins.NONE, BackupSettings.DEFAULT);
    }

    /** Creates a port that accepts requests of these web pages. */
    public TestPort(WebOrigins webOrigins) {
        this(ClientBudget.ofThisMachine(), webOrigins, BackupSettings.DEFAULT);
    }

    /** Creates a port with this budget. */
    TestPort(ClientBudget memory) {
        this(memory, WebOrigins.NONE, BackupSettings.DEFAULT);
    }

    /** Creates a port for the tests of this time limit. Other ports give a request a minute. */
    public TestPort(Duration requestTimeout) {
        this(
                ClientBudget.ofThisMachine(),
                WebOrigins.NONE,
                BackupSettings.DEFAULT,
                KeyValueStore.inMemory(),
                requestTimeout);
    }

    TestPort(BackupSettings backups) {
        this(ClientBudget.ofThisMachine(), WebOrigins.NONE, backups);
    }

    /** Creates a port that uses and closes this store. */
    TestPort(KeyValueStore store) {
        this(ClientBudget.ofThisMachine(), WebOrigins.NONE, BackupSettings.DEFAULT, store, PATIENT);
    }

    private TestPort(ClientBudget memory, WebOrigins webOrigins, BackupSettings backups) {
        this(memory, webOrigins, backups, KeyValueStore.inMemory(), PATIENT);
    }

    private TestPort(
            ClientBudget memory,
            WebOrigins webOrigins,
            BackupSettings backups,
            KeyValueStore store,
            Duration requestTimeout) {
        this.store = store;
        this.node = new FakeNode<>(SELF, store);
        this.memory = memory;
        this.access = new AccessControl(store, Tokens.of(TokenSettings.simple(Duration.ofMinutes(5)), memory), false);
        store.responses().enable();
        node.become(members(0x9));
        ClusterView clusterView = new ClusterView(
                new ClusterId(0xcafe), SELF, () -> node.status().raft().membership());
        ServerLimits limits = new ServerLimits(
                requestTimeout,
                Duration.ofSeconds(1),
                1_572_864,
                100,
                Duration.ofMillis(200),
                webOrigins,
                0,
                128,
                backups,
                ApiVersion.DEFAULT);
        LeaderWatch watch = new LeaderWatch(node);
        ClusterRequests<KvResponse> requests =
                new ClusterRequests<>(node, watch, limits.maxPendingRequests(), Clock.SYSTEM);
        backend = new Backend(
                node,
                store,
                clusterView,
                new Rebuild(node, requests, Timing.DEFAULT, 0, index -> {}),
                new DamageWatch(),
                new Writes(node, store, clusterView, requests, limits.maxRequestBytes()),
                new MembershipRequests(node, watch, Clock.SYSTEM),
                readPool,
                access,
                limits,
                memory,
                Timing.DEFAULT,
                2,
                null,
                Map.of(),
                true);
        backend.rebuild().caughtUp(0);
        port = ClientPort.open(
                backend,
                new ClientListeners(
                        List.of(new HttpUrl("127.0.0.1", 0)), List.of(), List.of(), ClientListeners.MAX_STREAMS, true),
                TlsSettings.NONE,
                null,
                activity -> null);
    }

    private ReadPool newReadPool() {
        ReadPool pool = new ReadPool(2, 100);
        Executor dedicated = task -> pool.dedicated().execute(() -> {
            beforeDedicatedTask.run();
            task.run();
        });
        return new ReadPool(pool.small(), pool.large(), pool.parts(), pool.wholeStore(), dedicated);
    }

    /** Occupies all threads of a pool until the latch opens. Returns when the queue of the pool is empty. */
    static void block(ThreadPoolExecutor pool, CountDownLatch released) {
        CountDownLatch started = new CountDownLatch(pool.getMaximumPoolSize());
        for (int i = 0; i < pool.getMaximumPoolSize(); i++) {
            pool.execute(() -> {
                started.countDown();
                Uninterruptibles.awaitUninterruptibly(released);
            });
        }
        Uninterruptibles.awaitUninterruptibly(started);
    }

    /** Makes the time of the budget pass 20 times slower. A busy machine can pause a client for over a second. */
    void tolerateSlowClients() {
        memory.tickWith(CompletableFuture.delayedExecutor(20 * ClientBudget.TICK_MILLIS, TimeUnit.MILLISECONDS));
    }

    /** Returns two members in a group with this identity. */
    static Membership members(long identity) {
        Map<NodeId, MemberInfo> info = Map.of(
                SELF,
                MemberInfo.at("name=n1 peers=http://10.0.0.1:2380 clients=http://10.0.0.1:2379 level=5"),
                OTHER,
                MemberInfo.at("name=n2 peers=http://10.0.0.2:2380 clients=http://10.0.0.2:2379,http://b:1 level=5"));
        return new Membership(
                List.copyOf(info.keySet()), List.of(), List.of(), new TreeMap<>(), new TreeMap<>(info), identity);
    }

    public FakeNode<KvResponse> node() {
        return node;
    }

    public Backend backend() {
        return backend;
    }

    ClientBudget memory() {
        return memory;
    }

    /** Stops the port as a server does that receives a stop signal. */
    public void stop() {
        port.close();
    }

    /** Stops the port and ends the calls in progress. */
    void stopAtOnce() {
        port.close(Duration.ZERO);
    }

    /** Stops the port and waits until all calls in progress have ended, however long that takes. */
    void stopAfterAllCalls() {
        port.close(Duration.ofDays(1));
    }

    KeyValueStore store() {
        return store;
    }

    /** Returns a new token of a user. */
    public String tokenOf(String user) {
        return access.tokenFor(user);
    }

    public String authority() {
        return "127.0.0.1:" + port.number();
    }

    /** Returns the builder of a gRPC client that uses HTTP/2 from the start, as etcd's clients do. */
    public GrpcClientBuilder client() {
        return GrpcClients.builder("gproto+h2c://" + authority()).maxResponseLength(0);
    }

    /** Returns a client that only announces its deadline, so that it gets a response that a busy machine delays. */
    GrpcClientBuilder clientWithDeadline(Duration timeout) {
        return client().responseTimeout(Duration.ZERO).setHeader("grpc-timeout", timeout.toMillis() + "m");
    }

    /** Stops the port without waiting for calls in progress, which would get two seconds. */
    @Override
    public void close() {
        node.close();
        Thread closing = new Thread(this::closeAll, "test-port-close");
        closing.setDaemon(true);
        closing.start();
    }

    private void closeAll() {
        port.close();
        readPool.close();
        store.close();
    }
}
