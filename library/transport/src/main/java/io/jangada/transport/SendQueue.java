package io.jangada.transport;

import io.jangada.transport.wire.FrameEncoder;
import io.jangada.transport.wire.OutgoingFrame;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelProgressiveFuture;
import io.netty.channel.ChannelProgressiveFutureListener;
import io.netty.channel.ChannelProgressivePromise;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The messages that wait for one connection, limited by their size.
 *
 * <p>Any thread adds messages. The thread of the connection takes as many as fit into one buffer, encodes them as one
 * frame, and writes it with one system call. One wake-up serves all messages that are added until it runs. While the
 * connection has too many unsent bytes, messages stay in the queue; if the queue is full, new ones are dropped.
 */
final class SendQueue {

    /** The maximum size of a batch with several messages. */
    private static final int BATCH_BYTES = 256 << 10;

    private final Channel channel;
    private final TransportContext context;
    private final QueueMemory.Share memory;
    private final Queue<OutgoingFrame> queue = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean wakeUpPending = new AtomicBoolean();
    private final Runnable drain = this::drain;
    private final WriteWatch watch = new WriteWatch();
    private final List<OutgoingFrame> batch = new ArrayList<>();
    private final NoticeTimer notices = new NoticeTimer();
    private boolean draining;
    private boolean closed;
    private boolean stallWatched;
    private int writesOpen;

    /** Changes each time the kernel accepts bytes, even for a part of a write. */
    private long progress;

    SendQueue(Channel channel, TransportContext context, long maxBytes) {
        this.channel = channel;
        this.context = context;
        this.memory = context.queueMemory().open(maxBytes);
    }

    /** Queues the message, or drops and counts it. Thread-safe; never blocks. */
    void add(OutgoingFrame frame) {
        if (!memory.tryAdd(frame)) {
            context.counters().droppedQueueFull.increment();
            context.receivers().notSent(frame.group(), frame.message());
            return;
        }
        queue.add(frame);
        if (!channel.eventLoop().inEventLoop() || !notices.delays(frame)) {
            wakeUp();
        }
    }

    /** Sends a delayed commit notice if no other message follows. Only for the thread of the connection. */
    private final class NoticeTimer {
        private final NoticeDelay delay = new NoticeDelay(System.nanoTime());
        private boolean pending;

        boolean delays(OutgoingFrame frame) {
            boolean waits = delay.mayWait(frame.message(), System.nanoTime());
            if (waits && !pending) {
                pending = true;
                channel.eventLoop().schedule(this::expired, NoticeDelay.MAX_NANOS, TimeUnit.NANOSECONDS);
            }
            return waits;
        }

        private void expired() {
            pending = false;
            if (!queue.isEmpty()) {
                wakeUp();
            }
        }
    }

    private void wakeUp() {
        if (!wakeUpPending.get() && wakeUpPending.compareAndSet(false, true)) {
            try {
                channel.eventLoop().execute(drain);
            } catch (RejectedExecutionException e) {
                context.counters().droppedNotConnected.increment();
            }
        }
    }

    /**
     * Writes the queued messages while the connection is writable. Called by its thread, again when it becomes
     * writable.
     */
    void drain() {
        if (draining) {
            return;
        }
        draining = true;
        try {
            do {
                while (!closed && channel.isWritable() && takeBatch()) {
                    writeBatch();
                }
                if (closed) {
                    discard();
                } else if (!queue.isEmpty() && !channel.isWritable()) {
                    // The connection calls again when it becomes writable. Return only in this case: a message may also
                    // have arrived since the last batch, and then no other wake-up would follow.
                    watchForStall();
                    return;
                }
                wakeUpPending.set(false);
            } while (!queue.isEmpty() && wakeUpPending.compareAndSet(false, true));
        } catch (RuntimeException | OutOfMemoryError e) {
            // Close the connection. Otherwise the queue would wait for a wake-up that never comes.
            channel.pipeline().fireExceptionCaught(e);
        } finally {
            draining = false;
        }
    }

