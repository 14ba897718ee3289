package io.jangada.server.auth;

import io.grpc.Status;
import io.jangada.kv.KeyValueStore;
import io.jangada.server.cluster.ClusterView;
import io.jangada.server.cluster.Member;
import io.jangada.server.cluster.MemberAddress;
import io.jangada.server.net.ExplainedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Rejects the first user or role until all members understand such commands. Members of older versions would stop at
 * them.
 */
public final class UpgradeGate {
    /** Members announce their level soon after the start. */
    private static final long PATIENCE_NANOS = Duration.ofSeconds(3).toNanos();

    private static final long PAUSE_MILLIS = 50;

    private final KeyValueStore store;
    private final ClusterView clusterView;

    public UpgradeGate(KeyValueStore store, ClusterView clusterView) {
        this.store = store;
        this.clusterView = clusterView;
    }

    /** Returns a future that completes when users and roles can be changed, or fails after a few seconds. */
    public CompletableFuture<Void> passed(ScheduledExecutorService timer) {
        CompletableFuture<Void> passed = new CompletableFuture<>();
        check(passed, System.nanoTime(), timer);
        return passed;
    }

    private void check(CompletableFuture<Void> passed, long startNanos, ScheduledExecutorService timer) {
        String others = membersWithoutUsers();
        if (others.isEmpty()) {
            passed.complete(null);
        } else if (System.nanoTime() - startNanos < PATIENCE_NANOS) {
            Future<?> unused =
                    timer.schedule(() -> check(passed, startNanos, timer), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            passed.completeExceptionally(new ExplainedException(Status.UNAVAILABLE.withDescription("etcdserver: users"
                    + " and roles need a cluster in which all members run this version or a newer one. These members"
                    + " run an older version, or were not started yet: " + others + ". Upgrade, start or remove them,"
                    + " and repeat")));
        }
    }

    private String membersWithoutUsers() {
        // Since the first change, older members cannot run in this cluster.
        return store.auth().revision() > 1
                ? ""
                : clusterView.members().stream()
                        .filter(member -> member.level() < MemberAddress.USERS)
                        .map(UpgradeGate::nameOf)
                        .collect(Collectors.joining(", "));
    }

    private static String nameOf(Member member) {
        return member.name().isEmpty() ? member.id().toString() : member.name();
    }
}
