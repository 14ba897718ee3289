package io.jangada.server.api;

import static io.jangada.server.api.ManyResponsesTest.await;
import static io.jangada.server.api.TestUsers.bytes;
import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.etcd.election.ElectionGrpc;
import io.jangada.etcd.election.LeaderRequest;
import io.jangada.etcd.lock.LockGrpc;
import io.jangada.etcd.lock.LockRequest;
import io.jangada.etcd.rpc.AuthGrpc;
import io.jangada.etcd.rpc.AuthUserAddRequest;
import io.jangada.etcd.rpc.Compare;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.LeaseKeepAliveRequest;
import io.jangada.etcd.rpc.LeaseKeepAliveResponse;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RangeResponse;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.TxnRequest;
import io.jangada.etcd.rpc.TxnResponse;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.engine.Engine;
import io.jangada.kv.engine.MemoryEngine;
import io.jangada.kv.engine.Snapshot;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.LeaseGrantRequest;
import io.jangada.kv.model.Permission;
import io.jangada.server.api.call.ReadPool;
import java.lang.ref.WeakReference;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that small requests which cause much work delay no ordinary ones, and that the work ends with its call. */
class CostlyReadsTest {
    private static final int KEYS = 300;
    private static final int VALUE_BYTES = 10_000;
    private static final RangeRequest ALL = RangeRequest.newBuilder()
            .setKey(bytes("a/"))
            .setRangeEnd(bytes("a0"))
            .build();
    private static final RangeRequest FIRST = ALL.toBuilder().setLimit(1).build();
    private static final RangeRequest SORTED = FIRST.toBuilder()
            .setSortTarget(RangeRequest.SortTarget.VALUE)
            .setSortOrder(RangeRequest.SortOrder.ASCEND)
            .build();

