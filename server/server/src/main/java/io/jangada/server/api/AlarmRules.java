package io.jangada.server.api;

import io.jangada.etcd.election.ElectionGrpc;
import io.jangada.etcd.lock.LockGrpc;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.SnapshotRequest;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.server.cluster.ActiveAlarms;
import io.jangada.server.net.ServerError;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Rejects requests for keys, leases, locks, elections and backups while this member has the alarm CORRUPT, as in etcd.
 * {@link Commands} handles the alarm NOSPACE.
 */
final class AlarmRules {
    private static final Set<String> SERVICES_WITH_KEYS = Set.of(
            KVGrpc.SERVICE_NAME,
            WatchGrpc.SERVICE_NAME,
            LeaseGrpc.SERVICE_NAME,
            LockGrpc.SERVICE_NAME,
            ElectionGrpc.SERVICE_NAME);

    private final ActiveAlarms alarms;

    AlarmRules(ActiveAlarms alarms) {
        this.alarms = alarms;
    }

    /** Returns why a message for this service is rejected, or null if it is allowed. */
    @Nullable
    ServerError errorFor(Object message, String service) {
        boolean rejected = alarms.isAnyRaised()
                && (SERVICES_WITH_KEYS.contains(service) || message instanceof SnapshotRequest)
                && alarms.isCorrupt();
        return rejected ? ServerError.CORRUPT : null;
    }
}