    private boolean takeBatch() {
        long room = Math.min(BATCH_BYTES, context.config().limits().maxFrameBytes());
        for (OutgoingFrame next = queue.peek();
                next != null && (batch.isEmpty() || next.size() <= room);
                next = queue.peek()) {
            batch.add(queue.remove());
            room -= next.size();
        }
        return !batch.isEmpty();
    }

    private void writeBatch() {
        long cost = 0;
        int capacity = 0;
        for (OutgoingFrame frame : batch) {
            cost += QueueMemory.bytesOf(frame);
            capacity += Math.toIntExact(frame.size());
        }
        ByteBuf buffer = channel.alloc().directBuffer(capacity, capacity);
        boolean encoded = false;
        try {
            buffer.writerIndex(encodeBatch(buffer.internalNioBuffer(0, capacity)));
            encoded = true;
        } finally {
            if (!encoded) {
                buffer.release();
            }
        }
        int bytes = buffer.readableBytes();
        context.counters().sentMessages.add(batch.size());
        context.counters().sentBytes.add(bytes);
        context.counters().of(batch.get(0).message().to()).sentBytes.add(bytes);
        batch.clear();
        memory.release(cost);
        writesOpen++;
        ChannelProgressivePromise promise = channel.newProgressivePromise();
        promise.addListener(watch);
        channel.writeAndFlush(buffer, promise);
    }

    /** Returns the number of bytes that it has written. */
    private int encodeBatch(ByteBuffer target) {
        int start = target.position();
        new FrameEncoder(target).encodeBatch(batch);
        return target.position() - start;
    }

    /**
     * Returns whether the queue is empty and the kernel has accepted everything. Only for the thread of the connection.
     */
    boolean isDrained() {
        return memory.isEmpty() && writesOpen == 0;
    }

    private final class WriteWatch implements ChannelProgressiveFutureListener {
        @Override
        public void operationProgressed(ChannelProgressiveFuture write, long bytes, long total) {
            progress++;
        }

        @Override
        public void operationComplete(ChannelProgressiveFuture write) {
            progress++;
            writesOpen--;
            Throwable cause = write.cause();
            if (cause != null && !closed) {
                // The connection ends after a failed write, but only this callback knows the reason.
                channel.pipeline().fireExceptionCaught(cause);
            }
        }
    }

    /** Closes the connection if the peer accepts no bytes for too long. A new connection may work. */
    private void watchForStall() {
        if (stallWatched) {
            return;
        }
        stallWatched = true;
        long stallTimeoutNanos = context.config().timing().deadPeerTimeoutNanos();
        long before = progress;
        long unsentBefore = channel.bytesBeforeWritable();
        channel.eventLoop()
                .schedule(
                        () -> {
                            stallWatched = false;
                            if (closed || channel.isWritable()) {
                                return;
                            }
                            // TLS splits a write into records and reports no progress of the write.
                            if (progress == before && channel.bytesBeforeWritable() == unsentBefore) {
                                channel.pipeline().fireExceptionCaught(new StalledException(stallTimeoutNanos));
                            } else {
                                watchForStall();
                            }
                        },
                        stallTimeoutNanos,
                        TimeUnit.NANOSECONDS);
    }

    /** Drops and counts all messages, now and later. Only for the thread of the connection. */
    void close() {
        closed = true;
        memory.close();
        discard();
    }

    private void discard() {
        context.counters().droppedNotConnected.add(batch.size());
        batch.clear();
        for (OutgoingFrame frame = queue.poll(); frame != null; frame = queue.poll()) {
            memory.release(QueueMemory.bytesOf(frame));
            context.counters().droppedNotConnected.increment();
            context.receivers().notSent(frame.group(), frame.message());
        }
    }

    private static final class StalledException extends Exception {
        private static final long serialVersionUID = 1L;

        private StalledException(long nanos) {
            super("the peer has accepted no bytes for " + TimeUnit.NANOSECONDS.toMillis(nanos) + " ms");
        }
    }
}
