package io.jangada.server.rpc;

import com.google.protobuf.MessageLite;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.jangada.server.net.ClientBudget.Use;
import io.jangada.server.net.Exchange;
import io.jangada.server.net.Response;
import io.jangada.server.net.ServerError;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.util.AsciiString;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call of a gRPC method with JSON. The whole body is converted before the service starts. The response is one object,
 * or one object per line for a stream.
 *
 * @param <Q> the type of the requests
 * @param <A> the type of the responses
 */
final class JsonCall<Q, A> extends ServiceCall<Q, A> {
    private static final Logger LOG = LoggerFactory.getLogger(JsonCall.class);
    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

    /** As in etcd, a header whose name begins with this text is metadata of the call. */
    private static final String METADATA_PREFIX = "grpc-metadata-";

    /** The memory for the conversion of a body, as a multiple of its size ({@link JsonRequests}). */
    private static final long ASCII_GROWTH = 4;

    /** The same for a body with other characters or with escapes, whose strings can take two bytes a character. */
    private static final long WIDE_GROWTH = 8;

    /** A larger message would block the event loop for too long while it is printed. */
    private static final int SMALL_RESPONSE_BYTES = 256 << 10;

    /** The budget limits the queue, because each response stays charged. */
    private static final Executor PRINTERS = printers();

    private final boolean streams;
    private final ByteBuf body = Unpooled.buffer(0);
    /** A large message that another thread prints, and the messages after it. */
    private final Queue<Supplier<ByteBuf>> unprinted = new ArrayDeque<>(1);
    /** The reason why the rest of the body is discarded. Many clients read no response before they have sent it. */
    private @Nullable Status rejection;

    /** Ends the charge for the unprinted messages. */
    private CompletableFuture<?> allPrinted = CompletableFuture.completedFuture(null);

    /** The status that follows the unprinted messages; null until the service ends the call. */
    private @Nullable Status lastStatus;

    private long growth = ASCII_GROWTH;
    private boolean started;

    /** The length of the message that is sent in parts, and that of its previous parts. */
    private long messageBytes;

    private long partBytes;

    JsonCall(Exchange exchange, ServerMethodDefinition<Q, A> definition, CallRules rules) {
        super(exchange, definition, rules);
        this.streams = !getMethodDescriptor().getType().serverSendsOneMessage();
    }

