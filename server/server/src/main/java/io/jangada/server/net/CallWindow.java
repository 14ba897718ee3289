package io.jangada.server.net;

import io.netty.channel.Channel;
import io.netty.util.Attribute;
import io.netty.util.AttributeKey;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Limits the calls of one connection that the server executes at the same time. Further ones wait in their order, so a
 * client with many calls delays its own ones more than those of others. Used on the event loop of the connection.
 */
final class CallWindow {
    private static final AttributeKey<CallWindow> KEY = AttributeKey.valueOf(CallWindow.class, "of connection");

    /** Enough to keep the server busy with one connection. */
    private static final int SIZE = 1_000;

    /** The size while the server is busy, so that many connections cannot fill the queues of all. */
    private static final int BUSY_SIZE = 8;

    /** A canceled call counts for this time, in which the server probably completes its work. */
    private static final long CANCELED_MILLIS = 100;

    private final Channel channel;
    private final BooleanSupplier busy;
    private final Set<SingleRequestCall<?, ?>> waiting = new LinkedHashSet<>();
    private int running;
    private boolean starting;

    private CallWindow(Channel channel, BooleanSupplier busy) {
        this.channel = channel;
        this.busy = busy;
    }

    static CallWindow of(Channel channel, BooleanSupplier busy) {
        Attribute<CallWindow> attribute = channel.attr(KEY);
        CallWindow known = attribute.get();
        if (known == null) {
            known = new CallWindow(channel, busy);
            attribute.set(known);
        }
        return known;
    }

    /** Executes a call, now or later. It must be removed when it ends. */
    void add(SingleRequestCall<?, ?> call) {
        waiting.add(call);
        startWaiting();
    }

    private void startWaiting() {
        if (starting) {
            return; // A call has ended at once.
        }
        starting = true;
        while (!waiting.isEmpty() && (running < BUSY_SIZE || (running < SIZE && !busy.getAsBoolean()))) {
            SingleRequestCall<?, ?> next = waiting.iterator().next();
            waiting.remove(next);
            running++;
            next.execute();
        }
        starting = false;
    }

    void remove(SingleRequestCall<?, ?> call) {
        if (waiting.remove(call) || !channel.isActive()) {
            return;
        }
        if (call.isCancelled()) {
            channel.eventLoop().schedule(this::free, CANCELED_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            free();
        }
    }

    private void free() {
        running--;
        startWaiting();
    }
}
