package io.jangada.bench.etcd;

import com.google.protobuf.ByteString;
import io.jangada.cli.load.ClosedLoop;
import io.jangada.cli.load.Latencies;
import io.jangada.etcd.rpc.Compare;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.TxnRequest;
import io.jangada.etcd.rpc.TxnResponse;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchRequest;
import io.jangada.etcd.rpc.WatchResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/** A running load of conditional updates, and one watch of all keys with {@code prev_kv}. Thread-safe. */
final class WatchedUpdates {
    private final EtcdClient client;
    private final KubernetesKeys keys;
    private final int clients;
    private final boolean compacts;
    private final UpdateEvents events;
    private final GrpcConnection.Stream watch;
    private final long firstRevision;
    private final long beginNanos;
    private final AtomicLong completed = new AtomicLong();
    private final AtomicLong lastRevision = new AtomicLong();
    private final ClosedLoop loop;
    private volatile boolean failed;

    /**
     * Creates the watch and starts the load.
     *
     * @param compacts whether the updates count for the interval of {@link Compactions}
     */
    WatchedUpdates(EtcdClient client, KubernetesKeys keys, int clients, Duration duration, boolean compacts) {
        this.client = client;
        this.keys = keys;
        this.clients = clients;
        this.compacts = compacts;
        UpdateEvents received = new UpdateEvents(keys);
        events = received;
        watch = client.leader().stream(
                "/etcdserverpb.Watch/Watch", bytes -> received.accept(Answers.decode(WatchResponse.parser(), bytes)));
        watch.send(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(KubernetesKeys.START)
                        .setRangeEnd(KubernetesKeys.END)
                        .setPrevKv(true))
                .build());
        firstRevision = watch.await(events.created());
        beginNanos = System.nanoTime();
        loop = ClosedLoop.timed((number, _) -> update(number), clients, duration);
    }

    long completed() {
        return completed.get();
    }

    long lastRevision() {
        return lastRevision.get();
    }

    long watchedRevision() {
        return events.revision();
    }

    boolean hasFailed() {
        return failed || watch.hasFailed();
    }

    /** Ends the load early. Call {@link #await} after this. */
    void stop() throws InterruptedException {
        loop.stop();
    }

    /** Waits for the end of the load and for all its events. The rate includes the time until the last event. */
    Latencies.Summary await() throws InterruptedException {
        try (watch) {
            Latencies.Summary summary = loop.await();
            Answers.requireEqual("the number of new revisions", lastRevision() - firstRevision, completed());
            watch.await(events.expect(lastRevision()));
            return new Latencies.Summary(summary.nanos(), (System.nanoTime() - beginNanos) / 1e9);
        }
    }

    /** Each client has its own keys, so each comparison must succeed. */
    private CompletableFuture<?> update(int sender) {
        int ownKeys = (keys.count() - sender + clients - 1) / clients;
        int number = sender + clients * ThreadLocalRandom.current().nextInt(ownKeys);
        ByteString key = KubernetesKeys.key(number);
        TxnRequest request = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(key)
                        .setTarget(Compare.CompareTarget.MOD)
                        .setResult(Compare.CompareResult.EQUAL)
                        .setModRevision(keys.revision(number)))
                .addSuccess(RequestOp.newBuilder().setRequestPut(EtcdRequest.put(key, keys.nextValue(number))))
                .addFailure(RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder().setKey(key)))
                .build();
        if (compacts) {
            client.compactions().countWrite(keys.valueBytes(), events::revision);
        }
        return client.leader()
                .call(EtcdRequest.TXN_PATH, request, TxnResponse.parser())
                .thenAccept(answer -> {
                    Answers.require(answer.getSucceeded(), "the comparison with the current mod revision has failed");
                    keys.written(number, answer.getHeader().getRevision());
                    lastRevision.accumulateAndGet(answer.getHeader().getRevision(), Math::max);
                    completed.incrementAndGet();
                })
                .whenComplete((_, problem) -> {
                    if (problem != null) {
                        failed = true;
                    }
                });
    }
}
