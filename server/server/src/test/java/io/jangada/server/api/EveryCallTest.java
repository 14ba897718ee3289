package io.jangada.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.linecorp.armeria.client.ClientFactory;
import com.linecorp.armeria.client.ConnectionPoolListener;
import com.linecorp.armeria.client.ConnectionPoolListenerWrapper;
import com.linecorp.armeria.client.WebClient;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpRequestWriter;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.SessionProtocol;
import io.grpc.StatusRuntimeException;
import io.jangada.api.error.NotLeaderException;
import io.jangada.core.model.NodeId;
import io.jangada.etcd.rpc.Compare;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.PutResponse;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.TxnRequest;
import io.netty.util.AttributeMap;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that each call ends with a response that etcd's clients understand, whatever other calls do. */
class EveryCallTest {
    private static final PutRequest PUT =
            PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
    private static final RangeRequest SERIALIZABLE = RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("a"))
            .setSerializable(true)
            .build();

    private static final String TOO_MANY_OPERATIONS = "etcdserver: too many operations in txn request";

    private final TestPort port = new TestPort();
    private final AtomicInteger connections = new AtomicInteger();

    /** All calls share one connection. */
    private final ClientFactory connection = ClientFactory.builder()
            .connectionPoolListener(new ConnectionPoolListenerWrapper(ConnectionPoolListener.noop()) {
                @Override
                public void connectionOpen(
                        SessionProtocol protocol,
                        InetSocketAddress remote,
                        InetSocketAddress local,
                        AttributeMap attributes) {
                    connections.incrementAndGet();
                }
            })
            .build();

    private final KVGrpc.KVBlockingStub kv = port.client().factory(connection).build(KVGrpc.KVBlockingStub.class);
    private final KVGrpc.KVFutureStub calls = port.client().factory(connection).build(KVGrpc.KVFutureStub.class);

    @AfterEach
    void close() {
        connection.close();
        port.close();
    }

    @Test
    void aStoppingServerFinishesCallsInProgressAndRejectsNewOnes() throws Exception {
        port.node().lead(NodeId.NONE, 4);
        port.node().failNext(new NotLeaderException(NodeId.NONE));
        ListenableFuture<PutResponse> waiting = calls.put(PUT);
        FrameClient.await(() -> port.node().calls() > 0);
        Thread stop = new Thread(port::stopAfterAllCalls, "stop");
        stop.start();
        assertThatThrownBy(() -> {
                    while (true) {
                        kv.range(SERIALIZABLE);
                    }
                })
                .hasMessageStartingWith("UNAVAILABLE");
        port.node().lead(TestPort.SELF, 5);
        assertThat(waiting.get().getHeader().getRevision()).isEqualTo(2);
        stop.join();
    }

    @Test
    void aCallThatNeedsMoreThanTwoSecondsFailsWhenTheServerStops() throws Exception {
        port.node().hangNext();
        ListenableFuture<PutResponse> hanging = calls.put(PUT);
        FrameClient.await(() -> port.node().calls() > 0);
        port.stop();
        assertThatThrownBy(hanging::get)
                .cause()
                .isInstanceOfSatisfying(StatusRuntimeException.class, EveryCallTest::assertStopped);
    }

    private static void assertStopped(StatusRuntimeException failure) {
        assertThat(failure).hasMessage("UNAVAILABLE: etcdserver: server stopped");
    }

    /** HTTP servers commonly close a connection, with all its calls, after some hundred resets per minute. */
    @Test
    void clientsMayCancelAnyNumberOfCalls() {
        for (int i = 0; i < 50; i++) {
            List<ListenableFuture<PutResponse>> cancelled = new ArrayList<>();
            for (int j = 0; j < 20; j++) {
                port.node().hangNext();
                cancelled.add(calls.put(PUT));
            }
            kv.range(SERIALIZABLE);
            cancelled.forEach(call -> call.cancel(true));
        }
        kv.range(SERIALIZABLE);
        assertThat(connections).hasValue(1);
    }

    @Test
    void oversizedRequestsDoNotEndTheConnection() {
        WebClient web = web();
        for (int i = 0; i < 500; i++) {
            HttpRequestWriter oversized = HttpRequest.streaming(headers("KV/Put"));
            oversized.write(HttpData.wrap(new byte[] {0, 1, 0, 0, 0, 0}));
            assertThat(web.execute(oversized).aggregate().join().headers().get("grpc-message"))
                    .isEqualTo("grpc: received message larger than max (16777216 vs. 2097152)");
        }
        kv.range(SERIALIZABLE);
        assertThat(connections).hasValue(1);
    }

    @Test
    void nestedTransactionsAreParsedUpToTheAllowedDepth() throws IOException {
        // The deep branch is not executed, because the client could not read a response of that depth.
        TxnRequest deep = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(PUT.getKey())
                        .setTarget(Compare.CompareTarget.VERSION)
                        .setVersion(1))
                .addSuccess(RequestOp.newBuilder().setRequestTxn(nested(120)))
                .build();
        assertThat(kv.txn(deep).getSucceeded()).isFalse();
        assertThat(messageOf("KV/Txn", nested(129).toByteArray())).isEqualTo(TOO_MANY_OPERATIONS);
        assertThat(messageOf("KV/Txn", nestedBytes(3_000))).isEqualTo(TOO_MANY_OPERATIONS);
    }

    @Test
    void onlyATransactionThatWritesIsLimitedInItsComparesOfValues() {
        Compare one = Compare.newBuilder()
                .setKey(PUT.getKey())
                .setTarget(Compare.CompareTarget.VALUE)
                .build();
        Compare range =
                one.toBuilder().setRangeEnd(ByteString.copyFromUtf8("z")).build();
        RequestOp write = RequestOp.newBuilder().setRequestPut(PUT).build();
        RequestOp read = RequestOp.newBuilder().setRequestRange(SERIALIZABLE).build();

        assertThat(kv.txn(comparing(one, 50, 20, write)).hasHeader()).isTrue();
        assertThat(kv.txn(comparing(range, 20, 1, write)).hasHeader()).isTrue();
        assertThat(kv.txn(comparing(range, 50, 20, read)).hasHeader()).isTrue();
        assertThatThrownBy(() -> kv.txn(comparing(one, 50, 21, write))).hasMessageContaining(TOO_MANY_OPERATIONS);
        assertThatThrownBy(() -> kv.txn(comparing(range, 21, 1, write))).hasMessageContaining(TOO_MANY_OPERATIONS);
    }

    private static TxnRequest comparing(Compare compare, int compares, int transactions, RequestOp last) {
        var inner = TxnRequest.newBuilder().addAllCompare(Collections.nCopies(compares, compare));
        RequestOp nested = RequestOp.newBuilder().setRequestTxn(inner).build();
        return TxnRequest.newBuilder()
                .addAllSuccess(Collections.nCopies(transactions, nested))
                .addSuccess(last)
                .build();
    }

    private static TxnRequest nested(int depth) {
        TxnRequest txn = TxnRequest.getDefaultInstance();
        for (int i = 1; i < depth; i++) {
            txn = TxnRequest.newBuilder()
                    .addSuccess(RequestOp.newBuilder().setRequestTxn(txn))
                    .build();
        }
        return txn;
    }

    /** Encodes a transaction that is too deep for Protobuf's recursive encoder. */
    private static byte[] nestedBytes(int depth) throws IOException {
        byte[] txn = {};
        for (int i = 1; i < depth; i++) {
            txn = field(TxnRequest.SUCCESS_FIELD_NUMBER, field(RequestOp.REQUEST_TXN_FIELD_NUMBER, txn));
        }
        return txn;
    }

    private static byte[] field(int number, byte[] content) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream field = CodedOutputStream.newInstance(bytes);
        field.writeByteArray(number, content);
        field.flush();
        return bytes.toByteArray();
    }

    /** Sends the request bytes unchanged and returns the error message of the response. */
    private @Nullable String messageOf(String method, byte[] request) {
        HttpData frame = HttpData.wrap(ByteBuffer.allocate(5 + request.length)
                .put((byte) 0)
                .putInt(request.length)
                .put(request)
                .array());
        return web().execute(HttpRequest.of(headers(method), frame))
                .aggregate()
                .join()
                .headers()
                .get("grpc-message");
    }

    private WebClient web() {
        return WebClient.builder("h2c://" + port.authority())
                .factory(connection)
                .build();
    }

    private static RequestHeaders headers(String method) {
        return RequestHeaders.builder(HttpMethod.POST, "/etcdserverpb." + method)
                .contentType(MediaType.parse("application/grpc+proto"))
                .build();
    }
}
