package io.jangada.server.web;

import io.netty.util.concurrent.EventExecutor;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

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

    /** Each ordinary request adds this time of pacing. So an occasional one, such as a probe, costs floods little. */
    private static final long REQUEST_NANOS = 20_000_000;

    /** The pacing lasts at least this long for each request in progress, so that a long queue can become short. */
    private static final long BACKLOG_NANOS = 25_000;

    private static final long MAX_ACTIVE_NANOS = 1_000_000_000;

    private final int sharePercent;
    private final IntSupplier backlog;
    private final Map<EventExecutor, FloodTurns> turns = new HashMap<>();

    /** The addresses in the order of their last connection. They stay after it, because floods can connect again. */
    private final Map<InetAddress, MessageRate> addresses = new LinkedHashMap<>(16, 0.75f, true);

    private volatile long activeUntilNanos = Long.MIN_VALUE;

    /** The connection whose requests alone have caused the current pacing; null if there are several. */
    private volatile @Nullable PacedInput onlySender;

    /**
     * Creates the protection for one server.
     *
     * @param sharePercent the part of its time in which an event loop reads floods; 100 disables the protection
     * @param backlog see {@link Routes#backlog}
     */
    FloodControl(int sharePercent, IntSupplier backlog) {
        this.backlog = backlog;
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
                turns.computeIfAbsent(eventLoop, loop -> new FloodTurns(loop, this)),
                new MessageRate(CONNECTION_MESSAGES_PER_SECOND, now),
                ofAddress);
    }

    synchronized void ordinaryRequest(PacedInput sender, long nowNanos) {
        onlySender = nowNanos >= activeUntilNanos || sender == onlySender ? sender : null;
        long leftNanos = Math.max(activeUntilNanos, nowNanos) - nowNanos;
        long activeNanos = Math.max(leftNanos + REQUEST_NANOS, backlog.getAsInt() * BACKLOG_NANOS);
        activeUntilNanos = nowNanos + Math.min(activeNanos, MAX_ACTIVE_NANOS);
    }

    /** Returns the time until the next turn of floods, after one that has taken this long. */
    long pauseNanos(long turnNanos, long nowNanos) {
        return pacesFloods(nowNanos) ? turnNanos * (100 - sharePercent) / sharePercent : 0;
    }

    /** Returns whether this flood must wait for its turns. A client needs no protection from itself. */
    boolean paces(PacedInput flood, long nowNanos) {
        return flood != onlySender && pacesFloods(nowNanos);
    }

    /** Returns whether floods must wait for their turns. Netty's clock starts at 0, so it does not overflow. */
    private boolean pacesFloods(long nowNanos) {
        return sharePercent < 100 && nowNanos < activeUntilNanos;
    }
}
