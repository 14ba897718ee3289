package io.jangada.server.auth;

import io.grpc.Status;
import io.jangada.server.cluster.ClusterFeature;
import io.jangada.server.cluster.ClusterView;
import io.jangada.server.cluster.FeatureWait;
import io.jangada.server.net.ExplainedException;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Collectors;

/** Checks the bcrypt hashes that clients send in the field {@code hashedPassword}. */
public final class HashedPasswords {
    /** Each step doubles the time of a login. With this cost, it takes about a second. */
    private static final int MAX_COST = 14;

    /** The Base64 of a hash has exactly this length. */
    private static final String ENCODED = "[+/A-Za-z0-9]{80}";

    private final ClusterView clusterView;
    private final FeatureWait features;

    public HashedPasswords(ClusterView clusterView, FeatureWait features) {
        this.clusterView = clusterView;
        this.features = features;
    }

    /** Returns whether all members can check bcrypt hashes. */
    public boolean allCanCheck() {
        return clusterView.features().isAvailable(ClusterFeature.BCRYPT);
    }

    /**
     * Returns the hash as soon as all members can check it. Otherwise the future fails after a few seconds.
     *
     * @throws ServerException if the field is invalid
     */
    public CompletableFuture<String> decode(String field, long deadlineNanos, ScheduledExecutorService timer) {
        String hash =
                field.matches(ENCODED) ? new String(Base64.getDecoder().decode(field), StandardCharsets.UTF_8) : "";
        if (!PasswordHash.isBcrypt(hash) || Integer.parseInt(hash.substring(4, 6)) > MAX_COST) {
            throw new ServerException(ServerError.HASHED_PASSWORD);
        }
        return features.isAvailable(ClusterFeature.BCRYPT, deadlineNanos, timer).thenApply(available -> {
            if (available) {
                return hash;
            }
            String names = clusterView.features().membersWithout(ClusterFeature.BCRYPT).stream()
                    .map(clusterView::nameOf)
                    .collect(Collectors.joining(", "));
            String reason = "etcdserver: the field hashedPassword needs members that can check bcrypt. These run an"
                    + " older version, or were not started yet: " + names
                    + ". Upgrade or start them, or use the field password";
            throw new ExplainedException(Status.FAILED_PRECONDITION.withDescription(reason));
        });
    }
}
