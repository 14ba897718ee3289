package io.jangada.verify.history;

import io.jangada.server.api.call.ReadPool;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.AbstractScheduledEventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.MockTicker;
import io.netty.util.concurrent.Ticker;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The event loop, the timers and the thread pools of a simulated member. They run in the turns of its process. */
final class SimThreads extends AbstractScheduledEventExecutor implements EventLoop {
    private final MockTicker ticker = Ticker.newMockTicker();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final long originNanos;
    private Runnable signal = () -> {};
    private boolean inEventLoop;

    /** True during a task that waits for the event loop, which must then run at once. */
    private boolean blocking;

    SimThreads(long nowNanos) {
        this.originNanos = nowNanos;
    }

    void onWork(Runnable wake) {
        signal = wake;
    }

    /** Sets the time. It never goes back, although a paused turn continues with an old one. */
    void advanceTo(long nowNanos) {
        ticker.advance(Math.max(0, nowNanos - originNanos - ticker.nanoTime()), TimeUnit.NANOSECONDS);
    }

    /** Runs the tasks that are due, and returns the time of the next timer. Their new tasks get a later turn. */
    long turn() {
        inEventLoop = true;
        fetchFromScheduledTaskQueue(tasks);
        for (int left = tasks.size(); left > 0; left--) {
            inEventLoop = true;
            tasks.remove().run();
        }
        inEventLoop = false;
        long next = nextScheduledTaskDeadlineNanos();
        return next < 0 ? Long.MAX_VALUE : originNanos + next;
    }

    ReadPool readPool() {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(1, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>()) {
            @Override
            public void execute(Runnable task) {
                SimThreads.this.execute(() -> {
                    inEventLoop = false;
                    task.run();
                });
            }
        };
        return new ReadPool(
                pool,
                pool,
                pool,
                pool,
                task -> execute(() -> {
                    blocking = true;
                    task.run();
                    blocking = false;
                }));
    }

    @Override
    public void execute(Runnable task) {
        if (blocking) {
            task.run();
        } else {
            tasks.add(task);
            signal.run();
        }
    }

    @Override
    public Ticker ticker() {
        return ticker;
    }

    @Override
    public boolean inEventLoop(Thread thread) {
        return inEventLoop;
    }

    @Override
    public EventLoop next() {
        return this;
    }

    @Override
    public EventLoop parent() {
        return this;
    }

    @Override
    public ChannelFuture register(Channel channel) {
        throw new UnsupportedOperationException();
    }

    @Override
    public ChannelFuture register(ChannelPromise promise) {
        throw new UnsupportedOperationException();
    }

    @Override
    @Deprecated
    public ChannelFuture register(Channel channel, ChannelPromise promise) {
        throw new UnsupportedOperationException();
    }

    @Override
    @Deprecated
    public void shutdown() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Future<?> terminationFuture() {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean isShuttingDown() {
        return false;
    }

    @Override
    public boolean isShutdown() {
        return false;
    }

    @Override
    public boolean isTerminated() {
        return false;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return false;
    }
}
