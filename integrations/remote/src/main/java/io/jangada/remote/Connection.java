package io.jangada.remote;

import io.jangada.remote.wire.FrameBody;
import io.jangada.remote.wire.FrameReader;
import io.jangada.remote.wire.FrameWriter;
import io.jangada.transport.tls.TlsFailure;
import io.jangada.transport.tls.Validity;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.net.ProtocolException;
import java.net.SocketException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** One side of a connection: its frames, its idle timeout and its end. Used only on the thread of its channel. */
abstract class Connection extends SimpleChannelInboundHandler<ByteBuf> implements FrameReader.Receiver {
    /** Silence is counted in ticks, so that a pause of this process does not close connections. */
    private static final int TICKS_PER_TIMEOUT = 4;

    /** Frames are collected until the end of the current pass of the thread, or until they have this size. */
    private static final int WRITE_BYTES = 32 << 10;

    private static final int FIRST_BUFFER_BYTES = 1 << 10;

    final Channel channel;
    final Network network;
    private final FrameReader reader = new FrameReader();
    private @Nullable Future<?> timer;
    private @Nullable ByteBuf unsent;
    private long unsentReservedBytes;
    private long receivedBytes;
    private int silentTicks;
    private boolean ended;

    Connection(Channel channel, Network network) {
        this.channel = channel;
        this.network = network;
    }

    abstract void handle(long request, FrameBody message) throws ProtocolException;

    /**
     * Called once, at the end of the connection.
     *
     * @param problem a sentence about the other side, which is "it"; null if the connection was closed or lost
     */
    abstract void onEnd(@Nullable String problem);

    /** Called four times in each idle timeout. */
    void onTick() {}

    /** Called if the other side answers a TLS handshake in plain text. */
    void onPlainText() {}

    final void sendPreface() {
        channel.writeAndFlush(FrameWriter.preface(channel.alloc().buffer()));
    }

    /** Called with the reserved bytes of messages that use no memory of this process after their write. */
    void onSent(long reservedBytes) {}

    final void send(long request, FrameBody message) {
        send(request, message, 0);
    }

    /** Sends a message together with the others of this pass, and then passes the bytes to {@link #onSent}. */
    final void send(long request, FrameBody message, long reservedBytes) {
        if (unsent == null) {
            network.execute(channel.eventLoop(), this::flush);
            unsent = channel.alloc().ioBuffer(FIRST_BUFFER_BYTES);
        }
        unsentReservedBytes += reservedBytes;
        if (FrameWriter.frame(unsent, request, message).readableBytes() >= WRITE_BYTES || ended) {
            flush();
        }
    }

    private void flush() {
        ByteBuf frames = unsent;
        long reservedBytes = unsentReservedBytes;
        if (frames != null) {
            // The write can call handlers that send further messages.
            unsent = null;
            unsentReservedBytes = 0;
            channel.writeAndFlush(frames).addListener(sent -> onSent(reservedBytes));
        }
    }

    final void setIdleTimeout(Duration timeout) {
        stopTimer();
        long nanos = timeout.toNanos() / TICKS_PER_TIMEOUT;
        Runnable tick = network.guarded(() -> tick(timeout));
        timer = channel.eventLoop().scheduleWithFixedDelay(tick, nanos, nanos, TimeUnit.NANOSECONDS);
    }

    private void tick(Duration timeout) {
        String revoked = network.revocationOf(channel);
        if (++silentTicks > TICKS_PER_TIMEOUT) {
            end("it has not responded for " + timeout.toMillis() + " ms");
        } else if (revoked != null) {
            end(revoked);
        } else {
            onTick();
        }
    }

    private void stopTimer() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    /** Closes the connection. */
    final void end(@Nullable String problem) {
        if (!ended) {
            ended = true;
            try {
                stopTimer();
                flush();
                channel.close();
                onEnd(problem);
            } catch (Error e) {
                network.fail(e);
            }
        }
    }

    final long receivedBytes() {
        return receivedBytes;
    }

    final boolean hasEnded() {
        return ended;
    }

    @Override
    public final void receive(long request, FrameBody message) throws ProtocolException {
        silentTicks = 0;
        if (!ended) {
            handle(request, message);
        }
    }

    @Override
    protected final void channelRead0(ChannelHandlerContext context, ByteBuf bytes) throws ProtocolException {
        if (!ended) {
            receivedBytes += bytes.readableBytes();
            reader.read(bytes, this);
        }
    }

    @Override
    public final void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent failed && failed.cause() instanceof NotSslRecordException) {
            onPlainText();
            end("it does not use TLS. Check the port. Give both sides the secret or certificates, or call"
                    + " acceptPlainText() on this side until they have them");
        } else if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
            SSLSession session =
                    context.pipeline().get(SslHandler.class).engine().getSession();
            String problem = Validity.problemOfSession(session, Instant.now());
            if (problem != null) {
                end(new TlsFailure(TlsFailure.Kind.CERTIFICATE, problem).explain("this program"));
            }
        }
    }

    @Override
    public final void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        try {
            end(cause instanceof SocketException ? null : TlsFailure.of(cause).explain("this program"));
        } catch (Error e) {
            network.fail(e);
        }
    }

    @Override
    public final void channelInactive(ChannelHandlerContext context) {
        end(null);
    }
}
