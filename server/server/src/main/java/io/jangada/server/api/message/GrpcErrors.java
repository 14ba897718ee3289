package io.jangada.server.api.message;

import io.grpc.Status;
import io.jangada.api.error.ChangeRefusedException;
import io.jangada.api.error.SnapshotFailedException;
import io.jangada.api.error.TransferFailedException;
import io.jangada.kv.model.KvException;
import io.jangada.kv.mvcc.PhysicalCompaction;
import io.jangada.kv.mvcc.View.IndexReleasedException;
import io.jangada.server.cluster.DamageWatch;
import io.jangada.server.net.Charge;
import io.jangada.server.net.ExplainedException;
import io.jangada.server.net.Limit;
import io.jangada.server.net.MembershipErrors;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines the gRPC status of each failed call. No call ends as {@code UNKNOWN}, which explains neither the error nor
 * whether a retry is safe.
 */
public final class GrpcErrors {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcErrors.class);

    private GrpcErrors() {}

    /** Returns the failure without the exceptions that futures add. */
    public static Throwable causeOf(Throwable failure) {
        Throwable inner = failure instanceof CompletionException ? failure.getCause() : null;
        return inner == null ? failure : causeOf(inner);
    }

    /** Logs and counts a failure if a limit has caused it. */
    public static void noteLimit(Charge call, Throwable failure) {
        if (failure instanceof RejectedExecutionException) {
            call.refused(Limit.READ_QUEUE);
        } else if (failure instanceof ServerException known && known.limit() != null) {
            call.refused(known.limit());
        }
    }

    /** Returns the status of a call that failed in the service. Logs the failure if it is a bug. */
    public static Status statusOf(String call, Throwable failure) {
        if (failure instanceof KvException refused) {
            return ServerError.statusOf(refused.error());
        }
        if (failure instanceof ServerException known) {
            return known.error().status();
        }
        if (failure instanceof ExplainedException explained) {
            return explained.status();
        }
        if (failure instanceof ChangeRefusedException refused) {
            return MembershipErrors.statusOf(refused.reason());
        }
        if (failure instanceof TransferFailedException refused) {
            return MembershipErrors.statusOf(refused.outcome());
        }
        if (failure instanceof RejectedExecutionException) {
            return ServerError.TOO_MANY_REQUESTS.status();
        }
        if (failure instanceof UnknownEnumValueException unknown) {
            return Status.INVALID_ARGUMENT.withDescription(unknown.getMessage());
        }
        if (failure instanceof IndexReleasedException || failure instanceof PhysicalCompaction.StoppedException) {
            return ServerError.RESTORING.status();
        }
        if (DamageWatch.damageOf(failure).isPresent()) {
            return ServerError.DAMAGED.status();
        }
        if (failure instanceof SnapshotFailedException) {
            return Status.FAILED_PRECONDITION.withDescription("etcdserver: " + failure.getMessage());
        }
        LOG.error("{} failed with an unexpected error", call, failure);
        if (failure instanceof OutOfMemoryError) {
            return ServerError.TOO_MANY_REQUESTS.status();
        }
        return Status.INTERNAL.withDescription("etcdserver: internal error: " + failure);
    }
}
