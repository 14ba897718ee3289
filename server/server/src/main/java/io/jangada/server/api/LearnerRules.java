package io.jangada.server.api;

import io.grpc.MethodDescriptor;
import io.jangada.etcd.admin.StateRequest;
import io.jangada.etcd.admin.UsageRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.SnapshotRequest;
import io.jangada.etcd.rpc.StatusRequest;
import io.jangada.server.net.ServerError;
import io.jangada.server.rpc.IncomingCall;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Restricts the calls that a member without a vote accepts, as in etcd: serializable reads, status requests and
 * backups. All other calls are rejected, so that clients use a voter.
 */
final class LearnerRules {
    private static final Pattern VERSION = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})(\\..*)?");

    private LearnerRules() {}

    /**
     * Returns the error after which the client of a call tries another member. etcd's client in Go repeats a single
     * request only after the exact error of its own version, whose code has changed in 3.6. All versions reopen a
     * stream of requests after {@code Unavailable}.
     */
    static ServerError errorFor(IncomingCall call, MethodDescriptor<?, ?> method) {
        String version = call.metadata(RequestMetadata.CLIENT_API_VERSION);
        return version != null && isAtLeast36(version) && method.getType().clientSendsOneMessage()
                ? ServerError.NOT_FOR_LEARNERS_SINCE_3_6
                : ServerError.NOT_FOR_LEARNERS;
    }

    private static boolean isAtLeast36(String version) {
        Matcher numbers = VERSION.matcher(version);
        if (!numbers.matches()) {
            return false;
        }
        int major = Integer.parseInt(numbers.group(1));
        return major > 3 || (major == 3 && Integer.parseInt(numbers.group(2)) >= 6);
    }

    /** Returns whether a learner accepts this request. */
    static boolean isAllowed(Object request) {
        if (request instanceof RangeRequest range) {
            return range.getSerializable();
        }
        return request instanceof StatusRequest
                || request instanceof StateRequest
                || request instanceof UsageRequest
                || request instanceof SnapshotRequest;
    }
}
