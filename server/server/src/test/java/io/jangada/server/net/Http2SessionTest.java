package io.jangada.server.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.etcd.rpc.WatchRequest;
import io.jangada.server.config.WebOrigins;
import io.jangada.server.measure.CallCounts;
import io.jangada.server.rpc.CallRules;
import io.jangada.server.rpc.GrpcServices;
import io.jangada.server.rpc.JsonGateway;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class Http2SessionTest {
    private static final char WINDOW = 4;

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final ClientBudget budget = new ClientBudget(256 << 20);
    private int handled;

    private void serve(Routes routes) {
        Turns turns = new Turns(channel.eventLoop());
        Account account = Objects.requireNonNull(budget.open(InetAddress.getLoopbackAddress(), turns::addFirst));
        Input input = new Input(account, turns, channel);
        ConnectionParts client =
                new ConnectionParts(routes, new HttpSessions(), account, turns, new CallWindow(turns), input);
        channel.pipeline().addLast(input, Http2Session.create(client, 20_000));
    }

    private void send(Http2Frames frames) {
        channel.writeInbound(Unpooled.wrappedBuffer(frames.toByteArray()));
        passAll();
    }

    private void passAll() {
        while (channel.isOpen() && !channel.config().isAutoRead()) {
            channel.runPendingTasks();
        }
    }

    /** A timer would keep the stream in memory. */
    @Test
    void noTimerRemainsForARequestThatEndsAfterItsResponse() {
        serve(exchange -> {
            exchange.respond(Response.text(404, ""));
            return Exchange.Listener.NONE;
        });
        send(new Http2Frames().begin().headers(1, "KV/Put"));
        send(new Http2Frames().request(1, new byte[0]));
        assertThat(channel.runScheduledPendingTasks()).isNegative();
        channel.finishAndReleaseAll();
    }

    @Test
    void anIncompleteFrameIsCharged() {
        serve(exchange -> Exchange.Listener.NONE);
        send(new Http2Frames().begin().headers(1, "KV/Put"));
        long before = budget.usedBytes(ClientBudget.Use.REQUESTS);
        byte[] frame = new Http2Frames().data(1, new byte[16_000]).toByteArray();
        channel.writeInbound(Unpooled.wrappedBuffer(frame, 0, 10_000));
        passAll();
        assertThat(budget.usedBytes(ClientBudget.Use.REQUESTS) - before).isEqualTo(10_000);
        Input.closeNow(channel);
        channel.finishAndReleaseAll();
        assertThat(budget.usedBytes(ClientBudget.Use.REQUESTS)).isZero();
    }

    /** A client sends these frames if the end of the stream is still on its way. */
    @ParameterizedTest
    @ValueSource(strings = {"window", "reset", "data"})
    void aLateFrameOfAClosedStreamIsNotCharged(String type) {
        serve(exchange -> Exchange.Listener.NONE);
        send(new Http2Frames().begin().headers(1, "KV/Put").cancel(1));
        send(
                switch (type) {
                    case "window" -> new Http2Frames().window(1, 32_768);
                    case "reset" -> new Http2Frames().cancel(1);
                    default -> new Http2Frames().data(1, new byte[16_000]);
                });
        assertThat(channel.isOpen()).isTrue();
        assertThat(budget.usedBytes(ClientBudget.Use.REQUESTS)).isZero();
        channel.finishAndReleaseAll();
    }

    @Test
    void theConfirmationOfTheSettingsIsNotCharged() {
        serve(exchange -> Exchange.Listener.NONE);
        send(new Http2Frames().begin());
        send(new Http2Frames().confirmSettings());
        assertThat(budget.usedBytes(ClientBudget.Use.REQUESTS)).isZero();
        channel.finishAndReleaseAll();
    }

    @Test
    void bytesThatWaitForMemoryAreCharged() {
        serve(exchange -> Exchange.Listener.NONE);
        send(new Http2Frames().begin().headers(1, "KV/Put"));
        Account other = Objects.requireNonNull(budget.open(InetAddress.getLoopbackAddress(), task -> {}));
        other.charge(limit -> {}).add(ClientBudget.Use.REQUESTS, budget.limitBytes());
        long before = budget.usedBytes(ClientBudget.Use.LASTING);
        byte[] frame = new Http2Frames().data(1, new byte[16_000]).toByteArray();
        channel.writeInbound(Unpooled.wrappedBuffer(frame));
        assertThat(budget.usedBytes(ClientBudget.Use.LASTING) - before).isEqualTo(frame.length);
        channel.finishAndReleaseAll();
    }

    @Test
    void aResetAfterTheWaitForMemoryPreventsTheResponse() {
        serve(exchange -> exchange.respond(1 << 20, () -> {
            handled++;
            return new CompletableFuture<>();
        }));
        Charge others = fillBudget();
        send(new Http2Frames().begin().get(1, "/metrics"));
        runTurns();
        assertThat(budget.hasWaiting()).isTrue();
        others.close();
        send(new Http2Frames().cancel(1));
        runTurns();
        assertThat(handled).isZero();
        channel.finishAndReleaseAll();
    }

    @Test
    void aJsonCallMayWaitAgainAfterItsConversion() {
        serveJson(KVGrpc.getPutMethod());
        Charge others = fillBudget();
        send(new Http2Frames().begin().post(1, "/v3/kv/put", "{\"value\":\"" + "AAAA".repeat(3_000) + "\"}"));
        passSeconds(Limit.MEMORY_WAIT.value() - 1);
        others.close();
        others = fillBudget();
        passSeconds(Limit.MEMORY_WAIT.value() - 1);
        assertThat(handled).isZero();
        others.close();
        runTurns();
        assertThat(handled).isOne();
        channel.finishAndReleaseAll();
    }

    /** The service wants no requests. With a closed window, the client is the cause, although nothing is unsent. */
    @ParameterizedTest
    @CsvSource({"65535, 0", "0, 1"})
    void aFullyReceivedStreamIsStalledOnlyIfItsClientCannotReceive(int window, int refusals) {
        serveJson(WatchGrpc.getWatchMethod());
        send(new Http2Frames().begin().setting(WINDOW, window).post(1, "/v3/watch", "{}".repeat(7_000)));
        runTurns();
        assertThat(handled).isOne();
        fillBudget().await(budget.limitBytes(), () -> {});
        passSeconds(2L * Limit.MEMORY_WAIT.value());
        assertThat(budget.refusals(Limit.STALLED_CLIENT)).isEqualTo(refusals);
        assertThat(budget.refusals(Limit.MEMORY_WAIT)).as("the other client").isOne();
        channel.finishAndReleaseAll();
    }

    /** Serves a method that only counts its calls. */
    private <Q, A> void serveJson(MethodDescriptor<Q, A> method) {
        GrpcServices services =
                services(ServerServiceDefinition.builder(Objects.requireNonNull(method.getServiceName()))
                        .addMethod(method, (call, headers) -> {
                            handled++;
                            return new ServerCall.Listener<>() {};
                        })
                        .build());
        serve(exchange -> Objects.requireNonNull(new JsonGateway(services, WebOrigins.NONE).begin(exchange)));
    }

    private static GrpcServices services(ServerServiceDefinition service) {
        return new GrpcServices(
                name -> service,
                new CallRules(
                        100_000,
                        CompletableFuture::completedFuture,
                        () -> false,
                        () -> true,
                        (call, failure) -> Status.INTERNAL,
                        new CallCounts(() -> "")));
    }

    /** Leaves memory for the bytes of requests, but none for work. */
    private Charge fillBudget() {
        Charge others = Objects.requireNonNull(budget.open(InetAddress.getLoopbackAddress(), Runnable::run))
                .charge(limit -> {});
        others.add(ClientBudget.Use.WORK, budget.limitBytes() / 32 * 31);
        return others;
    }

    private void runTurns() {
        do {
            channel.runPendingTasks();
        } while (channel.hasPendingTasks());
    }

    private void passSeconds(long seconds) {
        for (int i = 0; i < seconds * 1_000 / ClientBudget.TICK_MILLIS; i++) {
            runTurns();
            budget.tick();
        }
    }

    @Test
    void aClientMayCancelAllItsCallsAtOnce() {
        serve(exchange -> Exchange.Listener.NONE);
        send(new Http2Frames().begin().headers(1, "KV/Put"));
        Http2Frames resets = new Http2Frames();
        for (int i = 0; i < 20_000; i++) {
            resets.headers(2 * i + 3, "KV/Put").cancel(2 * i + 3);
        }
        send(resets);
        assertThat(channel.isOpen()).isTrue();
        channel.finishAndReleaseAll();
    }

    private static Http2Frames streams(Http2Frames frames, int count) {
        for (int i = 0; i < count; i++) {
            frames.headers(2 * i + 1, "Watch/Watch");
        }
        return frames;
    }

    @ParameterizedTest
    @CsvSource({"settings, 9000, false", "settings, 10, true", "goaway, 9000, false", "priority, 9000, true"})
    void framesThatConcernAllStreamsAreLimited(String type, int streams, boolean accepted) {
        serve(exchange -> Exchange.Listener.NONE);
        send(streams(new Http2Frames().begin(), streams));
        Http2Frames flood = new Http2Frames();
        for (int i = 0; i < 1_000; i++) {
            switch (type) {
                case "settings" -> flood.setting(WINDOW, i % 2);
                case "goaway" -> flood.goAway();
                default -> flood.priority(2 * i + 3, 1);
            }
        }
        send(flood);
        assertThat(budget.refusals(Limit.CONTROL_FRAMES)).isEqualTo(accepted ? 0 : 1);
        assertThat(channel.isOpen()).isEqualTo(accepted);
        channel.finishAndReleaseAll();
    }

    /** Netty visits all streams whenever the window of the connection opens or closes. */
    @Test
    void aWindowThatOpensAndClosesWithEachFrameIsLimited() {
        serve(exchange -> {
            if (exchange.method().equals("GET")) {
                exchange.respond(Response.text(200, "a".repeat(handled++ == 0 ? 65_535 : 10)));
            }
            return Exchange.Listener.NONE;
        });
        send(streams(new Http2Frames().preface(), 9_000).get(20_001, "/"));
        Http2Frames flood = new Http2Frames();
        for (int i = 0; i < 100; i++) {
            flood.window(0, 10).get(20_003 + 2 * i, "/");
        }
        send(flood);
        assertThat(budget.refusals(Limit.CONTROL_FRAMES)).isOne();
        assertThat(channel.isOpen()).isFalse();
        channel.finishAndReleaseAll();
    }

    /** Takes a millisecond, which is half of a turn. */
    private void work() {
        handled++;
        long start = System.nanoTime();
        while (System.nanoTime() - start < 1_000_000) {
            Thread.onSpinWait();
        }
    }

    private void assertHandledInTurns(int count) {
        assertThat(handled).isLessThan(20);
        while (channel.runScheduledPendingTasks() >= 0 && handled < count) {
            channel.runPendingTasks();
        }
        assertThat(handled).isEqualTo(count);
        channel.finishAndReleaseAll();
    }

    private void serveWriters(boolean waiting) {
        serve(exchange -> {
            assertThat(waiting && exchange.isWritable()).isFalse();
            return new Exchange.Listener() {
                @Override
                public void writable() {
                    work();
                }
            };
        });
        send(streams(new Http2Frames().begin().setting(WINDOW, 0), 100));
    }

    @Test
    void streamsThatOneFrameWakesAreServedInTurns() {
        serveWriters(true);
        channel.writeInbound(
                Unpooled.wrappedBuffer(new Http2Frames().setting(WINDOW, 1).toByteArray()));
        assertHandledInTurns(100);
    }

    @Test
    void aLargerWindowWakesNoStreamThatHasNothingToSend() {
        serveWriters(false);
        send(new Http2Frames().setting(WINDOW, 1));
        assertHandledInTurns(0);
    }

    /** Each message can be a compressed one that takes milliseconds. */
    @Test
    void manyStreamsWithOneWaitingMessageEachAreServedInTurns() {
        List<ServerCall<?, ?>> calls = new ArrayList<>();
        ServerServiceDefinition watches = ServerServiceDefinition.builder(WatchGrpc.SERVICE_NAME)
                .addMethod(WatchGrpc.getWatchMethod(), (call, headers) -> {
                    calls.add(call);
                    return new ServerCall.Listener<>() {
                        @Override
                        public void onMessage(WatchRequest request) {
                            work();
                        }
                    };
                })
                .build();
        GrpcServices services = services(watches);
        serve(exchange -> Objects.requireNonNull(services.begin(exchange)));
        Http2Frames frames = streams(new Http2Frames().begin(), 100);
        for (int i = 0; i < 100; i++) {
            frames.data(2 * i + 1, new byte[5]);
        }
        send(frames);
        calls.forEach(call -> call.request(1));
        assertHandledInTurns(100);
    }

    /** TLS passes on each record separately. */
    @Test
    void theRecordsOfOneReadShareATurn() {
        serve(exchange -> {
            work();
            return Exchange.Listener.NONE;
        });
        send(new Http2Frames().begin());
        channel.writeInbound(IntStream.range(0, 100)
                .mapToObj(i -> new Http2Frames().headers(2 * i + 1, "KV/Put").toByteArray())
                .map(Unpooled::wrappedBuffer)
                .toArray());
        assertHandledInTurns(100);
    }

    /** Netty logs a warning for each exception that no handler takes. */
    @Test
    void aResetConnectionEndsWithoutAWarning() {
        serve(exchange -> Exchange.Listener.NONE);
        channel.pipeline().fireExceptionCaught(new IOException("Connection reset by peer"));
        assertThatCode(channel::checkException).doesNotThrowAnyException();
        assertThat(channel.isOpen()).isFalse();
        channel.finishAndReleaseAll();
    }
}
