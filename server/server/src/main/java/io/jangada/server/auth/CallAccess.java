package io.jangada.server.auth;

import io.grpc.Status;
import io.jangada.kv.model.KvException;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Rejects calls whose credentials are not sufficient. Calls for keys, leases, users and roles need permissions that
 * depend on the request, which their services check.
 */
public final class CallAccess {
    private static final Set<String> CHECKED_BY_SERVICE = Set.of(
            "etcdserverpb.KV", "etcdserverpb.Watch", "etcdserverpb.Auth", "v3lockpb.Lock", "v3electionpb.Election");

    /** These methods need a user only with {@code strict-auth}. */
    private static final Set<String> OF_CLUSTER_STATE = Set.of(
            "etcdserverpb.Cluster/MemberList",
            "etcdserverpb.Maintenance/Status",
            "etcdserverpb.Maintenance/Alarm",
            "jangada.admin.Admin/State");

    private static final Set<String> CHECKED_BY_METHOD = Set.of(
            "etcdserverpb.Lease/LeaseGrant",
            "etcdserverpb.Lease/LeaseKeepAlive",
            "etcdserverpb.Lease/LeaseRevoke",
            "jangada.admin.Admin/Usage");

    private final AccessControl access;

    public CallAccess(AccessControl access) {
        this.access = access;
    }

    /** Returns why the current call of this method is rejected, or null if it is allowed. */
    public @Nullable Status errorFor(String method, String service) {
        if (CHECKED_BY_SERVICE.contains(service)
                || CHECKED_BY_METHOD.contains(method)
                || (OF_CLUSTER_STATE.contains(method) && !access.isStrict())) {
            return null;
        }
        try {
            if (OF_CLUSTER_STATE.contains(method)
                    || method.equals("etcdserverpb.Lease/LeaseTimeToLive")
                    || (method.equals("etcdserverpb.Lease/LeaseLeases") && !access.isStrict())) {
                access.requireUser(Caller.current());
            } else {
                access.requireRoot(Caller.current());
            }
            return null;
        } catch (KvException e) {
            return ServerError.statusOf(e.error());
        } catch (ServerException e) {
            return e.error().status();
        }
    }
}
