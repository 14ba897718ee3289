package io.jangada.server.auth;

import io.grpc.Status;
import io.jangada.kv.KeyValueStore;
import io.jangada.server.cluster.ClusterFeature;
import io.jangada.server.cluster.ClusterView;
import io.jangada.server.net.ExplainedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Collectors;

/** Rejects the first user or role of a cluster until all members have {@link ClusterFeature#USERS}. */
public final class FirstUserCheck {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final KeyValueStore store;
    private final ClusterView clusterView;

    public FirstUserCheck(KeyValueStore store, ClusterView clusterView) {
        this.store = store;
        this.clusterView = clusterView;
    }

    /** Returns a future that completes when users and roles can be changed, or fails after a few seconds. */
    public CompletableFuture<Void> passed(ScheduledExecutorService timer) {
        if (isInUse()) {
            return CompletableFuture.completedFuture(null);
        }
        return clusterView
                .features()
                .await(ClusterFeature.USERS, TIMEOUT, timer)
                .thenAccept(available -> {
                    if (!available && !isInUse()) {
                        throw rejection();
                    }
                });
    }

    /** After the first change, a member without the feature cannot run in this cluster. */
    private boolean isInUse() {
        return store.auth().revision() > 1;
    }

    private ExplainedException rejection() {
        String names = clusterView.features().membersWithout(ClusterFeature.USERS).stream()
                .map(clusterView::nameOf)
                .collect(Collectors.joining(", "));
        String cause = names.isEmpty()
                ? "This member does not know the other members yet. Repeat when it has joined"
                : "These members run an older version, or were not started yet: " + names
                        + ". Upgrade, start or remove them, and repeat";
        return new ExplainedException(Status.UNAVAILABLE.withDescription("etcdserver: users and roles need a cluster"
                + " in which all members run this version or a newer one. " + cause));
    }
}
