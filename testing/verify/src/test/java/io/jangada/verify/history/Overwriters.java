package io.jangada.verify.history;

import io.jangada.core.RaftStatus;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.TxnRequest;
import io.jangada.etcd.rpc.TxnResponse;
import io.jangada.kv.mvcc.IndexMemory;

/**
 * Clients that overwrite a few keys until the history exceeds {@link SmallIndexes}. While the live data fits, no write
 * may be rejected for lack of space. After healing, no write may time out at a limit either.
 */
final class Overwriters extends ServiceClient {
    private static final int CLIENTS = 3;
    private static final int KEYS = 8;

    /** The transactions after healing. Their history exceeds the largest index. */
    private static final int LAST_WRITES = 70;

    /** More than the leases, users and roles of all clients take. */
    private static final long TABLE_BYTES = 8 << 10;

    private final AccessClients access;
    private int lastWritesLeft;

    Overwriters(KvCluster cluster, AccessClients access) {
        super(cluster);
        this.access = access;
        this.lastWritesLeft = cluster.smallIndexes().areDrawn() ? LAST_WRITES : 0;
    }

    @Override
    void start() {
        if (cluster.smallIndexes().areDrawn()) {
            call(KVGrpc.getTxnMethod(), overwrite(), this::judge);
            pause(0.3, this::start);
        }
    }

    @Override
    void stop() {
        super.stop();
        for (int client = 0; client < CLIENTS; client++) {
            writeAfterHealing();
        }
    }

    boolean isDone() {
        return lastWritesLeft <= -CLIENTS;
    }

    /** A read first shows that the member is up to date. */
    private void writeAfterHealing() {
        if (lastWritesLeft <= 0) {
            lastWritesLeft--;
            return;
        }
        KvMember member = cluster.pick();
        RangeRequest read = RangeRequest.newBuilder().setKey(bytes("over")).build();
        call(member, SimCall.ROOT, KVGrpc.getRangeMethod(), read, current -> {
            if (!current.isOk()) {
                cluster.after(cluster.timeoutNanos() / 10, this::writeAfterHealing);
                return;
            }
            call(member, SimCall.ROOT, 10 * cluster.timeoutNanos(), KVGrpc.getTxnMethod(), overwrite(), reply -> {
                judge(reply);
                // On a removed member, unanswered commands keep their share of the index until they time out.
                RaftStatus raft = member.node().status().raft();
                boolean removed = !raft.currentMembership().isMember(raft.self());
                cluster.require(removed || !reply.says("too many requests"), "WritesFit", reply::toString);
                lastWritesLeft -= lastWritesLeft > 0 ? 1 : 0;
                writeAfterHealing();
            });
        });
    }

    /** The previous values make the member keep history for the response. */
    private TxnRequest overwrite() {
        boolean previous = chance.chance(0.5);
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int key = 0; key < KEYS; key++) {
            txn.addSuccess(RequestOp.newBuilder()
                    .setRequestPut(
                            PutRequest.newBuilder().setKey(bytes("1/" + key)).setPrevKv(previous)));
        }
        return txn.build();
    }

    private void judge(Reply<TxnResponse> reply) {
        boolean rejected = reply.says("space exceeded")
                && reply.member().hadLeaderSince(reply.sentNanos())
                && !access.mayRaiseNoSpace(reply.sentNanos())
                && liveBytes() < SmallIndexes.LEAST_BYTES;
        cluster.require(!rejected, "WritesFit", () -> reply + ", although the live data fits");
    }

    private long liveBytes() {
        return TABLE_BYTES
                + cluster.changes().stateAt(Long.MAX_VALUE).stream()
                        .mapToLong(version -> IndexMemory.ofKey(version.key().length()))
                        .sum();
    }
}
