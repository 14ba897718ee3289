package io.jangada.verify.history;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.jangada.etcd.rpc.HashKVRequest;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.MaintenanceGrpc;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RangeResponse;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.SnapshotRequest;
import io.jangada.etcd.rpc.SnapshotResponse;
import io.jangada.etcd.rpc.TxnRequest;
import io.jangada.kv.KeyValueStore;
import io.jangada.server.api.message.RequestDecoder;
import io.jangada.server.data.BackupInfo;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Clients that read the whole state of a member: as a backup, a range or a hash. It must be a state that the cluster
 * had, and not older than the member's {@linkplain KvMember#oldestStateNanos data}.
 */
final class StateReaders extends ServiceClient {
    private static final RangeRequest ALL = RangeRequest.newBuilder()
            .setKey(bytes("\0"))
            .setRangeEnd(bytes("\0"))
            .setSerializable(true)
            .build();

    private final LongSupplier compactedByClients;
    private final Map<Long, Integer> hashes = new HashMap<>();

    /** The time at which each process was first seen to be up to date. */
    private final Map<KvMember, Long> currentSince = new HashMap<>();

    StateReaders(KvCluster cluster, LongSupplier compactedByClients) {
        super(cluster);
        this.compactedByClients = compactedByClients;
    }

    @Override
    void start() {
        read(chance.pick(cluster.members()));
        readHistory();
        call(KVGrpc.getRangeMethod(), ALL.toBuilder().setSerializable(false).build(), reply -> {
            if (reply.isOk()) {
                cluster.require(
                        reply.first().getHeader().getRevision()
                                >= cluster.changes().revisionBefore(reply.sentNanos()),
                        "Linearizability",
                        reply::toString);
            }
        });
        pause(0.7, this::start);
    }

    void read(KvMember member) {
        switch (chance.below(5)) {
            case 0 ->
                read(member, MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance(), this::restore);
            case 1 ->
                read(
                        member,
                        KVGrpc.getRangeStreamMethod(),
                        ALL,
                        reply -> judge(reply, reply.first().getRangeResponse()));
            case 2 ->
                read(
                        member,
                        KVGrpc.getTxnMethod(),
                        TxnRequest.newBuilder()
                                .addSuccess(RequestOp.newBuilder().setRequestRange(ALL))
                                .build(),
                        reply -> judge(reply, reply.first().getResponses(0).getResponseRange()));
            case 3 ->
                read(member, MaintenanceGrpc.getHashKVMethod(), HashKVRequest.getDefaultInstance(), reply -> {
                    int hash = reply.first().getHash();
                    long revision = reply.first().getHashRevision();
                    judge(reply, revision, hashes.computeIfAbsent(revision, first -> hash) == hash);
                });
            default -> read(member, KVGrpc.getRangeMethod(), ALL, reply -> judge(reply, reply.first()));
        }
    }

    private <Q, A> void read(KvMember member, MethodDescriptor<Q, A> method, Q request, Consumer<Reply<A>> check) {
        call(member, SimCall.ROOT, method, request, reply -> {
            if (reply.isOk()) {
                if (member.hadLeaderSince(reply.sentNanos())) {
                    currentSince.putIfAbsent(member, cluster.now());
                }
                check.accept(reply);
            }
            if (currentSince.getOrDefault(member, Long.MAX_VALUE) < reply.sentNanos()
                    && !member.hadLeaderSince(cluster.now())) {
                cluster.require(!reply.says("no leader"), "ReadsWithoutQuorum", reply::toString);
            }
        });
    }

    private void restore(Reply<SnapshotResponse> reply) {
        ByteString file = ByteString.copyFrom(
                reply.messages().stream().map(SnapshotResponse::getBlob).toList());
        try (KeyValueStore store = KeyValueStore.inMemory()) {
            BackupInfo.restore(file.newInput(), "backup", (header, content) -> {
                ByteString.Output state = ByteString.newOutput();
                content.writeTo(state);
                store.restore(
                        header.index(), header.term(), state.toByteString().newInput());
            });
            judge(
                    reply,
                    store.revision(),
                    store.range(RequestDecoder.range(ALL))
                            .kvs()
                            .equals(cluster.changes().stateAt(store.revision())));
        } catch (IOException e) {
            cluster.require(false, "WholeState", () -> "cannot restore a backup: " + e);
        }
    }

    private void judge(Reply<?> reply, RangeResponse range) {
        long revision = range.getHeader().getRevision();
        judge(
                reply,
                revision,
                range.getKvsList().stream()
                        .map(GrpcWatch::version)
                        .toList()
                        .equals(cluster.changes().stateAt(revision)));
    }

    private void judge(Reply<?> reply, long revision, boolean equal) {
        ChangeLog changes = cluster.changes();
        long oldest = Math.max(
                changes.revisionAt(reply.member().firstCommitIndex()),
                changes.revisionBefore(reply.member().oldestStateNanos(reply.sentNanos())));
        cluster.require(
                equal && revision >= oldest,
                "WholeState",
                () -> reply + " and revision " + revision
                        + (equal ? " instead of at least " + oldest : ", but other keys"));
    }

    /** Reads a revision that was current within the time that automatic compaction keeps. */
    private void readHistory() {
        long keptNanos = (long) (cluster.config().history().time().toNanos()
                * (1 - cluster.plan().clockDriftPpm() / 1e6));
        long currentNanos = cluster.now() - keptNanos * 9 / 10;
        long revision = cluster.changes().revisionBefore(currentNanos);
        call(KVGrpc.getRangeMethod(), ALL.toBuilder().setRevision(revision).build(), reply -> {
            if (revision >= compactedByClients.getAsLong()
                    && !cluster.smallIndexes().areDrawn()
                    && (keptNanos == 0 || cluster.now() < currentNanos + keptNanos)) {
                cluster.require(!reply.says("compacted"), "KeptHistory", () -> reply + " for revision " + revision);
            }
        });
    }
}
