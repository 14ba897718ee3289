package io.jangada.server.web;

import io.netty.util.concurrent.EventExecutor;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Protects ordinary clients from floods of requests. Thread-safe.
 *
 * <p>The log executes commands in their order, so an ordinary request is fast only if few others are before it.
 * Therefore, the server reads floods slowly while ordinary clients are active. Their requests wait in the network, and
 * none is rejected. Without ordinary clients, floods may use the whole server.
 */
final class FloodControl {
    private static final int CONNECTION_MESSAGES_PER_SECOND = 2_000;
    private static final int ADDRESS_MESSAGES_PER_SECOND = 10_000;

    /** A new connection costs about as much time as this number of messages. */
    private static final int CONNECTING_MESSAGES = 10;

    private static final int MAX_ADDRESSES = 4_096;

    /** The time after its last request in which an ordinary client counts as active. */
    private static final long ACTIVE_NANOS = 1_000_000_000;

    private final int sharePercent;
    private final Map<EventExecutor, FloodTurns> turns = new HashMap<>();

    /** The addresses in the order of their last connection. They stay after it, because floods can connect again. */
    private final Map<InetAddress, MessageRate> addresses = new LinkedHashMap<>(16, 0.75f, true);

    private volatile long activeUntilNanos = Long.MIN_VALUE;

    /** @param sharePercent the part of its time in which an event loop reads floods; 100 disables the protection */
    FloodControl(int sharePercent) {
        this.sharePercent = sharePercent;
    }

    /** Returns the handler for a new connection. */
    synchronized PacedInput connected(InetAddress address, EventExecutor eventLoop) {
        long now = eventLoop.ticker().nanoTime();
        MessageRate ofAddress =
                addresses.computeIfAbsent(address, unused -> new MessageRate(ADDRESS_MESSAGES_PER_SECOND, now));
        if (addresses.size() > MAX_ADDRESSES) {
            addresses.remove(addresses.keySet().iterator().next());
        }
        ofAddress.count(CONNECTING_MESSAGES, now);
        return new PacedInput(
                this,
                turns.computeIfAbsent(eventLoop, loop -> new FloodTurns(loop, sharePercent)),
                new MessageRate(CONNECTION_MESSAGES_PER_SECOND, now),
                ofAddress);
    }

    void ordinaryRequest(long nowNanos) {
        activeUntilNanos = nowNanos + ACTIVE_NANOS;
    }

    /** Returns whether floods must wait for their turns. Netty's clock starts at 0, so it does not overflow. */
    boolean pacesFloods(long nowNanos) {
        return sharePercent < 100 && nowNanos < activeUntilNanos;
    }
}
