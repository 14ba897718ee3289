package io.jangada.server.auth;

import io.grpc.Status;
import io.jangada.kv.KeyValueStore;
import io.jangada.server.cluster.ClusterFeature;
import io.jangada.server.cluster.ClusterView;
import io.jangada.server.cluster.FeatureWait;
import io.jangada.server.net.ExplainedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Collectors;

/** Rejects the first user or role of a cluster until all members have {@link ClusterFeature#USERS}. */
public final class FirstUserCheck {
    private final KeyValueStore store;
    private final ClusterView clusterView;
    private final FeatureWait features;

    public FirstUserCheck(KeyValueStore store, ClusterView clusterView, FeatureWait features) {
        this.store = store;
        this.clusterView = clusterView;
        this.features = features;
    }

    /** Returns a future that completes when users and roles can be changed, or fails after a few seconds. */
    public CompletableFuture<Void> passed(long deadlineNanos, ScheduledExecutorService timer) {
        if (isInUse()) {
            return CompletableFuture.completedFuture(null);
        }
        return features.isAvailable(ClusterFeature.USERS, deadlineNanos, timer).thenAccept(available -> {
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
        return new ExplainedException(Status.UNAVAILABLE.withDescription("etcdserver: users and roles need a cluster"
                + " in which all members run this version or a newer one. These members run an older version, or were"
                + " not started yet: " + names + ". Upgrade, start or remove them, and repeat"));
    }
}
