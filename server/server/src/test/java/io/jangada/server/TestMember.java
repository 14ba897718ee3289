package io.jangada.server;

import io.jangada.api.ClusterId;
import io.jangada.api.spi.Clock;
import io.jangada.core.config.Timing;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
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
import io.jangada.server.config.ServerLimits;
import io.jangada.server.config.TokenSettings;
import io.jangada.server.config.WebOrigins;
import io.jangada.server.net.ClientBudget;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/** The parts of a server without a client port, with a store in memory and a {@link FakeNode} that leads. */
public final class TestMember implements AutoCloseable {
    private final KeyValueStore store = KeyValueStore.inMemory();
    private final FakeNode<KvResponse> node;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Backend backend;

    /** Creates the first of these members. */
    public TestMember(long quotaBytes, NodeId... members) {
        node = new FakeNode<>(members[0], store);
        become(9, members);
        LeaderWatch watch = new LeaderWatch(node);
        Duration minute = Duration.ofMinutes(1);
        ClientBudget budget = ClientBudget.ofThisMachine();
        ClusterRequests<KvResponse> requests = new ClusterRequests<>(node, watch, 100, Clock.SYSTEM);
        ClusterView view = new ClusterView(
                new ClusterId(5), members[0], () -> node.status().raft().membership());
        backend = new Backend(
                node,
                store,
                view,
                new Rebuild(node, requests, Timing.DEFAULT, 0, index -> {}),
                new DamageWatch(),
                new Writes(node, store, view, requests, 1_000_000),
                new MembershipRequests(node, watch, Clock.SYSTEM),
                new ReadPool(1, 1),
                new AccessControl(store, Tokens.of(TokenSettings.simple(minute), budget), true),
                new ServerLimits(
                        minute,
                        minute,
                        1_000_000,
                        100,
                        minute,
                        WebOrigins.NONE,
                        quotaBytes,
                        128,
                        BackupSettings.DEFAULT,
                        ApiVersion.DEFAULT),
                budget,
                Timing.DEFAULT,
                2,
                null,
                Map.of(),
                true);
        backend.rebuild().caughtUp(0);
    }

    /** Returns the entry for commands of a node that is not part of a {@code TestMember}. */
    public static Writes writesOf(FakeNode<KvResponse> node, KeyValueStore store, Clock clock) {
        ClusterView view = new ClusterView(
                new ClusterId(5),
                node.status().raft().self(),
                () -> node.status().raft().membership());
        return new Writes(node, store, view, new ClusterRequests<>(node, new LeaderWatch(node), 100, clock), 1_000_000);
    }

    /** Sets the voters of the cluster; its identity is 0 if there may be older members. */
    public void become(long identity, NodeId... voters) {
        node.become(new Membership(List.of(voters), List.of(), List.of(), new TreeMap<>(), new TreeMap<>(), identity));
    }

    public KvResponse propose(KvRequest request) {
        return node.propose(KvCommands.encode(request)).join();
    }

    public Backend backend() {
        return backend;
    }

    public KeyValueStore store() {
        return store;
    }

    public FakeNode<KvResponse> node() {
        return node;
    }

    public ScheduledExecutorService timer() {
        return timer;
    }

    @Override
    public void close() {
        timer.shutdownNow();
        store.close();
    }
}
