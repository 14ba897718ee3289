package io.jangada.verify.history;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.jangada.etcd.admin.AdminGrpc;
import io.jangada.etcd.admin.LogoutRequest;
import io.jangada.etcd.rpc.AuthGrpc;
import io.jangada.etcd.rpc.AuthenticateRequest;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.LeaseGrantRequest;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.LeaseKeepAliveRequest;
import io.jangada.etcd.rpc.LeaseLeasesRequest;
import io.jangada.etcd.rpc.LeaseRevokeRequest;
import io.jangada.etcd.rpc.LeaseTimeToLiveRequest;
import io.jangada.etcd.rpc.PutRequest;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The part of {@link AccessClients} in which the user tries leases of root, its own ones, and tokens after their
 * logout. A confirmed logout also proves that the cluster records owners.
 */
final class OwnerClients extends ServiceClient {
    private final ConfirmedSwitch enabled;
    private final AuthenticateRequest login;
    private final Supplier<ByteString> key;

    /** The leases outlast the run, as those of {@link LockClients} do. */
    private long nextLease = 1_000_000;

    private boolean hasOwners;

    OwnerClients(KvCluster cluster, ConfirmedSwitch enabled, AuthenticateRequest login, Supplier<ByteString> key) {
        super(cluster);
        this.enabled = enabled;
        this.login = login;
        this.key = key;
    }

    @Override
    void start() {
        if (enabled.isOn()) {
            KvMember member = cluster.pick();
            call(member, SimCall.ANONYMOUS, AuthGrpc.getAuthenticateMethod(), login, reply -> {
                if (reply.isOk()) {
                    use(reply.first().getToken());
                }
            });
        }
        pause(0.5, this::start);
    }

    private void use(String token) {
        if (!hasOwners || chance.chance(0.2)) {
            logOut(token);
        } else if (chance.chance(0.2)) {
            grant(token, lease -> useOwn(token, lease));
        } else {
            // After this read, the member knows of the authentication. It can still lack the lease.
            KvMember member = cluster.pick();
            read(member, SimCall.ROOT, reply -> {
                if (reply.isOk()) {
                    Stranger stranger = new Stranger(member, token, reply.sentNanos());
                    grant(SimCall.ROOT, lease -> renewSometimes(lease, () -> stranger.tryLease(lease)));
                }
            });
        }
    }

    private void read(KvMember member, String credentials, Consumer<Reply<?>> then) {
        call(
                member,
                credentials,
                LeaseGrpc.getLeaseTimeToLiveMethod(),
                LeaseTimeToLiveRequest.getDefaultInstance(),
                then::accept);
    }

    private LeaseGrantRequest nextGrant() {
        return LeaseGrantRequest.newBuilder().setID(nextLease++).setTTL(100_000).build();
    }

    private void grant(String credentials, LongConsumer then) {
        call(cluster.pick(), credentials, LeaseGrpc.getLeaseGrantMethod(), nextGrant(), reply -> {
            if (reply.isOk()) {
                then.accept(reply.first().getID());
            }
        });
    }

    /** A renewal replaces the record of the lease, and must keep its owner. */
    private void renewSometimes(long lease, Runnable then) {
        if (chance.chance(0.5)) {
            then.run();
        } else {
            call(LeaseGrpc.getLeaseKeepAliveMethod(), renewal(lease), reply -> then.run());
        }
    }

    private static LeaseKeepAliveRequest renewal(long lease) {
        return LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    }

    private void useOwn(String token, long lease) {
        call(
                cluster.pick(),
                token,
                LeaseGrpc.getLeaseRevokeMethod(),
                LeaseRevokeRequest.newBuilder().setID(lease).build(),
                reply -> cluster.require(!reply.says("permission denied"), "OwnLease", reply::toString));
    }

    private void logOut(String token) {
        call(cluster.pick(), token, AdminGrpc.getLogoutMethod(), LogoutRequest.getDefaultInstance(), ended -> {
            if (!ended.isOk()) {
                return;
            }
            hasOwners = true;
            Consumer<Reply<?>> judge = reply -> cluster.require(
                    !reply.isOk() || enabled.mayBe(false, reply.sentNanos()), "NoAccessAfterLogout", reply::toString);
            for (KvMember member : cluster.members()) {
                read(member, token, judge);
                call(member, token, LeaseGrpc.getLeaseGrantMethod(), nextGrant(), judge::accept);
            }
        });
    }

    /** The user at one member, with a lease that root has granted after {@code sinceNanos}. */
    private final class Stranger {
        private final KvMember member;
        private final String token;
        private final long sinceNanos;

        Stranger(KvMember member, String token, long sinceNanos) {
            this.member = member;
            this.token = token;
            this.sinceNanos = sinceNanos;
        }

        void tryLease(long lease) {
            switch (chance.below(4)) {
                case 0 ->
                    send(
                            LeaseGrpc.getLeaseRevokeMethod(),
                            LeaseRevokeRequest.newBuilder().setID(lease).build(),
                            revoked -> true);
                case 1 -> send(LeaseGrpc.getLeaseKeepAliveMethod(), renewal(lease), renewed -> renewed.getTTL() > 0);
                case 2 ->
                    send(
                            KVGrpc.getPutMethod(),
                            PutRequest.newBuilder()
                                    .setKey(key.get())
                                    .setLease(lease)
                                    .build(),
                            put -> true);
                default ->
                    send(
                            LeaseGrpc.getLeaseLeasesMethod(),
                            LeaseLeasesRequest.getDefaultInstance(),
                            list -> list.getLeasesList().stream().anyMatch(each -> each.getID() == lease));
            }
        }

        private <Q, A> void send(MethodDescriptor<Q, A> method, Q request, Predicate<A> succeeds) {
            call(member, token, method, request, reply -> {
                if (!enabled.mayBe(false, sinceNanos)) {
                    cluster.require(
                            reply.messages().stream().noneMatch(succeeds),
                            "NoForeignLease",
                            () -> method.getBareMethodName() + ": " + reply);
                }
            });
        }
    }
}
