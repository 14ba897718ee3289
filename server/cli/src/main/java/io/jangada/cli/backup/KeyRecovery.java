package io.jangada.cli.backup;

import com.google.protobuf.ByteString;
import io.jangada.backup.read.ReplayReport;
import io.jangada.cli.client.ClientException;
import io.jangada.cli.client.ClusterClient;
import io.jangada.cli.client.ErrorAdvice;
import io.jangada.etcd.rpc.Compare;
import io.jangada.etcd.rpc.DeleteRangeRequest;
import io.jangada.etcd.rpc.LeaseTimeToLiveRequest;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeResponse;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.TxnRequest;
import io.jangada.etcd.rpc.TxnResponse;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KeyValue;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.RangeRequest;
import io.jangada.kv.model.RangeScan;
import io.jangada.server.net.ServerError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Compares a range of keys in a running cluster with an earlier state, and puts that state back. Not thread-safe. */
public final class KeyRecovery {
    /** Pages and transactions are small, because values can be large. */
    private static final int PAGE_KEYS = 64;

    private static final int BATCH_KEYS = 32;
    private static final int BATCH_BYTES = 256 << 10;
    private static final String CHANGED = "not written (changed meanwhile)";
    private static final List<String> TOO_LARGE = List.of(ServerError.REQUEST_TOO_LARGE.text(), "larger than max");

    /** With these errors and those of size, nothing was written, and other keys can still succeed. */
    private static final List<KvError> REJECTIONS =
            List.of(KvError.TOO_MANY_OPS, KvError.LEASE_NOT_FOUND, KvError.PERMISSION_DENIED);

    /** How a key differs, and what happens to it. */
    public enum Action {
        RECREATE("recreate", true),
        OVERWRITE("overwrite", true),
        DETACH("write without its lease", true),
        DELETE("delete (new)", true),
        KEEP("keep (new)", false),
        SKIP("skip (its lease has ended)", false);

        private final String text;
        private final boolean writes;

        Action(String text, boolean writes) {
            this.text = text;
            this.writes = writes;
        }

        public String text() {
            return text;
        }

        public boolean writes() {
            return writes;
        }
    }

    /** A key that differs, with the revision of its last change in the cluster; 0 if the cluster lacks it. */
    public record Difference(Bytes key, Action action, long seenRevision) {}

    private final ClusterClient cluster;
    private final KeyValueStore earlier;
    private final Map<Long, Boolean> liveLeases = new HashMap<>();
    private final boolean dropsEndedLeases;
    private long written;

    public KeyRecovery(ClusterClient cluster, KeyValueStore earlier, boolean dropsEndedLeases) {
        this.cluster = cluster;
        this.earlier = earlier;
        this.dropsEndedLeases = dropsEndedLeases;
    }

    /** Returns the differences in the order of their keys. They contain no values. */
    public List<Difference> compare(ByteString begin, ByteString end, boolean deletesNew, ReplayReport report) {
        List<Difference> found = new ArrayList<>();
        try (RangeScan scan = earlier.scan(RangeRequest.of(bytes(begin), bytes(end)))) {
            KeyValue old = scan.next();
            ByteString from = begin;
            long done = 0;
            RangeResponse page;
            do {
                page = cluster.range(io.jangada.etcd.rpc.RangeRequest.newBuilder()
                        .setKey(from)
                        .setRangeEnd(end)
                        .setLimit(PAGE_KEYS)
                        .build());
                report.progress("Comparing the keys", done, done + page.getCount() + 1);
                done += page.getKvsCount();
                for (var now : page.getKvsList()) {
                    Bytes key = bytes(now.getKey());
                    for (; old != null && old.key().compareTo(key) < 0; old = scan.next()) {
                        found.add(toPutBack(old, 0));
                    }
                    if (old == null || !old.key().equals(key)) {
                        found.add(new Difference(key, deletesNew ? Action.DELETE : Action.KEEP, now.getModRevision()));
                    } else {
                        if ((old.lease() != now.getLease() && !hasEnded(old.lease()))
                                || !old.value().equals(bytes(now.getValue()))) {
                            found.add(toPutBack(old, now.getModRevision()));
                        }
                        old = scan.next();
                    }
                    from = now.getKey().concat(ByteString.copyFrom(new byte[1]));
                }
            } while (page.getMore());
            for (; old != null; old = scan.next()) {
                found.add(toPutBack(old, 0));
            }
        }
        return found;
    }

