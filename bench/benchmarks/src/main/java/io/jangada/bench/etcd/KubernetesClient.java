package io.jangada.bench.etcd;

import com.google.protobuf.ByteString;
import io.jangada.bench.measure.Load;
import io.jangada.cli.load.ClosedLoop;
import io.jangada.cli.load.Latencies;
import io.jangada.etcd.rpc.PutResponse;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RangeResponse;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.TxnRequest;
import io.jangada.etcd.rpc.TxnResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Executes each {@link KubernetesLoad} through the connection to the leader, and checks all answers. */
final class KubernetesClient {
    private static final int PAGE_KEYS = 500;
    private static final int PUTS_IN_A_TRANSACTION = 100;
    private static final int FILLING_CLIENTS = 4;
    private static final int SMALL_KEYS = 20_000;
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final EtcdClient client;
    private final KubernetesKeys keys;

    KubernetesClient(EtcdClient client, KubernetesKeys keys) {
        this.client = client;
        this.keys = keys;
    }

    void createKeys() throws InterruptedException {
        int transactions = (keys.count() + PUTS_IN_A_TRANSACTION - 1) / PUTS_IN_A_TRANSACTION;
        ClosedLoop.counted(
                        (sender, number) -> create((int) (number * FILLING_CLIENTS + sender) * PUTS_IN_A_TRANSACTION),
                        FILLING_CLIENTS,
                        transactions)
                .await();
    }

    /**
     * Executes a load and waits for its end.
     *
     * @throws IllegalStateException if a request fails or an answer is wrong
     */
    Load.Result run(KubernetesLoad load, Duration time) throws InterruptedException {
        return Load.Result.of(
                switch (load) {
                    case UPDATE, UPDATE_1 -> new WatchedUpdates(client, keys, load.clients, time, true).await();
                    case GET, GET_1 ->
                        repeat(() -> get(ThreadLocalRandom.current().nextInt(keys.count())), load, time);
                    case LIST -> repeat(this::list, load, time);
                    case PAGE -> repeat(this::randomPage, load, time);
                    case COUNT -> repeat(this::count, load, time);
                    case FIRST_PAGE -> repeat(() -> page(KubernetesKeys.START, 0, 1, 0), load, time);
                    case LEASE ->
                        RenewalLoad.run(
                                client.leader(),
                                load.clients,
                                renewal -> ClosedLoop.timed(renewal, load.clients, time));
                    case SMALL_PUT -> smallPuts(load, time);
                });
    }

    private static Latencies.Summary repeat(Supplier<CompletableFuture<?>> request, KubernetesLoad load, Duration time)
            throws InterruptedException {
        return ClosedLoop.timed((sender, number) -> request.get(), load.clients, time)
                .await();
    }

    private CompletableFuture<?> create(int from) {
        int to = Math.min(keys.count(), from + PUTS_IN_A_TRANSACTION);
        TxnRequest.Builder puts = TxnRequest.newBuilder();
        for (int number = from; number < to; number++) {
            puts.addSuccess(RequestOp.newBuilder()
                    .setRequestPut(EtcdRequest.put(KubernetesKeys.key(number), keys.nextValue(number))));
        }
        return client.leader()
                .call(EtcdRequest.TXN_PATH, puts.build(), TxnResponse.parser())
                .thenAccept(answer -> {
                    for (int number = from; number < to; number++) {
                        keys.written(number, answer.getHeader().getRevision());
                    }
                });
    }

    CompletableFuture<?> get(int number) {
        return range(RangeRequest.newBuilder().setKey(KubernetesKeys.key(number)))
                .thenAccept(answer -> keys.checkRange(answer, number, number + 1, 1));
    }

    private CompletableFuture<?> list() {
        CompletableFuture<?> done = new CompletableFuture<>();
        continueList(KubernetesKeys.START, 0, 0, done);
        return done;
    }

    /** Reads the remaining pages. The revision is 0 for the first page. */
    private void continueList(ByteString start, int from, long revision, CompletableFuture<?> done) {
        page(start, from, PAGE_KEYS, revision).whenComplete((answer, problem) -> {
            if (problem != null) {
                done.completeExceptionally(problem);
            } else if (answer.getMore()) {
                ByteString next = answer.getKvs(PAGE_KEYS - 1).getKey().concat(ZERO);
                continueList(
                        next,
                        from + PAGE_KEYS,
                        revision == 0 ? answer.getHeader().getRevision() : revision,
                        done);
            } else {
                done.complete(null);
            }
        });
    }

    CompletableFuture<?> randomPage() {
        int from = ThreadLocalRandom.current().nextInt(Math.max(1, keys.count() - PAGE_KEYS + 1));
        return page(KubernetesKeys.key(from), from, PAGE_KEYS, 0);
    }

    /** Reads a page while other clients change its keys, so that only their number is known. */
    CompletableFuture<?> changingPage() {
        int from = ThreadLocalRandom.current().nextInt(keys.count());
        return range(RangeRequest.newBuilder()
                        .setKey(KubernetesKeys.key(from))
                        .setRangeEnd(KubernetesKeys.END)
                        .setLimit(PAGE_KEYS))
                .thenAccept(answer -> Answers.requireEqual(
                        "the number of returned keys", answer.getKvsCount(), Math.min(PAGE_KEYS, keys.count() - from)));
    }

    private CompletableFuture<RangeResponse> page(ByteString start, int from, int limit, long revision) {
        RangeRequest.Builder request = RangeRequest.newBuilder()
                .setKey(start)
                .setRangeEnd(KubernetesKeys.END)
                .setLimit(limit)
                .setRevision(revision);
        return range(request).thenApply(answer -> {
            keys.checkRange(answer, from, keys.count(), limit);
            return answer;
        });
    }

    private CompletableFuture<?> count() {
        RangeRequest.Builder request = RangeRequest.newBuilder()
                .setKey(KubernetesKeys.START)
                .setRangeEnd(KubernetesKeys.END)
                .setCountOnly(true);
        return range(request).thenAccept(answer -> Answers.requireEqual("the count", answer.getCount(), keys.count()));
    }

    private CompletableFuture<RangeResponse> range(RangeRequest.Builder request) {
        return client.leader().call(EtcdRequest.RANGE_PATH, request.build(), RangeResponse.parser());
    }

    private Latencies.Summary smallPuts(KubernetesLoad load, Duration time) throws InterruptedException {
        AtomicLong lowest = new AtomicLong(Long.MAX_VALUE);
        AtomicLong highest = new AtomicLong();
        Latencies.Summary summary = repeat(
                () -> smallPut().thenAccept(answer -> {
                    lowest.accumulateAndGet(answer.getHeader().getRevision(), Math::min);
                    highest.accumulateAndGet(answer.getHeader().getRevision(), Math::max);
                }),
                load,
                time);
        Answers.requireEqual(
                "the number of new revisions",
                highest.get() - lowest.get() + 1,
                summary.nanos().getTotalCount());
        return summary;
    }

    private CompletableFuture<PutResponse> smallPut() {
        ByteString key = EtcdClient.key(ThreadLocalRandom.current().nextInt(SMALL_KEYS));
        client.compactions().countWrite(Load.SMALL, Compactions.NO_WATCH);
        return client.leader()
                .call(
                        EtcdRequest.PUT_PATH,
                        EtcdRequest.put(key, EtcdClient.randomValue(Load.SMALL)),
                        PutResponse.parser());
    }
}
