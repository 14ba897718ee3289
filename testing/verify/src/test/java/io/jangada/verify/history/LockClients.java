package io.jangada.verify.history;

import com.google.protobuf.ByteString;
import io.jangada.etcd.election.CampaignRequest;
import io.jangada.etcd.election.ElectionGrpc;
import io.jangada.etcd.election.LeaderKey;
import io.jangada.etcd.election.LeaderRequest;
import io.jangada.etcd.election.ProclaimRequest;
import io.jangada.etcd.election.ResignRequest;
import io.jangada.etcd.lock.LockGrpc;
import io.jangada.etcd.lock.LockRequest;
import io.jangada.etcd.lock.UnlockRequest;
import io.jangada.etcd.rpc.LeaseGrantRequest;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.LeaseRevokeRequest;
import io.jangada.kv.model.Bytes;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Clients that compete for one lock or election, with leases that outlast the run. They cancel and repeat their calls,
 * often at another member. From a successful call until its release, a client must be the only holder.
 */
final class LockClients extends ServiceClient {
    private static final ByteString NAME = bytes("lock");
    private static final long FIRST_LEASE = 1_000;

    private final boolean election;
    private long nextLease = FIRST_LEASE;
    private long holder;

    LockClients(KvCluster cluster) {
        super(cluster);
        this.election = chance.chance(0.4);
    }

    static boolean owns(long lease) {
        return lease >= FIRST_LEASE;
    }

    private static ByteString key(long lease) {
        return bytes("lock/" + Long.toHexString(lease));
    }

    /** Returns the deletions that these clients can cause. */
    Write possibleDeletions() {
        return Write.unknown(LongStream.range(FIRST_LEASE, nextLease)
                .mapToObj(lease -> Write.Change.delete(Bytes.wrap(key(lease).toByteArray())))
                .toList());
    }

    @Override
    void start() {
        for (long left = chance.between(2, 3); left > 0; left--) {
            pause(1, this::grant);
        }
    }

    private void grant() {
        long lease = nextLease++;
        call(
                LeaseGrpc.getLeaseGrantMethod(),
                LeaseGrantRequest.newBuilder().setID(lease).setTTL(100_000).build(),
                reply -> pause(0.1, reply.isOk() ? () -> acquire(lease, cluster.pick()) : this::grant));
    }

    private void acquire(long lease, KvMember member) {
        long timeoutNanos = 1_000_000 + chance.exponential(cluster.timeoutNanos() / chance.pick(List.of(1, 10, 200)));
        Runnable again = () ->
                pause(chance.chance(0.7) ? 0 : 0.3, () -> acquire(lease, chance.chance(0.5) ? member : cluster.pick()));
        if (election) {
            CampaignRequest request =
                    CampaignRequest.newBuilder().setName(NAME).setLease(lease).build();
            call(member, SimCall.ROOT, timeoutNanos, ElectionGrpc.getCampaignMethod(), request, reply -> {
                if (reply.isOk()) {
                    hold(reply.first().getLeader());
                } else {
                    again.run();
                }
            });
        } else {
            LockRequest request =
                    LockRequest.newBuilder().setName(NAME).setLease(lease).build();
            call(member, SimCall.ROOT, timeoutNanos, LockGrpc.getLockMethod(), request, reply -> {
                if (reply.isOk()) {
                    hold(LeaderKey.newBuilder()
                            .setKey(reply.first().getKey())
                            .setLease(lease)
                            .build());
                } else {
                    again.run();
                }
            });
        }
    }

    private void hold(LeaderKey own) {
        cluster.require(
                holder == 0, "OneHolder", () -> "the leases " + holder + " and " + own.getLease() + " hold the lock");
        holder = own.getLease();
        if (election) {
            call(
                    ElectionGrpc.getProclaimMethod(),
                    ProclaimRequest.newBuilder().setLeader(own).setValue(NAME).build(),
                    reply -> {});
            call(
                    ElectionGrpc.getObserveMethod(),
                    LeaderRequest.newBuilder().setName(NAME).build(),
                    reply -> {
                        List<Long> order = reply.messages().stream()
                                .map(leader -> leader.getKv().getCreateRevision())
                                .toList();
                        cluster.require(
                                order.equals(order.stream().sorted().toList()),
                                "OneHolder",
                                () -> "an observer sees the leaders " + order);
                    });
        }
        pause(
                chance.chance(0.8) ? 0.1 : 1,
                () -> call(
                        ElectionGrpc.getLeaderMethod(),
                        LeaderRequest.newBuilder().setName(NAME).build(),
                        reply -> {
                            boolean kept = reply.isOk()
                                    ? reply.first().getKv().getKey().equals(own.getKey())
                                    : !reply.says("election: no leader");
                            cluster.require(
                                    kept,
                                    "OneHolder",
                                    () -> "the lease " + own.getLease() + " has lost its lock: " + reply);
                            release(own);
                        }));
    }

    private void release(LeaderKey own) {
        holder = 0;
        // A release with an unknown outcome could end the next turn of this lease.
        Consumer<Reply<?>> next = reply ->
                pause(0.5, reply.isOk() ? () -> acquire(own.getLease(), cluster.pick()) : () -> revoke(own.getLease()));
        if (election) {
            call(
                    ElectionGrpc.getResignMethod(),
                    ResignRequest.newBuilder().setLeader(own).build(),
                    next::accept);
        } else {
            call(
                    LockGrpc.getUnlockMethod(),
                    UnlockRequest.newBuilder().setKey(own.getKey()).build(),
                    next::accept);
        }
    }

    private void revoke(long lease) {
        call(
                LeaseGrpc.getLeaseRevokeMethod(),
                LeaseRevokeRequest.newBuilder().setID(lease).build(),
                reply ->
                        pause(0.05, reply.isOk() || reply.says("lease not found") ? this::grant : () -> revoke(lease)));
    }
}