    /** Without its lease, a key such as a lock would never expire. */
    private Difference toPutBack(KeyValue old, long seenRevision) {
        Action action = hasEnded(old.lease())
                ? dropsEndedLeases ? Action.DETACH : Action.SKIP
                : seenRevision == 0 ? Action.RECREATE : Action.OVERWRITE;
        return new Difference(old.key(), action, seenRevision);
    }

    private boolean hasEnded(long lease) {
        return lease != 0
                && !liveLeases.computeIfAbsent(
                        lease,
                        id -> cluster.timeToLive(LeaseTimeToLiveRequest.newBuilder()
                                                .setID(id)
                                                .build())
                                        .getTTL()
                                >= 0);
    }

    /** Writes each key unless it has changed since the comparison, and reports the others with the reason. */
    public void apply(List<Difference> differences, BiConsumer<Bytes, String> problems, ReplayReport report) {
        List<Difference> batch = new ArrayList<>();
        TxnRequest.Builder all = TxnRequest.newBuilder();
        long bytes = 0;
        for (int i = 0; i < differences.size(); i++) {
            report.progress("Writing the keys", i, differences.size());
            TxnRequest one = guardedWrite(differences.get(i));
            if (batch.size() == BATCH_KEYS || bytes + one.getSerializedSize() > BATCH_BYTES) {
                send(all, batch, problems);
                all.clear();
                batch.clear();
                bytes = 0;
            }
            batch.add(differences.get(i));
            all.addSuccess(RequestOp.newBuilder().setRequestTxn(one));
            bytes += one.getSerializedSize();
        }
        send(all, batch, problems);
    }

    /** Returns the number of keys that are known to be written. */
    public long written() {
        return written;
    }

    private TxnRequest guardedWrite(Difference difference) {
        ByteString key = ByteString.copyFrom(difference.key().array());
        RequestOp.Builder write = RequestOp.newBuilder();
        if (difference.action() == Action.DELETE) {
            write.setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key));
        } else {
            KeyValue old = earlier.range(RangeRequest.of(difference.key(), Bytes.EMPTY))
                    .kvs()
                    .get(0);
            write.setRequestPut(PutRequest.newBuilder()
                    .setKey(key)
                    .setValue(ByteString.copyFrom(old.value().array()))
                    .setLease(difference.action() == Action.DETACH ? 0 : old.lease()));
        }
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(key)
                        .setTarget(Compare.CompareTarget.MOD)
                        .setModRevision(difference.seenRevision()))
                .addSuccess(write)
                .build();
    }

    private void send(TxnRequest.Builder all, List<Difference> batch, BiConsumer<Bytes, String> problems) {
        if (batch.isEmpty()) {
            return;
        }
        TxnResponse response;
        try {
            // The largest values fit only into a transaction without nesting.
            response = cluster.txn(batch.size() == 1 ? all.getSuccess(0).getRequestTxn() : all.build());
        } catch (ClientException e) {
            String rejection = rejection(e, batch);
            if (batch.size() > 1) {
                for (int i = 0; i < batch.size(); i++) {
                    send(TxnRequest.newBuilder().addSuccess(all.getSuccess(i)), List.of(batch.get(i)), problems);
                }
            } else {
                problems.accept(batch.get(0).key(), rejection);
            }
            return;
        }
        for (int i = 0; i < batch.size(); i++) {
            TxnResponse outcome =
                    batch.size() == 1 ? response : response.getResponses(i).getResponseTxn();
            if (outcome.getSucceeded()) {
                written++;
            } else {
                problems.accept(batch.get(i).key(), CHANGED);
            }
        }
    }

    /** Describes a failure that concerns only these keys, and throws any other. */
    private static String rejection(ClientException failure, List<Difference> batch) {
        String message = String.valueOf(failure.getMessage());
        return Stream.concat(TOO_LARGE.stream(), REJECTIONS.stream().map(KvError::text))
                .filter(message::contains)
                .findFirst()
                .map(error -> "not written (" + (error + ". " + ErrorAdvice.of(message)).strip() + ")")
                .orElseThrow(() -> new ClientException(
                        failure.kind(),
                        "Cannot write the keys from " + batch.get(0).key() + " to "
                                + batch.get(batch.size() - 1).key() + ": " + message));
    }

    private static Bytes bytes(ByteString text) {
        return Bytes.wrap(text.toByteArray());
    }
}