    private static Executor printers() {
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                2,
                2,
                30,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                new DefaultThreadFactory("jangada-json", true));
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }

    @Override
    public void received(ByteBuf part) {
        charge().moved(part.readableBytes());
        if (rejection == null) {
            run(() -> append(part));
        }
    }

    private void append(ByteBuf part) {
        try {
            if (part.forEachByte(b -> b >= 0 && b != '\\') >= 0) {
                growth = WIDE_GROWTH;
            }
            // The JSON form of a message is larger than the message.
            long maxBytes = Math.min(2L * rules().maxMessageBytes(), charge().maxBytes() / (1 + growth));
            reader().requireAllowed((long) body.readableBytes() + part.readableBytes(), maxBytes);
            int capacity = body.capacity();
            charge().add(Use.REQUESTS, body.writeBytes(part).capacity() - capacity);
        } catch (Throwable e) {
            discardBody();
            rejection = rules().statusOf(getMethodDescriptor().getFullMethodName(), e);
        }
    }

    private void discardBody() {
        charge().add(Use.REQUESTS, -body.capacity());
        body.clear().capacity(0);
    }

    @Override
    public void complete() {
        if (rejection != null) {
            end(rejection);
        } else {
            // The limit for the body leaves no memory for its spare capacity.
            charge().add(Use.REQUESTS, body.writerIndex() - body.capacity());
            long bytes = growth * body.capacity(body.writerIndex()).readableBytes();
            exchange().turns().add(() -> charge().withWork(bytes, () -> pass(this::convert)));
        }
    }

    private void convert() {
        if (isClosed() || reader().awaitsUser(() -> pass(this::convert))) {
            return;
        }
        ByteBuf messages = JsonRequests.messages(getMethodDescriptor(), body);
        discardBody();
        charge().release(Use.WORK);
        // Parsing can need a second wait, after the calls that have arrived since the first.
        charge().resetAge();
        if (!hasOneRequest()) {
            start();
        }
        receive(messages, true);
    }

    @Override
    void consumed(int bytes) {
        // The client has sent everything.
    }

    /** Only the size of the body is limited. */
    @Override
    int maxMessageBytes() {
        return Integer.MAX_VALUE;
    }

    @Override
    Status tooLarge(long bytes) {
        return ServerError.REQUEST_TOO_LARGE.status();
    }

    @Override
    public void sendMessage(A message) {
        send(((MessageLite) message).getSerializedSize(), () -> print(message));
    }

    @Override
    public void sendEncoded(byte[]... parts) {
        ByteBuf encoded = Unpooled.wrappedBuffer(parts);
        send(encoded.readableBytes(), () -> printEncoded(encoded));
    }

    private ByteBuf printEncoded(ByteBuf message) {
        return print(getMethodDescriptor().parseResponse(new ByteBufInputStream(message)));
    }

    @Override
    public void beginMessage(int length) {
        messageBytes = length;
        partBytes = 0;
    }

    /** Prints each part as a message, and joins the arrays with which they end. */
    @Override
    public void sendPart(byte[] part) {
        boolean first = partBytes == 0;
        partBytes += part.length;
        boolean last = partBytes == messageBytes;
        send(part.length, () -> {
            ByteBuf json = printEncoded(Unpooled.wrappedBuffer(part));
            if (!first) {
                json.readerIndex(json.bytesBefore((byte) '[')).setByte(json.readerIndex(), ',');
            }
            // In one piece, because the event loop would otherwise copy each slice that spans two.
            return Unpooled.copiedBuffer(
                    last ? json : json.writerIndex(json.indexOf(json.writerIndex(), 0, (byte) ']')));
        });
    }

    private void send(int bytes, Supplier<ByteBuf> message) {
        counts().sent(bytes);
        if (unprinted.isEmpty() && bytes <= SMALL_RESPONSE_BYTES) {
            write(200, message.get());
            return;
        }
        unprinted.add(message);
        if (unprinted.size() == 1) {
            allPrinted = new CompletableFuture<>();
            charge().keepWorkUntil(allPrinted);
            printNext();
        }
    }

    /** A stream sends few messages after a large one, because it is not ready until that is printed. */
    @Override
    public boolean isReady() {
        return unprinted.isEmpty() && super.isReady();
    }

    private void printNext() {
        CompletableFuture.supplyAsync(unprinted.element(), PRINTERS).whenCompleteAsync(this::printed, eventLoop());
    }

    /** Thread-safe. */
    private ByteBuf print(A message) {
        // This buffer grows without copies, so the text of a large response exists only once.
        ByteBuf json = Unpooled.compositeBuffer(Integer.MAX_VALUE);
        try (Writer text = new OutputStreamWriter(new ByteBufOutputStream(json), StandardCharsets.UTF_8)) {
            text.append(streams ? "{\"result\":" : "");
            PRINTER.appendTo((MessageOrBuilder) message, text);
            text.append(streams ? "}\n" : "");
        } catch (IOException e) {
            throw new IllegalStateException("the response has no JSON form", e);
        }
        return json;
    }

    private void write(int status, ByteBuf text) {
        if (!started) {
            started = true;
            // Otherwise, nginx holds the messages of a stream back until its buffer is full.
            exchange().begin(status, Response.JSON, streams ? Map.of("x-accel-buffering", "no") : Map.of());
        }
        exchange().write(text);
    }

    @Override
    void sendStatus(Status status) {
        if (unprinted.isEmpty()) {
            endResponse(status);
        } else {
            lastStatus = status;
        }
    }

    private void printed(@Nullable ByteBuf json, @Nullable Throwable failure) {
        if (json == null) {
            LOG.error("cannot print the response of {}", getMethodDescriptor().getFullMethodName(), failure);
            // The request may have taken effect, so its client must not get a rejection.
            end(ServerError.TIMED_OUT.status());
            lastStatus = ServerError.TIMED_OUT.status();
            unprinted.clear();
        } else {
            write(200, json);
            unprinted.remove();
        }
        if (!unprinted.isEmpty() && !isCancelled()) {
            printNext();
            return;
        }
        unprinted.clear();
        allPrinted.complete(null);
        if (lastStatus != null) {
            endResponse(lastStatus);
        } else {
            writable();
        }
    }

    private void endResponse(Status status) {
        if (!status.isOk()) {
            int http = JsonErrors.httpStatus(status.getCode()).code();
            String text = streams ? JsonErrors.line(status) + "\n" : JsonErrors.body(status);
            write(http, Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.UTF_8)));
        } else if (!started) {
            exchange().begin(200, Response.JSON, Map.of());
        }
        exchange().end();
    }

    /** As in etcd, the certificate of a client with JSON does not identify a user. */
    @Override
    public @Nullable SSLSession tlsSession() {
        return null;
    }

    @Override
    public @Nullable String metadata(AsciiString name) {
        String value = exchange().header(METADATA_PREFIX + name);
        return value == null && name.equals(HttpHeaderNames.AUTHORIZATION)
                ? exchange().header(name)
                : value;
    }

    @Override
    public long timeoutMillis() {
        return GrpcHeaders.timeoutMillis(exchange().header(GrpcHeaders.TIMEOUT));
    }

    @Override
    public boolean requiresLeader() {
        return "true".equals(metadata(GrpcHeaders.HAS_LEADER));
    }
}
