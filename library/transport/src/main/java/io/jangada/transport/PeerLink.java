package io.jangada.transport;

import io.jangada.api.internal.SafeText;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.core.model.NodeId;
import io.jangada.transport.OutgoingConnection.Refusal;
import io.jangada.transport.address.AddressText;
import io.jangada.transport.wire.ConnectionKind;
import io.jangada.transport.wire.OutgoingFrame;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a connection to one peer open, and connects again with growing pauses. Passes messages to this connection, and
 * snapshots to the {@link BulkLink}.
 *
 * <p>Everything except {@link #send} runs on one network thread, so there are no locks:
 *
 * <pre>
 *   look up the name --> connect --> greet --> ready
 *         ^                |           |         |
 *         +---- pause -----+-----------+---------+   (failed, refused, ended)
 * </pre>
 */
final class PeerLink implements Dialer.Events {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);

    /** Each report wakes all groups. After this many attempts, the election timeouts are about to end anyway. */
    private static final int REPORTED_FAILURES = 5;

    private final NodeId peer;
    private final Dialer.Target target;
    private final TransportContext context;
    private final Dialer dialer;
    private final BulkLink bulk;
    private final Backoff backoff;
    private final Consumer<PeerLink> onReady;
    private final Runnable onFailing;
    private volatile @Nullable OutgoingConnection ready;
    private final Set<MessageReceiver> informed = Collections.newSetFromMap(new IdentityHashMap<>());
    /** The reason why an existing group has refused the latest attempt. */
    private Refusal refusal = Refusal.NONE;

    private volatile boolean trial = true;
    private volatile boolean tooOld;

    private int failures;
    private int outages;
    private long failingSinceNanos;
    private long readySinceNanos;
    private long endedAtNanos;

    PeerLink(Dialer.Target target, TransportContext context, Consumer<PeerLink> onReady, Runnable onFailing) {
        this.onFailing = onFailing;
        this.onReady = onReady;
        this.peer = target.peer();
        this.target = target;
        this.context = context;
        this.dialer = new Dialer(target, ConnectionKind.MESSAGES, context, this);
        this.bulk = new BulkLink(target, context);
        TransportTiming timing = context.config().timing();
        this.backoff = new Backoff(timing.backoffMinNanos(), timing.backoffMaxNanos());
    }

    void start() {
        dialer.execute(dialer::dial);
    }

    /** Makes this the link in use, which also tries the other addresses of the peer. Thread-safe. */
    void use() {
        trial = false;
    }

    @Override
    public boolean isTrial() {
        return trial;
    }

    boolean hasAddress(InetSocketAddress address) {
        return AddressText.same(target.address(), address);
    }

    /** Returns whether this link works, and has reached the peer at this address. Thread-safe. */
    boolean isConnectedTo(InetSocketAddress address) {
        return isReady() && AddressText.same(dialer.dialed(), address);
    }

    /** Returns whether messages can be sent. Thread-safe. */
    boolean isReady() {
        return ready != null;
    }

    /** Returns whether the latest answer came from a release that cannot run beside this one. Thread-safe. */
    boolean isTooOld() {
        return tooOld;
    }

    /** Sends a message or drops it. Thread-safe; never blocks. */
    void send(OutgoingFrame frame) {
        if (frame.kind() == ConnectionKind.BULK) {
            bulk.send(frame);
            return;
        }
        OutgoingConnection connection = ready;
        if (connection == null) {
            context.counters().droppedNotConnected.increment();
            context.receivers().notSent(frame.group(), frame.message());
        } else {
            connection.send(frame);
        }
    }

    /** Reports an existing connection, or its refusal, to a new receiver. */
    void reportTo(MessageReceiver receiver) {
        dialer.execute(() -> {
            OutgoingConnection connection = ready;
            if (connection != null) {
                inform(receiver, connection);
            } else {
                context.receivers().peerRefused(receiver, peer, refusal);
            }
        });
    }

    /** Releases an unregistered receiver. */
    void forget(MessageReceiver receiver) {
        dialer.execute(() -> informed.remove(receiver));
    }

    /** Reports a connection to a receiver once, even if it is registered while the connection becomes ready. */
    private void inform(MessageReceiver receiver, OutgoingConnection connection) {
        if (informed.add(receiver)) {
            context.receivers().peerConnected(receiver, peer, connection);
        }
    }

    /** Closes the connections if the new memberships exclude this peer. Thread-safe. */
    void recheck() {
        dialer.execute(() -> {
            OutgoingConnection connection = ready;
            if (connection != null) {
                connection.recheck();
            }
        });
        bulk.recheck();
    }

    @Override
    public void ready(OutgoingConnection connection) {
        String history =
                failures == 0 ? "" : " (after " + failures + " failed attempts in " + since(failingSinceNanos) + ")";
        String name = dialer.succeed();
        failures = 0;
        tooOld = false;
        refusal = Refusal.NONE;
        outages++;
        readySinceNanos = System.nanoTime();
        context.counters().connectionsOpened.increment();
        context.throttle().log("ready " + peer, 5, suffix -> LOG.info("connected to {}{}{}", name, history, suffix));
        context.signs().connected();
        ready = connection;
        onReady.accept(this);
        informed.clear();
        context.receivers().all().forEach(receiver -> inform(receiver, connection));
    }

    @Override
    public void ended(OutgoingConnection connection, String why) {
        if (ready == null) {
            tooOld = connection.isTooOld();
            setRefusal(connection.refusalOfGroup());
            dialer.fail(why);
            return;
        }
        ready = null;
        endedAtNanos = System.nanoTime();
        if (dialer.isClosed()) {
            return;
        }
        context.throttle()
                .log(
                        "lost " + peer,
                        5,
                        suffix -> LOG.info(
                                "lost the connection to {}: {}; connecting again{}",
                                target.name(),
                                SafeText.escape(why),
                                suffix));
        if (System.nanoTime() - readySinceNanos >= context.config().timing().backoffMaxNanos()) {
            backoff.reset();
            dialer.execute(dialer::dial);
        } else {
            dialLater();
        }
    }

    private void setRefusal(Refusal latest) {
        if (latest != refusal && !trial) {
            context.receivers().all().forEach(receiver -> context.receivers().peerRefused(receiver, peer, latest));
        }
        refusal = latest;
    }

    @Override
    public void failed(String why) {
        if (dialer.isClosed()) {
            return;
        }
        context.counters().connectFailures.increment();
        failures++;
        if (failures == 1) {
            failingSinceNanos = System.nanoTime();
            if (outages > 0 && refusal == Refusal.NONE) {
                context.receivers().peerLost(peer, receiver -> receiver.peerKnowsGroup(peer, false));
            }
        }
        if (outages > 0 && failures <= REPORTED_FAILURES && context.signs().seemsDead(peer, endedAtNanos)) {
            context.receivers().peerLost(peer, receiver -> receiver.peerUnreachable(peer));
        }
        if (failures == REPORTED_FAILURES) {
            onFailing.run();
        }
        String count = failures == 1 ? "" : "; attempt " + failures + " in " + since(failingSinceNanos);
        // Log each outage at once and each reason once in 30 s, and limit the lines for many short outages.
        LogThrottle throttle = context.throttle();
        throttle.log(
                "failed " + peer + " " + outages + " " + why,
                1,
                same -> throttle.log(
                        "failed " + peer,
                        10,
                        others -> LOG.warn(
                                "cannot connect to {}: {}{}; trying again{}{}",
                                target.name(),
                                SafeText.escape(why),
                                count,
                                same,
                                others)));
        dialLater();
    }

    private void dialLater() {
        Runnable dial = context.threads().guarded(dialer::dial);
        dialer.loop().schedule(dial, backoff.nextDelayNanos(), TimeUnit.NANOSECONDS);
    }

    private static String since(long nanos) {
        return Duration.ofMillis(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos))
                .toString()
                .substring(2)
                .toLowerCase(Locale.ROOT);
    }

    /** Stops connecting and closes the connections. Thread-safe. */
    void close() {
        dialer.execute(() -> {
            OutgoingConnection connection = ready;
            if (connection != null) {
                connection.flush();
            }
            dialer.close();
        });
        bulk.close();
    }
}