    private final CountDownLatch released = new CountDownLatch(1);
    private final AtomicInteger valuesRead = new AtomicInteger();
    private volatile Runnable atEachValue = () -> {};
    private final TestPort port = new TestPort(KeyValueStore.open(countingEngine()));
    private final ReadPool threads = port.backend().readPool();
    private final ManagedChannel channel =
            NettyChannelBuilder.forTarget(port.authority()).usePlaintext().build();
    private final KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel);
    private final KVGrpc.KVFutureStub async = KVGrpc.newFutureStub(channel);

    @BeforeEach
    void fill() {
        for (int i = 0; i < KEYS; i += 100) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int key = i; key < i + 100; key++) {
                txn.addSuccessBuilder()
                        .getRequestPutBuilder()
                        .setKey(bytes("a/" + key))
                        .setValue(ByteString.copyFrom(new byte[VALUE_BYTES]));
            }
            kv.txn(txn.build());
        }
    }

    @AfterEach
    void close() throws InterruptedException {
        channel.shutdownNow();
        releaseThreads();
        port.close();
    }

    @Test
    void aReadThatTimesOutLeavesTheQueue() {
        block(threads.small());
        KVGrpc.KVBlockingStub hasty =
                port.clientWithDeadline(Duration.ofSeconds(1)).build(KVGrpc.KVBlockingStub.class);
        assertThatThrownBy(() -> hasty.range(FIRST)).hasMessageContaining("too many requests");
        assertThat(threads.small().getQueue()).isEmpty();
    }

    /** The timer of a read refers to its request. */
    @Test
    void aReadThatTheQueueRejectsLeavesNoTimer() {
        block(threads.small());
        while (threads.small().getQueue().remainingCapacity() > 0) {
            threads.small().execute(() -> {});
        }
        List<WeakReference<Runnable>> rejected = new CopyOnWriteArrayList<>();
        var reject = threads.small().getRejectedExecutionHandler();
        threads.small().setRejectedExecutionHandler((task, pool) -> {
            rejected.add(new WeakReference<>(task));
            reject.rejectedExecution(task, pool);
        });
        assertThatThrownBy(() -> kv.range(FIRST)).hasMessageContaining("too many requests");
        // The event loop removes a canceled timer before it serves the next call.
        get();
        // Java can skip a requested collection while a thread is in a critical region of JNI.
        for (var marker = new WeakReference<>(new Object()); marker.get() != null; ) {
            System.gc();
        }
        assertThat(rejected).singleElement().matches(task -> task.get() == null);
    }

    static Stream<TxnRequest> costlyTransactions() {
        Compare.Builder compare = Compare.newBuilder().setKey(ALL.getKey()).setRangeEnd(ALL.getRangeEnd());
        compare.setResult(Compare.CompareResult.GREATER);
        Compare versions = compare.setVersion(0).build();
        Compare values = compare.setTarget(Compare.CompareTarget.VALUE)
                .setValue(ByteString.EMPTY)
                .build();
        return Stream.of(
                repeated(SORTED, 128),
                repeated(ALL.toBuilder().setMinModRevision(1_000).build(), 128),
                repeated(SORTED, 127).toBuilder()
                        .addSuccess(RequestOp.newBuilder()
                                .setRequestPut(PutRequest.newBuilder().setKey(bytes("b"))))
                        .build(),
                TxnRequest.newBuilder().addAllCompare(nCopies(128, versions)).build(),
                TxnRequest.newBuilder().addAllCompare(nCopies(2, values)).build());
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("costlyTransactions")
    void aCostlyTransactionLeavesTheThreadsForSmallReads(TxnRequest txn) throws InterruptedException {
        assertMovesToLargeThreads(() -> async.txn(txn));
        assertThat(valuesRead.get()).isLessThan(KEYS);
    }

    @Test
    void aSlowTransactionLeavesTheThreadsForSmallReads() throws InterruptedException {
        atEachValue = () -> Uninterruptibles.sleepUninterruptibly(150, TimeUnit.MILLISECONDS);
        assertMovesToLargeThreads(() -> async.txn(repeated(FIRST, 2)));
    }

    @Test
    void theSearchForALeaderLeavesTheThreadsForSmallReads() throws InterruptedException {
        LeaderRequest request = LeaderRequest.newBuilder().setName(bytes("a")).build();
        assertMovesToLargeThreads(() -> ElectionGrpc.newFutureStub(channel).leader(request));
    }

    @Test
    void locksAndObserversOfManyKeysLeaveTheThreadsForSmallReads() throws InterruptedException {
        for (int i = 0; i < 100; i++) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int key = 0; key < 100; key++) {
                txn.addSuccessBuilder().getRequestPutBuilder().setKey(bytes("a/" + i + "/" + key));
            }
            kv.txn(txn.build());
        }
        block(threads.large());
        ElectionGrpc.newStub(channel)
                .observe(LeaderRequest.newBuilder().setName(bytes("a")).build(), new Received<>());
        LockGrpc.newStub(channel)
                .lock(LockRequest.newBuilder().setName(bytes("a")).build(), new Received<>());
        await("two large reads", () -> threads.large().getQueue().size() == 2);
        assertThat(threads.small().getTaskCount()).isZero();
    }

    private void assertMovesToLargeThreads(Supplier<Future<?>> start) throws InterruptedException {
        block(threads.large());
        Future<?> costly = start.get();
        await(
                "a large read",
                () -> costly.isDone() || !threads.large().getQueue().isEmpty());
        assertThat(costly.isDone()).isFalse();
        assertThat(kv.range(FIRST).getKvsCount()).isEqualTo(1);
    }

    @Test
    void aCostlyReadHasTheUsualResponse() {
        RangeResponse sorted = kv.range(SORTED);
        assertThat(sorted.getCount()).isEqualTo(KEYS);
        assertThat(sorted.getKvsList()).isEqualTo(kv.range(FIRST).getKvsList());
        assertThat(kv.txn(repeated(SORTED, 3)).getResponsesList())
                .hasSize(3)
                .allMatch(one -> one.getResponseRange().getKvsList().equals(sorted.getKvsList()));
    }

    @Test
    void aReadEndsWhenItsCallIsCanceled() throws InterruptedException {
        startAndPause(async).cancel(true);
        // The server sees the cancellation before the next call of the connection.
        get();
        assertEndsAtOnce();
    }

    @Test
    void aRunningReadOutlastsItsDeadlineWhileItsClientWaits() throws Exception {
        Duration timeout = Duration.ofSeconds(5);
        Future<TxnResponse> late =
                startAndPause(port.clientWithDeadline(timeout).build(KVGrpc.KVFutureStub.class));
        Thread.sleep(timeout);
        released.countDown();
        assertThat(late.get().getResponsesCount()).isEqualTo(128);
    }

    private Future<TxnResponse> startAndPause(KVGrpc.KVFutureStub client) throws InterruptedException {
        atEachValue = () -> {
            if (valuesRead.get() == 2 * KEYS) {
                Uninterruptibles.awaitUninterruptibly(released);
            }
        };
        Future<TxnResponse> call = client.txn(repeated(SORTED, 128));
        await("a running read", () -> valuesRead.get() == 2 * KEYS);
        return call;
    }

    private void assertEndsAtOnce() throws InterruptedException {
        releaseThreads();
        assertThat(valuesRead.get()).isEqualTo(2 * KEYS);
    }

    private void releaseThreads() throws InterruptedException {
        released.countDown();
        await(
                "idle threads",
                () -> threads.small().getActiveCount() + threads.large().getActiveCount() == 0);
    }

    @Test
    void aRenewalWaitsForNoThread() throws InterruptedException {
        TestUsers users = new TestUsers(port);
        users.add("u", Permission.Type.READWRITE, "a");
        users.apply(new LeaseGrantRequest(7, 100));
        users.apply(new io.jangada.kv.model.PutRequest(Bytes.of("a"), Bytes.EMPTY, 7, false, false, false));
        for (ThreadPoolExecutor pool : List.of(threads.small(), threads.large(), threads.parts())) {
            block(pool);
        }
        Received<LeaseKeepAliveResponse> received = new Received<>();
        users.client("u", LeaseGrpc.LeaseStub.class)
                .leaseKeepAlive(received)
                .onNext(LeaseKeepAliveRequest.newBuilder().setID(7).build());
        assertThat(received.next().getTTL()).isEqualTo(100);
    }

    @Test
    void aCanceledCallLeavesTheQueueOfPasswords() throws Exception {
        AuthGrpc.AuthFutureStub auth = AuthGrpc.newFutureStub(channel);
        AuthUserAddRequest.Builder user = AuthUserAddRequest.newBuilder().setPassword("secret");
        List<Future<?>> calls = new ArrayList<>();
        port.beforeDedicatedTask = () -> Uninterruptibles.awaitUninterruptibly(released);
        for (int i = 0; i < 50; i++) {
            calls.add(auth.userAdd(user.setName("u" + i).build()));
        }
        get();
        calls.forEach(call -> call.cancel(true));
        get();
        released.countDown();
        auth.userAdd(user.setName("last").build()).get();
        assertThat(port.store().auth().users()).containsOnlyKeys("last");
    }

    private void get() {
        kv.range(RangeRequest.newBuilder().setKey(bytes("none")).build());
    }

    private static TxnRequest repeated(RangeRequest range, int count) {
        RequestOp step = RequestOp.newBuilder().setRequestRange(range).build();
        return TxnRequest.newBuilder().addAllSuccess(nCopies(count, step)).build();
    }

    private void block(ThreadPoolExecutor pool) {
        TestPort.block(pool, released);
    }

    private Engine countingEngine() {
        UnaryOperator<Object> count = result -> {
            if (result instanceof byte[] value && value.length == VALUE_BYTES) {
                valuesRead.incrementAndGet();
                atEachValue.run();
            }
            return result;
        };
        return withResults(
                Engine.class,
                new MemoryEngine(),
                result -> result instanceof Snapshot view ? withResults(Snapshot.class, view, count) : result);
    }

    /** Returns an object that passes each result of the target through a function. */
    private static <T> T withResults(Class<T> type, T target, UnaryOperator<Object> change) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> change.apply(method.invoke(target, arguments))));
    }
}
