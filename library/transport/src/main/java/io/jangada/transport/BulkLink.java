package io.jangada.transport;

import io.jangada.api.internal.SafeText;
import io.jangada.transport.wire.ConnectionKind;
import io.jangada.transport.wire.OutgoingFrame;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection that carries snapshots to one peer, so that heartbeats never wait for a piece of a snapshot. It is
 * opened for the first piece and closed when it is idle.
 *
 * <p>Pieces wait while the connection is being opened, up to a limit, and are dropped if this fails. In the pause after
 * a failure all pieces are dropped. Everything except {@link #send} runs on one network thread.
 */
final class BulkLink implements Dialer.Events {
    private static final Logger LOG = LoggerFactory.getLogger(BulkLink.class);

    private final String name;
    private final TransportContext context;
    private final Dialer dialer;
    private final Backoff backoff;

    /** The memory of the pieces that have not been passed to a connection. */
    private final QueueMemory.Share memory;

    private final Queue<OutgoingFrame> waiting = new ArrayDeque<>();
    private @Nullable OutgoingConnection ready;
    private boolean dialing;
    private boolean pausing;
    private long lastSentNanos;

    BulkLink(Dialer.Target target, TransportContext context) {
        this.name = target.name();
        this.context = context;
        this.dialer = new Dialer(target, ConnectionKind.BULK, context, this);
        TransportTiming timing = context.config().timing();
        this.backoff = new Backoff(timing.backoffMinNanos(), timing.backoffMaxNanos());
        this.memory = context.queueMemory().open(context.config().limits().maxBulkQueueBytesPerPeer());
    }

    /** Sends a piece or drops it. Thread-safe; never blocks. */
    void send(OutgoingFrame frame) {
        if (!memory.tryAdd(frame)) {
            context.counters().droppedQueueFull.increment();
        } else if (!dialer.execute(() -> forward(frame))) {
            drop(frame);
        }
    }

    private void forward(OutgoingFrame frame) {
        OutgoingConnection connection = ready;
        if (connection != null) {
            pass(connection, frame);
        } else if (pausing || dialer.isClosed()) {
            drop(frame);
        } else {
            waiting.add(frame);
            if (!dialing) {
                dialing = true;
                dialer.dial();
            }
        }
    }

    private void pass(OutgoingConnection connection, OutgoingFrame frame) {
        lastSentNanos = System.nanoTime();
        memory.release(QueueMemory.bytesOf(frame));
        connection.send(frame);
    }

    private void drop(OutgoingFrame frame) {
        memory.release(QueueMemory.bytesOf(frame));
        context.counters().droppedNotConnected.increment();
    }

    private void dropWaiting() {
        waiting.forEach(this::drop);
        waiting.clear();
    }

    @Override
    public void ready(OutgoingConnection connection) {
        dialing = false;
        backoff.reset();
        context.counters().connectionsOpened.increment();
        LOG.debug("opened a connection for snapshots to {}", name);
        ready = connection;
        for (OutgoingFrame frame = waiting.poll(); frame != null; frame = waiting.poll()) {
            pass(connection, frame);
        }
        watchIdle(connection, context.config().timing().bulkIdleNanos());
    }

    private void watchIdle(OutgoingConnection connection, long delayNanos) {
        dialer.loop().schedule(() -> closeIfIdle(connection), delayNanos, TimeUnit.NANOSECONDS);
    }

    private void closeIfIdle(OutgoingConnection connection) {
        if (ready != connection) {
            return;
        }
        long patienceNanos = context.config().timing().bulkIdleNanos();
        long leftNanos = patienceNanos - (System.nanoTime() - lastSentNanos);
        if (leftNanos > 0 || !connection.isDrained()) {
            watchIdle(connection, leftNanos > 0 ? leftNanos : patienceNanos);
            return;
        }
        ready = null;
        connection.close("idle");
    }

    /** Closes the connection if the new memberships exclude this peer. Thread-safe. */
    void recheck() {
        dialer.execute(() -> {
            OutgoingConnection connection = ready;
            if (connection != null) {
                connection.recheck();
            }
        });
    }

    @Override
    public void ended(OutgoingConnection connection, String why) {
        if (!connection.isAccepted()) {
            dialer.fail(why);
            return;
        }
        LOG.debug("the connection for snapshots to {} ended: {}", name, SafeText.escape(why));
        if (ready == connection) {
            ready = null;
        }
    }

    @Override
    public void failed(String why) {
        dialing = false;
        dropWaiting();
        if (dialer.isClosed()) {
            return;
        }
        context.counters().connectFailures.increment();
        LogThrottle throttle = context.throttle();
        throttle.log(
                "bulk " + name + " " + why,
                1,
                same -> throttle.log(
                        "bulk " + name,
                        10,
                        others -> LOG.warn(
                                "cannot open a connection for snapshots to {}: {}{}{}",
                                name,
                                SafeText.escape(why),
                                same,
                                others)));
        pausing = true;
        dialer.loop()
                .schedule(
                        () -> {
                            pausing = false;
                        },
                        backoff.nextDelayNanos(),
                        TimeUnit.NANOSECONDS);
    }

    /** Stops connecting and closes the connection. Thread-safe. */
    void close() {
        dialer.execute(() -> {
            dialer.close();
            dropWaiting();
            memory.close();
        });
    }
}
