package io.jangada.server.api;

import io.jangada.etcd.election.CampaignRequest;
import io.jangada.etcd.election.ElectionGrpc;
import io.jangada.etcd.election.ProclaimRequest;
import io.jangada.etcd.lock.LockGrpc;
import io.jangada.etcd.lock.LockRequest;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.LeaseGrantRequest;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.SnapshotRequest;
import io.jangada.etcd.rpc.TxnRequest;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.server.cluster.ActiveAlarms;
import io.jangada.server.net.IncomingCall;
import io.jangada.server.net.Limit;
import io.jangada.server.net.ServerError;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rejects requests while an alarm is active, as in etcd.
 *
 * <ul>
 *   <li>NOSPACE: requests that put keys or grant leases.
 *   <li>CORRUPT of this member: all requests for keys, leases, locks and elections, and backups.
 * </ul>
 *
 * <p>The rules are checked before a request is proposed and not when it is applied. So they never make the states of
 * two members differ.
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
        if (!alarms.isAnyRaised()) {
            return null;
        }
        if ((SERVICES_WITH_KEYS.contains(service) || message instanceof SnapshotRequest) && alarms.isCorrupt()) {
            return ServerError.CORRUPT;
        }
        if (needsSpace(message) && alarms.isQuotaExceeded()) {
            IncomingCall.current().charge().refused(Limit.DISK_SPACE);
            return ServerError.NO_SPACE;
        }
        return null;
    }

    private static boolean needsSpace(Object message) {
        return message instanceof PutRequest
                || message instanceof LeaseGrantRequest
                || message instanceof LockRequest
                || message instanceof CampaignRequest
                || message instanceof ProclaimRequest
                || (message instanceof TxnRequest txn && puts(txn));
    }

    private static boolean puts(TxnRequest txn) {
        return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                .anyMatch(AlarmRules::puts);
    }

    private static boolean puts(RequestOp step) {
        return step.hasRequestPut() || (step.hasRequestTxn() && puts(step.getRequestTxn()));
    }
}
