package io.jangada.verify.history;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.jangada.etcd.lock.LockGrpc;
import io.jangada.etcd.lock.LockRequest;
import io.jangada.etcd.lock.UnlockRequest;
import io.jangada.etcd.mvcc.Event;
import io.jangada.etcd.mvcc.KeyValue;
import io.jangada.etcd.rpc.Compare;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.LeaseGrantRequest;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.LeaseKeepAliveRequest;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RangeResponse;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.ResponseHeader;
import io.jangada.etcd.rpc.TxnRequest;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.etcd.rpc.WatchRequest;
import io.jangada.etcd.rpc.WatchResponse;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Clients that keep their revisions, caches and locks while the cluster goes back. Their calls do not depend on when
 * that happens, and they judge only the responses. Like Lua, they send only 14 digits of a revision.
 */
final class RestoreClients extends ServiceClient {
    private static final ByteString KEY = bytes("key");
    private static final ByteString LOCK = bytes("lock");
    private static final long TTL_SECONDS = 3;
    private static final long TTL_NANOS = TTL_SECONDS * 1_000_000_000;

    private final Supplier<KvMember> members;
    private final List<Holder> holders = new ArrayList<>();
    private long highestRevision;
    private long values;
    private long nextLease = 1;
    private long writtenNanos = -1;
    private long lockedNanos = -1;
    private long wentBackNanos;

    /** The time until which a holder can rely on a lease from before {@link #wentBackNanos}. */
    private long earlierLeasesEndNanos;

    RestoreClients(KvCluster cluster, Supplier<KvMember> members) {
        super(cluster);
        this.members = members;
    }

    @Override
    void start() {
        put();
        for (int i = 0; i < 3; i++) {
            holders.add(new Holder());
            holders.get(i).step();
            readForSwap();
        }
        list();
    }

    /** Returns whether a write and a call for the lock that were sent after this time have succeeded. */
    boolean haveProgressSince(long nanos) {
        return Math.min(writtenNanos, lockedNanos) > nanos;
    }

    /** Records that all members have stopped, and that they start a new epoch. */
    void clusterWentBack() {
        wentBackNanos = cluster.now();
        holders.forEach(holder -> earlierLeasesEndNanos = Math.max(earlierLeasesEndNanos, holder.validUntilNanos));
    }

    /** Judges a successful grant or renewal. A second holder is rare, because restored keys block the lock too. */
    private void requireEarlierLeasesEnded(Reply<?> reply) {
        cluster.require(
                reply.sentNanos() <= wentBackNanos || cluster.now() >= earlierLeasesEndNanos,
                "NoEarlyLease",
                () -> reply + ", although an earlier lease lasts until " + earlierLeasesEndNanos / 1_000_000 + " ms");
    }

    private <Q, A> void send(MethodDescriptor<Q, A> method, Q request, Consumer<Reply<A>> then) {
        call(members.get(), SimCall.ROOT, cluster.timeoutNanos() / 2, method, request, then);
    }

    private PutRequest nextPut() {
        return PutRequest.newBuilder()
                .setKey(KEY)
                .setValue(bytes("value " + values++))
                .setPrevKv(true)
                .build();
    }

    private void saw(ResponseHeader header, long least) {
        cluster.require(
                header.getRevision() >= least,
                "NoRevisionReturns",
                () -> "a response has revision " + header.getRevision() + " instead of at least " + least);
        cluster.require(
                rounded(header.getRevision()) == header.getRevision(),
                "FourteenDigits",
                () -> "a client rounds the revision " + header.getRevision());
        highestRevision = Math.max(highestRevision, header.getRevision());
    }

    private static long rounded(long revision) {
        return new BigDecimal(revision, new MathContext(14)).longValue();
    }

    private void put() {
        long least = highestRevision + 1;
        send(KVGrpc.getPutMethod(), nextPut(), reply -> {
            if (reply.isOk()) {
                saw(reply.first().getHeader(), least);
                writtenNanos = reply.sentNanos();
            }
            pause(0.5, this::put);
        });
    }

    /** Reads the key, and passes on the response when it has one. */
    private void read(Consumer<RangeResponse> then) {
        long least = highestRevision;
        send(KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(KEY).build(), reply -> {
            if (reply.isOk()) {
                saw(reply.first().getHeader(), least);
            }
            if (reply.isOk() && reply.first().getKvsCount() > 0) {
                then.accept(reply.first());
            } else {
                pause(0.5, () -> read(then));
            }
        });
    }

    private void readForSwap() {
        read(found -> pause(0.3, () -> swap(found.getKvs(0), chance.below(12))));
    }

