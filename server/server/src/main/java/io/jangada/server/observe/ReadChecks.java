package io.jangada.server.observe;

import io.jangada.api.NodeStatus;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.RangeRequest;
import io.jangada.kv.mvcc.View.IndexReleasedException;
import io.jangada.server.api.call.Backend;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledExecutorService;

/** The reads that test whether a member can serve requests. The future of a failed read contains the reason. */
final class ReadChecks {
    /** A single key, because the time to read a range grows with the store. The key does not have to exist. */
    private static final RangeRequest ONE_KEY = RangeRequest.of(Bytes.of("health"), Bytes.EMPTY);

    /** The time for the read of a member that catches up after its start. Probes often wait only for a second. */
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofMillis(500);

    private final Backend backend;
    private final NodeMeasurements node;

    ReadChecks(Backend backend, NodeMeasurements node) {
        this.backend = backend;
        this.node = node;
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
        Duration timeout = backend.rebuild().mayAnswer() ? backend.limits().requestTimeout() : CATCH_UP_TIMEOUT;
        return backend.requests()
                .readBarrier(backend.requests().deadlineAfter(timeout), timer)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(withProgress(failure)));
    }

    /** Adds the progress of a follower to a timeout, because a follower that lags fails its reads in this way. */
    private Throwable withProgress(Throwable failure) {
        NodeStatus status = backend.node().status();
        if (!reason(failure).equals(ServerError.TIMED_OUT.text())
                || status.raft().leads()
                || status.raft().leader().isNone()) {
            return failure;
        }
        long committed = status.raft().commitIndex();
        NodeMeasurements.Download snapshot = node.download();
        return new IllegalStateException(
                (backend.rebuild().mayAnswer() ? ServerError.TIMED_OUT : ServerError.REBUILDING).text()
                        + ". This member follows a leader, and has applied entry " + status.appliedIndex()
                        + (committed > status.appliedIndex() ? " of at least " + committed : "")
                        + (snapshot == null
                                ? ""
                                : ". It has received " + snapshot.receivedBytes() + " of the " + snapshot.totalBytes()
                                        + " bytes of a snapshot"));
    }

    /** Returns why a check failed. */
    static String reason(Throwable failure) {
        Throwable inner = failure instanceof CompletionException ? failure.getCause() : null;
        Throwable cause = inner == null ? failure : inner;
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }
}
