package io.jangada.cli.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.jangada.cli.client.EndpointLoop.Retry;
import io.jangada.etcd.rpc.AlarmRequest;
import io.jangada.etcd.rpc.AlarmResponse;
import io.jangada.etcd.rpc.AuthGrpc;
import io.jangada.etcd.rpc.ClusterGrpc;
import io.jangada.etcd.rpc.CompactionRequest;
import io.jangada.etcd.rpc.CompactionResponse;
import io.jangada.etcd.rpc.DeleteRangeRequest;
import io.jangada.etcd.rpc.DeleteRangeResponse;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.LeaseGrantRequest;
import io.jangada.etcd.rpc.LeaseGrantResponse;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.LeaseKeepAliveRequest;
import io.jangada.etcd.rpc.LeaseKeepAliveResponse;
import io.jangada.etcd.rpc.LeaseLeasesRequest;
import io.jangada.etcd.rpc.LeaseLeasesResponse;
import io.jangada.etcd.rpc.LeaseRevokeRequest;
import io.jangada.etcd.rpc.LeaseRevokeResponse;
import io.jangada.etcd.rpc.LeaseTimeToLiveRequest;
import io.jangada.etcd.rpc.LeaseTimeToLiveResponse;
import io.jangada.etcd.rpc.MaintenanceGrpc;
import io.jangada.etcd.rpc.MemberListRequest;
import io.jangada.etcd.rpc.MemberListResponse;
import io.jangada.etcd.rpc.MemberUpdateRequest;
import io.jangada.etcd.rpc.MemberUpdateResponse;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.PutResponse;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RangeResponse;
import io.jangada.etcd.rpc.TxnRequest;
import io.jangada.etcd.rpc.TxnResponse;
import io.jangada.server.client.ServerEndpoint;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Reads and writes keys, leases, alarms, users and roles. A write with an unknown outcome is not repeated on another
 * endpoint. Not thread-safe.
 *
 * <p>All calls throw {@link ClientException}.
 */
public final class ClusterClient {
    /** The advice for calls that are repeated on the next endpoint, because a second execution does no harm. */
    private static final String REPEATABLE = "";

    private static final String CHECK_KEY = ". The outcome of the write is unknown: read the key before you repeat it.";

    private final List<ServerEndpoint> endpoints;
    private final EndpointLoop loop;

    public ClusterClient(List<ServerEndpoint> endpoints) {
        this.endpoints = List.copyOf(endpoints);
        this.loop = new EndpointLoop(endpoints);
    }

    /** Connects to a server, so that the next call does not include the time for that. */
    void connect() {
        Channel _ = call(REPEATABLE, channel -> channel);
    }

    public PutResponse put(PutRequest request) {
        return call(CHECK_KEY, channel -> KVGrpc.newBlockingStub(channel).put(request));
    }

    public DeleteRangeResponse delete(DeleteRangeRequest request) {
        return call(CHECK_KEY, channel -> KVGrpc.newBlockingStub(channel).deleteRange(request));
    }

    public RangeResponse range(RangeRequest request) {
        return call(REPEATABLE, channel -> KVGrpc.newBlockingStub(channel).range(request));
    }

    public TxnResponse txn(TxnRequest request) {
        return call(CHECK_KEY, channel -> KVGrpc.newBlockingStub(channel).txn(request));
    }

    public CompactionResponse compact(CompactionRequest request) {
        return call(
                ". The outcome is unknown. It is safe to repeat the compaction.",
                channel -> KVGrpc.newBlockingStub(channel).compact(request));
    }

    public MemberListResponse members() {
        return call(
                REPEATABLE,
                channel -> ClusterGrpc.newBlockingStub(channel).memberList(MemberListRequest.getDefaultInstance()));
    }

    public MemberUpdateResponse updateMember(MemberUpdateRequest request) {
        return call(
                ". The outcome is unknown: check 'jangada member list' before you repeat the change.",
                channel -> ClusterGrpc.newBlockingStub(channel).memberUpdate(request));
    }

    /** Reads users, roles or the state of authentication. */
    public <T> T readAuth(Function<AuthGrpc.AuthBlockingStub, T> read) {
        return call(REPEATABLE, read.compose(AuthGrpc::newBlockingStub));
    }

    /** Changes users, roles or the state of authentication. */
    public <T> T changeAuth(Function<AuthGrpc.AuthBlockingStub, T> change) {
        return call(
                ". The outcome is unknown: check it with 'jangada user get', 'role get' or 'auth status'.",
                change.compose(AuthGrpc::newBlockingStub));
    }

    public LeaseGrantResponse grant(long ttlSeconds) {
        LeaseGrantRequest request =
                LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build();
        return call(
                ". The outcome is unknown: 'jangada lease list' shows whether there is a new lease.",
                channel -> LeaseGrpc.newBlockingStub(channel).leaseGrant(request));
    }

    public LeaseRevokeResponse revoke(long lease) {
        LeaseRevokeRequest request =
                LeaseRevokeRequest.newBuilder().setID(lease).build();
        return call(
                ". The outcome is unknown: check with 'jangada lease list' whether the lease still exists.",
                channel -> LeaseGrpc.newBlockingStub(channel).leaseRevoke(request));
    }

    /**
     * Renews a lease once. The time to live in the response is 0 if the lease does not exist.
     *
     * @param ttl a server first gets a third of this time, so that the next one can still renew the lease. If all fail,
     *     the limit doubles up to the timeout, because a lease does not expire while there is no leader
     */
    public LeaseKeepAliveResponse keepAlive(long lease, Duration ttl) {
        LeaseKeepAliveRequest request =
                LeaseKeepAliveRequest.newBuilder().setID(lease).build();
        Duration limit = ttl.dividedBy(3);
        boolean shortens =
                endpoints.size() > 1 && limit.compareTo(endpoints.get(0).timeout()) < 0;
        try {
            return loop.first(
                    new Retry(Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED), ""),
                    endpoint -> ClientCalls.blockingUnaryCall(
                            (shortens ? endpoint.withTimeout(limit) : endpoint).channel(),
                            LeaseGrpc.getLeaseKeepAliveMethod(),
                            CallOptions.DEFAULT,
                            request));
        } catch (ClientException e) {
            if (!shortens) {
                throw e;
            }
            return keepAlive(lease, ttl.multipliedBy(2));
        }
    }

    public LeaseTimeToLiveResponse timeToLive(LeaseTimeToLiveRequest request) {
        return call(REPEATABLE, channel -> LeaseGrpc.newBlockingStub(channel).leaseTimeToLive(request));
    }

    public LeaseLeasesResponse leases() {
        return call(
                REPEATABLE,
                channel -> LeaseGrpc.newBlockingStub(channel).leaseLeases(LeaseLeasesRequest.getDefaultInstance()));
    }

    /** Lists, raises or disarms alarms. A second execution has the same effect. */
    public AlarmResponse alarm(AlarmRequest request) {
        return call(
                REPEATABLE, channel -> MaintenanceGrpc.newBlockingStub(channel).alarm(request));
    }

    private <T> T call(String adviceIfUnknown, Function<Channel, T> action) {
        Retry retry = adviceIfUnknown.equals(REPEATABLE) ? Retry.IF_UNAVAILABLE : Retry.never(adviceIfUnknown);
        return loop.first(retry, endpoint -> action.apply(endpoint.channel()));
    }
}
