package io.jangada.bench.group;

import com.google.protobuf.MessageLite;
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
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * A connection for unary gRPC calls to a port of 127.0.0.1. Thread-safe.
 *
 * <p>The client shares the cores with the measured servers, and grpc-java needs as much CPU time as a server. This
 * class uses one thread and writes all calls that follow from one read together. It does not reconnect.
 */
final class GrpcConnection {
    private static final int SILENCE_SECONDS = 120;

    private final EventLoop loop;
    private final GrpcCalls calls;
    private final Channel channel;
    private boolean flushFollows;
    private boolean silent;

    /** Starts to connect. If that fails, all calls fail. The connection closes when the event loop ends. */
    GrpcConnection(EventLoop loop, int port) {
        this.loop = loop;
        calls = new GrpcCalls("127.0.0.1:" + port);
        channel = new NioSocketChannel();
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
    CompletableFuture<byte[]> call(String path, MessageLite request) {
        GrpcCalls.Call call = new GrpcCalls.Call(path, request);
        if (loop.inEventLoop()) {
            start(call);
        } else {
            loop.execute(() -> start(call));
        }
        return call.result;
    }

    boolean isOpen() {
        return channel.isOpen();
    }

    private void start(GrpcCalls.Call call) {
        calls.add(call);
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
