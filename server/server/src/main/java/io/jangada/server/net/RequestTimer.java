package io.jangada.server.net;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reports clients that take too long to send a request: it passes on {@link #LATE} as an event. The time begins with
 * the first byte of each request, so a connection can be idle between its requests.
 */
final class RequestTimer extends ChannelInboundHandlerAdapter {
    /** The event. */
    static final Object LATE = new Object();

    private final long limitNanos;
    private boolean receiving;
    private @Nullable Future<?> scheduled;
    private long sinceNanos;

    RequestTimer(Duration limit) {
        this.limitNanos = limit.toNanos();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        if (!receiving) {
            receiving = true;
            sinceNanos = System.nanoTime();
            if (scheduled == null) {
                schedule(context, limitNanos);
            }
        }
        context.fireChannelRead(bytes);
    }

    /** Ends the time for the current request. The next byte belongs to another one. */
    void complete() {
        receiving = false;
    }

    private void schedule(ChannelHandlerContext context, long nanos) {
        scheduled = context.executor().schedule(() -> check(context), nanos, TimeUnit.NANOSECONDS);
    }

    /** Otherwise, the timer would keep a closed connection in memory. */
    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        if (scheduled != null) {
            scheduled.cancel(false);
        }
    }

    private void check(ChannelHandlerContext context) {
        scheduled = null;
        if (!receiving) {
            return;
        }
        long left = sinceNanos + limitNanos - System.nanoTime();
        if (left > 0) {
            schedule(context, left);
        } else {
            receiving = false;
            context.fireUserEventTriggered(LATE);
        }
    }
}
