package io.jangada.server.cluster;

import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Decides whether a request of a client can use a {@link ClusterFeature}. Members announce their features through the
 * log. So a feature counts as missing only when the cluster has a leader and this member is up to date.
 */
public final class FeatureWait {
    /** The members of a new cluster announce their features one after the other. */
    private static final Duration ANNOUNCEMENTS = Duration.ofSeconds(3);

    private final ClusterFeatures features;
    private final ClusterRequests<?> requests;

    public FeatureWait(ClusterFeatures features, ClusterRequests<?> requests) {
        this.features = features;
        this.requests = requests;
    }

    /**
     * Returns a future that tells whether all members have the feature. It fails like a read if the cluster has no
     * leader until the deadline.
     */
    public CompletableFuture<Boolean> isAvailable(
            ClusterFeature feature, long deadlineNanos, ScheduledExecutorService timer) {
        return features.isAvailable(feature)
                ? CompletableFuture.completedFuture(true)
                : requests.readBarrier(deadlineNanos, timer).thenCompose(index -> new Polling(requests.clock(), timer)
                        .until(() -> features.isAvailable(feature), ANNOUNCEMENTS));
    }

    /** Like {@link #isAvailable}, but the future fails with this error if the feature is missing. */
    public CompletableFuture<Void> require(
            ClusterFeature feature, ServerError missing, long deadlineNanos, ScheduledExecutorService timer) {
        return isAvailable(feature, deadlineNanos, timer).thenAccept(available -> {
            if (!available) {
                throw new ServerException(missing);
            }
        });
    }
}
