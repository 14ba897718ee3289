package io.jangada.bench.etcd;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameReader;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A connection for gRPC calls to a port of 127.0.0.1. Thread-safe.
 *
 * <p>The client shares the cores with the measured servers, and grpc-java needs as much CPU time as a server. This
 * class uses one thread and writes all calls that follow from one read together. It does not reconnect.
 */
public final class GrpcConnection {
    private static final int SILENCE_SECONDS = 120;

    private final EventLoop loop;
    private final GrpcCalls calls;
    private final Channel channel;
    private boolean flushFollows;
    private boolean silent;

    /** Starts to connect. If that fails, all calls fail. The connection closes when the event loop ends. */
    GrpcConnection(EventLoop loop, int port) {
        this(loop, port, null, null);
    }

    /** Starts to connect, optionally with TLS. If there is a token, each call carries it. */
    GrpcConnection(EventLoop loop, int port, @Nullable SslHandler tls, @Nullable String token) {
        this.loop = loop;
        calls = new GrpcCalls(tls == null ? "http" : "https", "127.0.0.1:" + port, token);
        channel = new NioSocketChannel();
        if (tls != null) {
            channel.pipeline().addLast(tls);
        }
        channel.pipeline().addLast(new Input());
        // The event loop uses the fields from here on.
        loop.register(channel).syncUninterruptibly();
        ChannelFuture connected = channel.connect(new InetSocketAddress(NetUtil.LOCALHOST4, port))
                .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        Future<?> watch =
                loop.scheduleWithFixedDelay(this::checkProgress, SILENCE_SECONDS, SILENCE_SECONDS, TimeUnit.SECONDS);
        channel.closeFuture().addListener(closed -> {
            watch.cancel(false);
            calls.fail(new IOException("the connection to port " + port + " is closed", connected.cause()));
        });
    }

    /** Returns the encoded response. The result fails unless the server sends one message and the status OK. */
    public CompletableFuture<byte[]> call(String path, MessageLite request) {
        MeasuredCall call = new MeasuredCall(path, null);
        send(call, request, true);
        return call.result;
    }

    /** Returns the decoded response. */
    public <T> CompletableFuture<T> call(String path, MessageLite request, Parser<T> parser) {
        return call(path, request).thenApply(response -> Answers.decode(parser, response));
    }

    /**
     * Returns a stream, which opens with its first request.
     *
     * @param listener receives each encoded response on the event loop; if it throws, the stream fails
     */
    public Stream stream(String path, Consumer<byte[]> listener) {
        return new Stream(new MeasuredCall(path, listener));
    }

    /** Passes each encoded response to the listener, on the event loop. The result completes with the status OK. */
    public CompletableFuture<?> download(String path, MessageLite request, Consumer<byte[]> listener) {
        MeasuredCall call = new MeasuredCall(path, listener);
        send(call, request, true);
        return call.result;
    }

    /** Starts to close the connection. Calls in flight fail. */
    public void disconnect() {
        loop.execute(channel::close);
    }

    boolean isOpen() {
        return channel.isOpen();
    }

    private void send(MeasuredCall call, MessageLite request, boolean last) {
        byte[] encoded = MeasuredCall.encode(request);
        if (loop.inEventLoop()) {
            add(call, encoded, last);
        } else {
            loop.execute(() -> add(call, encoded, last));
        }
    }

    private void add(MeasuredCall call, byte[] request, boolean last) {
        calls.add(call, request, last);
        if (!flushFollows) {
            flushFollows = true;
            loop.execute(this::flush);
        }
    }

    private void flush() {
        flushFollows = false;
        if (channel.isActive()) {
            try {
                calls.writeTo(channel);
            } catch (Http2Exception e) {
                fail(e);
            }
        }
    }

    private void checkProgress() {
        if (silent) {
            fail(new IOException("the server has sent nothing for " + SILENCE_SECONDS + " seconds"));
        }
        silent = calls.inProgress();
    }

    private void fail(Throwable problem) {
        calls.fail(problem);
        channel.close();
    }

    /** A call with any number of requests and responses. It fails if the server ends it. */
    public final class Stream implements AutoCloseable {
        private final MeasuredCall call;

        private Stream(MeasuredCall call) {
            this.call = call;
        }

        public void send(MessageLite request) {
            GrpcConnection.this.send(call, request, false);
        }

        boolean hasFailed() {
            return call.result.isDone();
        }

        public void onFailure(Consumer<Throwable> action) {
            call.result.whenComplete((_, problem) -> action.accept(problem));
        }

        /** Waits for a result that the listener completes. Throws the failure of the stream if that comes first. */
        <T> T await(CompletableFuture<T> result) {
            onFailure(result::completeExceptionally);
            return result.join();
        }

        @Override
        public void close() {
            loop.execute(() -> {
                calls.cancel(call);
                flush();
            });
        }
    }

    private final class Input extends ByteToMessageDecoder {
        private final Http2FrameReader reader = new DefaultHttp2FrameReader(false);

        @Override
        public void channelActive(ChannelHandlerContext context) {
            flush();
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> unused) throws Http2Exception {
            silent = false;
            flushFollows = true;
            reader.readFrame(context, in, calls);
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) throws Exception {
            flush();
            super.channelReadComplete(context);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable problem) {
            fail(problem);
        }
    }
}