    /** Repeats a comparison that has failed, because a repeated revision matches only for a short time. */
    private void swap(KeyValue seen, int repetitions) {
        TxnRequest request = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(KEY)
                        .setTarget(Compare.CompareTarget.MOD)
                        .setModRevision(rounded(seen.getModRevision())))
                .addSuccess(RequestOp.newBuilder().setRequestPut(nextPut()))
                .build();
        send(KVGrpc.getTxnMethod(), request, reply -> {
            boolean swapped = reply.isOk() && reply.first().getSucceeded();
            if (swapped) {
                KeyValue replaced =
                        reply.first().getResponses(0).getResponsePut().getPrevKv();
                cluster.require(
                        replaced.getValue().equals(seen.getValue()),
                        "NoStaleComparison",
                        () -> "a swap has replaced an unknown value of revision " + seen.getModRevision());
            }
            pause(0.3, swapped || repetitions == 0 ? this::readForSwap : () -> swap(seen, repetitions - 1));
        });
    }

    private void list() {
        read(found -> watch(found.getKvs(0), found.getHeader().getRevision()));
    }

    /** Keeps a cache of the key, as an informer of Kubernetes does. Each call watches until its timeout. */
    private void watch(KeyValue cached, long revision) {
        WatchRequest request = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(KEY)
                        .setStartRevision(rounded(revision + 1))
                        .setPrevKv(true))
                .build();
        send(WatchGrpc.getWatchMethod(), request, reply -> {
            KeyValue last = cached;
            for (WatchResponse response : reply.messages()) {
                for (Event event : response.getEventsList()) {
                    cluster.require(
                            !event.hasPrevKv() || event.getPrevKv().equals(last),
                            "NoSkippedChange",
                            () -> "a watch has missed the value before revision "
                                    + event.getKv().getModRevision());
                    last = event.getKv();
                }
            }
            KeyValue next = last;
            boolean compacted = reply.messages().stream().anyMatch(response -> response.getCompactRevision() != 0);
            pause(0.1, compacted ? this::list : () -> watch(next, Math.max(revision, next.getModRevision())));
        });
    }

    /** Competes for the lock. It relies on its lease for the time to live after it has sent the last renewal. */
    private final class Holder {
        private long lease;
        private long validUntilNanos;
        private ByteString key = ByteString.EMPTY;

        void step() {
            pause(0.3, () -> {
                if (cluster.now() >= validUntilNanos) {
                    grant();
                } else if (chance.chance(0.3)) {
                    renew();
                } else if (key.isEmpty()) {
                    lock();
                } else if (chance.chance(0.3)) {
                    unlock();
                } else {
                    step();
                }
            });
        }

        private void grant() {
            key = ByteString.EMPTY;
            lease = nextLease++;
            LeaseGrantRequest request = LeaseGrantRequest.newBuilder()
                    .setID(lease)
                    .setTTL(TTL_SECONDS)
                    .build();
            send(LeaseGrpc.getLeaseGrantMethod(), request, reply -> {
                confirm(reply, reply.isOk());
                step();
            });
        }

        private void renew() {
            LeaseKeepAliveRequest request =
                    LeaseKeepAliveRequest.newBuilder().setID(lease).build();
            send(LeaseGrpc.getLeaseKeepAliveMethod(), request, reply -> {
                if (!reply.messages().isEmpty()) {
                    confirm(reply, reply.first().getTTL() > 0);
                    requireSoleHolder();
                }
                step();
            });
        }

        private void confirm(Reply<?> reply, boolean valid) {
            validUntilNanos = valid ? reply.sentNanos() + TTL_NANOS : 0;
            if (valid) {
                requireEarlierLeasesEnded(reply);
            }
        }

        private void lock() {
            LockRequest request =
                    LockRequest.newBuilder().setName(LOCK).setLease(lease).build();
            send(LockGrpc.getLockMethod(), request, reply -> {
                if (reply.isOk()) {
                    key = reply.first().getKey();
                    lockedNanos = reply.sentNanos();
                    requireSoleHolder();
                }
                step();
            });
        }

        private void unlock() {
            UnlockRequest request = UnlockRequest.newBuilder().setKey(key).build();
            key = ByteString.EMPTY;
            send(LockGrpc.getUnlockMethod(), request, reply -> {
                // A release with an unknown outcome could end the next turn of this lease.
                validUntilNanos = reply.isOk() ? validUntilNanos : 0;
                step();
            });
        }

        private boolean holds() {
            return !key.isEmpty() && cluster.now() < validUntilNanos;
        }

        private void requireSoleHolder() {
            List<Long> leases = holders.stream()
                    .filter(Holder::holds)
                    .map(each -> each.lease)
                    .toList();
            cluster.require(leases.size() < 2, "NoSecondHolder", () -> "the leases " + leases + " hold the lock");
        }
    }
}
