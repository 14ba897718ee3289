package io.jangada.server.observe;

import io.jangada.api.NodeStatus;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.RangeRequest;
import io.jangada.kv.mvcc.View.IndexReleasedException;
import io.jangada.server.api.call.Backend;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledExecutorService;

/** The reads that test whether a member can serve requests. The future of a failed read contains the reason. */
final class ReadChecks {
    /** A single key, because the time to read a range grows with the store. The key does not have to exist. */
    private static final RangeRequest ONE_KEY = RangeRequest.of(Bytes.of("health"), Bytes.EMPTY);

    private final Backend backend;

    ReadChecks(Backend backend) {
        this.backend = backend;
    }

    /** Reads the store of this member. Needs no other member. */
    CompletableFuture<?> serializable() {
        NodeStatus status = backend.node().status();
        if (status.health() != NodeStatus.Health.RUNNING) {
            String why = status.health() == NodeStatus.Health.FAILED ? "has failed: " + status.failure() : "is closed";
            return CompletableFuture.failedFuture(new IllegalStateException("the node " + why));
        }
        try {
            return CompletableFuture.completedFuture(backend.store().range(ONE_KEY));
        } catch (IndexReleasedException e) {
            // A failed liveness probe would restart the member in the middle of its restore.
            return CompletableFuture.completedFuture(null);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Confirms with a majority that this member can return the newest data. Without a leader, the check fails at once,
     * because probes often wait only for a second.
     */
    CompletableFuture<?> linearizable(ScheduledExecutorService timer) {
        if (!backend.watch().leaderKnown()) {
            return CompletableFuture.failedFuture(new ServerException(ServerError.NO_LEADER));
        }
        long deadline = backend.requests().deadlineAfter(backend.limits().requestTimeout());
        return backend.requests().readBarrier(deadline, timer);
    }

    /** Returns why a check failed. */
    static String reason(Throwable failure) {
        Throwable inner = failure instanceof CompletionException ? failure.getCause() : null;
        Throwable cause = inner == null ? failure : inner;
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }
}
