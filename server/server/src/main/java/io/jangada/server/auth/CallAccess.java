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

    private static final Set<String> FOR_ANY_USER = Set.of(
            "etcdserverpb.Lease/LeaseTimeToLive",
            "etcdserverpb.Lease/LeaseLeases",
            "etcdserverpb.Cluster/MemberList",
            "etcdserverpb.Maintenance/Status",
            "etcdserverpb.Maintenance/Alarm",
            "jangada.admin.Admin/State");

    private static final Set<String> CHECKED_BY_METHOD = Set.of(
            "etcdserverpb.Lease/LeaseGrant",
            "etcdserverpb.Lease/LeaseKeepAlive",
            "etcdserverpb.Lease/LeaseRevoke",
            "jangada.admin.Admin/Logout",
            "jangada.admin.Admin/Usage");

    private final AccessControl access;

    public CallAccess(AccessControl access) {
        this.access = access;
    }

    /** Returns why the current call of this method is rejected, or null if it is allowed. */
    public @Nullable Status errorFor(String method, String service) {
        if (CHECKED_BY_SERVICE.contains(service) || CHECKED_BY_METHOD.contains(method)) {
            return null;
        }
        try {
            if (FOR_ANY_USER.contains(method)) {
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
