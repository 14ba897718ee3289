package io.jangada.server.console;

import com.google.gson.JsonObject;
import io.grpc.Status;
import io.jangada.core.model.NodeId;
import io.jangada.server.cluster.ClusterView;
import io.jangada.server.cluster.Member;
import io.jangada.server.config.SecuritySettings;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The state of the other members. The server asks them, because a browser often reaches only one member, such as
 * through a tunnel. There are no connections and no threads while no page is open. Thread-safe.
 */
final class OtherMembers implements AutoCloseable {
    /** A member that does not answer must not delay the picture of the others. */
    private static final long PATIENCE_MILLIS = 250;

    private static final Duration IDLE = Duration.ofSeconds(15);

    private final ClusterView cluster;
    private final SecuritySettings security;
    private final Map<NodeId, MemberProbe> probes = new HashMap<>();
    private final ExecutorService threads =
            Executors.newCachedThreadPool(new DefaultThreadFactory("jangada-console", true));
    private CompletableFuture<Void> transfer = CompletableFuture.completedFuture(null);

    OtherMembers(ClusterView cluster, SecuritySettings security) {
        this.cluster = cluster;
        this.security = security;
    }

    /** Returns the latest answer of each other member, by its id. */
    synchronized CompletableFuture<JsonObject> states(@Nullable String token) {
        Map<NodeId, MemberProbe> asked = new HashMap<>();
        List<CompletableFuture<Void>> requests = new ArrayList<>();
        for (Member member : cluster.members()) {
            if (!member.id().equals(cluster.self()) && !threads.isShutdown()) {
                MemberProbe probe = probes.computeIfAbsent(member.id(), id -> new MemberProbe(id, security, threads));
                asked.put(member.id(), probe);
                requests.add(probe.refresh(
                        token,
                        member.clientUrls().stream()
                                .filter(url -> !url.isSocket())
                                .toList()));
            }
        }
        return CompletableFuture.allOf(requests.toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, PATIENCE_MILLIS, TimeUnit.MILLISECONDS)
                .thenApply(done -> {
                    JsonObject states = new JsonObject();
                    asked.forEach((id, probe) -> states.add(Long.toUnsignedString(id.value()), probe.latest()));
                    return states;
                });
    }

    /** Passes a leadership transfer on to the leader, because only the leader can start it. */
    synchronized CompletableFuture<Void> transfer(NodeId leader, long target, @Nullable String token) {
        MemberProbe probe = probes.get(leader);
        if (probe == null || !transfer.isDone()) {
            return CompletableFuture.failedFuture(Status.UNAVAILABLE
                    .withDescription("There is no leader, or the leader is changing. Try again")
                    .asRuntimeException());
        }
        transfer = probe.transfer(target, token);
        return transfer;
    }

    /** Closes the connections that no page has needed for a while. */
    synchronized void closeIdle() {
        for (NodeId id : List.copyOf(probes.keySet())) {
            MemberProbe probe = probes.get(id);
            if (probe != null && probe.isIdle(IDLE)) {
                probes.remove(id);
                probe.close();
            }
        }
    }

    @Override
    public synchronized void close() {
        probes.values().forEach(MemberProbe::close);
        probes.clear();
        threads.shutdownNow();
    }
}
