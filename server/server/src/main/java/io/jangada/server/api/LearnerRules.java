package io.jangada.server.api;

import io.jangada.etcd.admin.StateRequest;
import io.jangada.etcd.admin.UsageRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.SnapshotRequest;
import io.jangada.etcd.rpc.StatusRequest;
import io.jangada.server.net.ServerError;
import org.jspecify.annotations.Nullable;

/**
 * Restricts the calls that a member without a vote accepts, as in etcd: serializable reads, status requests and
 * backups. All other calls are rejected, so that clients use a voter.
 */
final class LearnerRules {
    private LearnerRules() {}

    /** Returns why a learner rejects a request, or null if it is allowed. */
    static @Nullable ServerError errorFor(Object request) {
        return isAllowed(request) ? null : ServerError.NOT_FOR_LEARNERS;
    }

    private static boolean isAllowed(Object request) {
        if (request instanceof RangeRequest range) {
            return range.getSerializable();
        }
        return request instanceof StatusRequest
                || request instanceof StateRequest
                || request instanceof UsageRequest
                || request instanceof SnapshotRequest;
    }
}
