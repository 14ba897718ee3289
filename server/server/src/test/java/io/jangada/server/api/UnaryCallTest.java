package io.jangada.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import com.linecorp.armeria.client.grpc.GrpcClients;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoUtils;
import io.jangada.core.model.NodeId;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.PutResponse;
import io.jangada.server.TestMember;
import io.jangada.server.api.call.UnaryCall;
import io.jangada.server.api.message.GrpcErrors;
import io.jangada.server.config.ClientListeners;
import io.jangada.server.measure.CallCounts;
import io.jangada.server.net.ClientBudget;
import io.jangada.server.net.ClientBudget.Use;
import io.jangada.server.net.HttpAddress;
import io.jangada.server.net.HttpServer;
import io.jangada.server.net.Limit;
import io.jangada.server.net.ServerException;
import io.jangada.server.rpc.CallRules;
import io.jangada.server.rpc.GrpcServices;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that a call ends with an error that explains it, wherever and with whatever exception it fails. */
class UnaryCallTest {
    private final ClientBudget memory = ClientBudget.ofThisMachine();
    private final TestMember member = new TestMember(0, NodeId.of(1));
    private final EventLoopGroup eventLoops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private @Nullable HttpServer server;

    @AfterEach
    void close() {
        Objects.requireNonNull(server).close();
        member.close();
        eventLoops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    @Test
    void errorsOfTheJvmAreReturnedToTheClient() {
        KVGrpc.KVBlockingStub kv = serve(call -> call.reply(() -> {
            throw new StackOverflowError("too deep");
        }));
        assertThatThrownBy(() -> kv.put(PutRequest.getDefaultInstance()))
                .hasMessage("INTERNAL: etcdserver: internal error: java.lang.StackOverflowError: too deep");
    }

    @Test
    void outOfMemoryRejectsTheCall() {
        KVGrpc.KVBlockingStub kv = serve(call -> call.replyAfter(CompletableFuture.completedFuture(1), one -> {
            throw new OutOfMemoryError("Java heap space");
        }));
        assertThatThrownBy(() -> kv.put(PutRequest.getDefaultInstance()))
                .hasMessage("RESOURCE_EXHAUSTED: etcdserver: too many requests");
    }

    @Test
    void aResponseThatCannotBeEncodedIsReplacedByAnError() throws InterruptedException {
        KVGrpc.KVBlockingStub kv = serve(call -> {
            assertThat(call.charge().tryAdd(Use.WORK, 100)).isTrue();
            call.reply(() -> unencodable(new OutOfMemoryError("Cannot reserve memory")));
        });
        assertThatThrownBy(() -> kv.put(PutRequest.getDefaultInstance()))
                .hasMessage("RESOURCE_EXHAUSTED: etcdserver: too many requests");
        assertMemoryFree();
    }

    @Test
    void anExceptionWhileTheResponseIsEncodedIsReturnedToTheClient() throws InterruptedException {
        KVGrpc.KVBlockingStub kv = serve(call -> {
            assertThat(call.charge().tryAdd(Use.WORK, 100)).isTrue();
            call.reply(() -> unencodable(new IndexOutOfBoundsException("é, 100%")));
        });
        assertThatThrownBy(() -> kv.put(PutRequest.getDefaultInstance()))
                .hasMessage("INTERNAL: etcdserver: internal error: java.lang.IndexOutOfBoundsException: é, 100%");
        assertMemoryFree();
    }

    /** The write has taken effect, so a client must not take the error for a rejection and repeat the write. */
    @Test
    void aWriteWhoseResponseCannotBeEncodedHasAnUnknownOutcome() {
        KVGrpc.KVBlockingStub kv = serve(call -> {
            call.executed();
            call.reply(() -> unencodable(new OutOfMemoryError("Cannot reserve memory")));
        });
        assertThatThrownBy(() -> kv.put(PutRequest.getDefaultInstance()))
                .hasMessage("UNAVAILABLE: etcdserver: request timed out");
    }

    @Test
    void aWriteWhoseResponseGetsNoMemoryInTimeHasAnUnknownOutcome() {
        KVGrpc.KVBlockingStub kv = serve(call -> {
            call.executed();
            call.fail(new ServerException(Limit.MEMORY_WAIT));
        });
        assertThatThrownBy(() -> kv.put(PutRequest.getDefaultInstance()))
                .hasMessage("UNAVAILABLE: etcdserver: request timed out");
    }

    @Test
    void anExceptionBeforeTheCallBeginsIsReturnedToTheClient() {
        KVGrpc.KVBlockingStub kv = serve(call -> {
            throw new NoClassDefFoundError("io/jangada/Missing");
        });
        assertThatThrownBy(() -> kv.put(PutRequest.getDefaultInstance()))
                .hasMessage("INTERNAL: etcdserver: internal error: java.lang.NoClassDefFoundError: io/jangada/Missing");
    }

    /** The server releases the memory shortly after the client has its response. */
    private void assertMemoryFree() throws InterruptedException {
        MemoryLimitsTest.awaitFree(memory);
    }

    @Test
    void onlyTheFirstResponseIsSent() {
        KVGrpc.KVBlockingStub kv = serve(call -> {
            call.reply(PutResponse::getDefaultInstance);
            call.fail(new IllegalStateException("too late"));
            call.reply(PutResponse::getDefaultInstance);
        });
        assertThat(kv.put(PutRequest.getDefaultInstance())).isEqualTo(PutResponse.getDefaultInstance());
    }

    /** Another thread can set the action while the event loop responds. For a lock, the action would release it. */
    @Test
    void aCancelActionThatArrivesAfterTheResponseDoesNotRun() {
        CompletableFuture<Boolean> ran = new CompletableFuture<>();
        KVGrpc.KVBlockingStub kv = serve(call -> {
            call.reply(PutResponse::getDefaultInstance);
            call.whenCancelled(() -> ran.complete(true));
            ran.complete(false);
        });
        assertThat(kv.put(PutRequest.getDefaultInstance())).isEqualTo(PutResponse.getDefaultInstance());
        assertThat(ran.join()).isFalse();
    }

    /** Starts a server whose put calls are handled by this service. */
    private KVGrpc.KVBlockingStub serve(Consumer<UnaryCall<Message>> service) {
        MethodDescriptor<PutRequest, Message> method = KVGrpc.getPutMethod().toBuilder(
                        KVGrpc.getPutMethod().getRequestMarshaller(),
                        ProtoUtils.<Message>marshaller(PutResponse.getDefaultInstance()))
                .build();
        ServerServiceDefinition puts = ServerServiceDefinition.builder(KVGrpc.SERVICE_NAME)
                .addMethod(
                        method,
                        UnaryCall.handler(
                                "put", member.backend(), Duration.ZERO, (request, call) -> service.accept(call)))
                .build();
        GrpcServices services = new GrpcServices(
                name -> puts,
                new CallRules(
                        1 << 20,
                        CompletableFuture::completedFuture,
                        () -> false,
                        () -> true,
                        GrpcErrors::statusOf,
                        new CallCounts(() -> "")));
        server = HttpServer.start(
                eventLoops,
                List.of(new HttpAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        null,
                        HttpAddress.Scope.ALL,
                        ClientListeners.MAX_STREAMS)),
                exchange -> Objects.requireNonNull(services.begin(exchange)),
                memory);
        return GrpcClients.builder("gproto+h2c://127.0.0.1:" + server.port()).build(KVGrpc.KVBlockingStub.class);
    }

    /** Returns a message whose encoding fails, as if no buffer memory were free. */
    private static Message unencodable(Throwable failure) {
        return (Message) Proxy.newProxyInstance(
                Message.class.getClassLoader(), new Class<?>[] {Message.class}, (message, method, arguments) -> {
                    if (method.getName().equals("getSerializedSize")) {
                        return 100_000;
                    }
                    throw failure;
                });
    }
}
