package io.jangada.cli.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.jangada.etcd.rpc.AlarmRequest;
import io.jangada.etcd.rpc.AlarmResponse;
import io.jangada.etcd.rpc.AuthGrpc;
import io.jangada.etcd.rpc.ClusterGrpc;
import io.jangada.etcd.rpc.CompactionRequest;
import io.jangada.etcd.rpc.CompactionResponse;
import io.jangada.etcd.rpc.DefragmentRequest;
import io.jangada.etcd.rpc.DefragmentResponse;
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
import io.jangada.server.client.CallProblem;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.net.ServerError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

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
    private final @Nullable Channel[] channels;
    private int current;

    public ClusterClient(List<ServerEndpoint> endpoints) {
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("the list of endpoints is empty");
        }
        this.endpoints = List.copyOf(endpoints);
        this.channels = new Channel[endpoints.size()];
    }

    /** Connects to a server, so that the next call does not include the time for that. */
    void connect() {
        Channel unused = call(REPEATABLE, channel -> channel);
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

    public DefragmentResponse defragment() {
        return call(
                ". The server may still be working. It is safe to repeat the command.",
                channel -> MaintenanceGrpc.newBlockingStub(channel).defragment(DefragmentRequest.getDefaultInstance()));
    }

    public MemberListResponse members() {
        return call(REPEATABLE, channel -> ClusterGrpc.newBlockingStub(channel)
                .memberList(MemberListRequest.getDefaultInstance()));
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
                endpoints.size() > 1 && limit.compareTo(endpoints.get(current).timeout()) < 0;
        try {
            return call(
                    REPEATABLE,
                    Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED),
                    channel -> ClientCalls.blockingUnaryCall(
                            shortens ? endpoints.get(current).withTimeout(limit).channel() : channel,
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
        return call(REPEATABLE, channel -> LeaseGrpc.newBlockingStub(channel)
                .leaseLeases(LeaseLeasesRequest.getDefaultInstance()));
    }

    /** Lists, raises or disarms alarms. A second execution has the same effect. */
    public AlarmResponse alarm(AlarmRequest request) {
        return call(
                REPEATABLE, channel -> MaintenanceGrpc.newBlockingStub(channel).alarm(request));
    }

    private <T> T call(String adviceIfUnknown, Function<Channel, T> action) {
        return call(
                adviceIfUnknown,
                adviceIfUnknown.equals(REPEATABLE) ? Set.of(Status.Code.UNAVAILABLE) : Set.of(),
                action);
    }

    private <T> T call(String adviceIfUnknown, Set<Status.Code> repeatedAfter, Function<Channel, T> action) {
        @Nullable ClientException failure = null;
        List<String> unreachable = new ArrayList<>();
        for (int tried = 0; tried < endpoints.size(); tried++) {
            try {
                return action.apply(channel());
            } catch (StatusRuntimeException e) {
                if (!CallProblem.neverSent(e)) {
                    failure = failed(e, adviceIfUnknown);
                    if (!isFromWrongServer(e)
                            && !repeatedAfter.contains(e.getStatus().getCode())) {
                        throw failure;
                    }
                }
                unreachable.add(CallProblem.unreachable(endpoints.get(current), e));
                current = (current + 1) % endpoints.size();
            }
        }
        throw failure == null ? ClientException.unreachable(unreachable) : failure;
    }

    /** These rejections precede any effect, so each request can go to the next endpoint. */
    private static boolean isFromWrongServer(StatusRuntimeException e) {
        String text = e.getStatus().getDescription();
        return ServerError.NOT_FOR_LEARNERS.text().equals(text)
                || ServerError.BEHIND_FULL_DISK.text().equals(text)
                || ServerError.REBUILDING.text().equals(text);
    }

    private Channel channel() {
        Channel channel = channels[current];
        if (channel == null) {
            channel = endpoints.get(current).channel();
            channels[current] = channel;
        }
        return channel;
    }

    private ClientException failed(StatusRuntimeException e, String adviceIfUnknown) {
        Status.Code code = e.getStatus().getCode();
        String text = code == Status.Code.DEADLINE_EXCEEDED
                ? endpoints.get(current) + " did not answer in time (--timeout)"
                : CallProblem.message(endpoints.get(current), e);
        boolean unknown = (code == Status.Code.UNAVAILABLE || code == Status.Code.DEADLINE_EXCEEDED)
                && !text.equals(ServerError.NO_LEADER.text())
                && !isFromWrongServer(e);
        return new ClientException(
                ClientException.Kind.FAILED, text + " (" + code + ")" + (unknown ? adviceIfUnknown : ""));
    }
}
