package io.jangada.remote;

import static java.util.Objects.requireNonNull;

import io.jangada.api.GroupId;
import io.jangada.remote.wire.FailureKind;
import io.jangada.remote.wire.FrameBody;
import io.jangada.remote.wire.FrameType;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The connection of a client to one server. It matches replies to requests, and ends each request in time. A read also
 * ends if the server has been silent for the timeout of an attempt, although it got a ping.
 */
final class ClientConnection extends Connection {
    private final ClientContext client;
    private final ServerLink endpoint;
    private final Map<Long, Attempt> attempts = new LinkedHashMap<>();
    private final FrameBody.Hello hello;
    private long lastRequest;
    private @Nullable GroupId selected;
    private FrameBody.@Nullable Welcome welcome;

    /** The only timer for the attempts. It is due no later than any of them, and replies do not cancel it. */
    private @Nullable Future<?> timer;

    private long timerDueNanos;

    private final class Attempt {
        final GroupId group;
        final Consumer<FrameBody> reply;
        final boolean isRead;
        final long sentNanos = System.nanoTime();
        final long timeoutNanos;

        /** The time of the next check. */
        long dueNanos;

        /** The received bytes of the connection at the latest ping for this read. */
        long bytesAtPing = -1;

        Attempt(GroupId group, Consumer<FrameBody> reply, boolean isRead, long timeoutNanos) {
            this.group = group;
            this.reply = reply;
            this.isRead = isRead;
            this.timeoutNanos = timeoutNanos;
            checkAfter(sentNanos);
        }

        void checkAfter(long nowNanos) {
            long leftNanos = timeoutNanos - (nowNanos - sentNanos);
            long halfNanos = client.options().attemptTimeout().toNanos() / 2;
            dueNanos = nowNanos + (isRead ? Math.min(leftNanos, halfNanos) : leftNanos);
        }

        boolean isOver(long nowNanos) {
            return dueNanos - nowNanos <= 0 && (nowNanos - sentNanos >= timeoutNanos || bytesAtPing == receivedBytes());
        }
    }

    ClientConnection(Channel channel, ClientContext client, ServerLink endpoint) {
        super(channel, client.network());
        this.client = client;
        this.endpoint = endpoint;
        this.hello = client.forHosts()
                ? new FrameBody.Hello(FrameType.HOST_VERSION, FrameType.HOST_VERSION, client.group())
                : new FrameBody.Hello(FrameType.LOWEST_OFFER, FrameType.GROUP_VERSION, client.group());
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        endpoint.plainNext = false;
        setIdleTimeout(RemoteLimits.DEFAULT.idleTimeout());
        sendPreface();
        send(0, hello);
    }

    /** Sends a request once, and passes exactly one reply or failure to the consumer. */
    void request(GroupId group, FrameBody message, long timeoutNanos, Consumer<FrameBody> reply) {
        if (!channel.isWritable()) {
            reply.accept(new FrameBody.Failure(
                    FailureKind.OVERLOADED, "Earlier requests have not been sent yet. Send fewer at a time"));
            return;
        }
        long request = ++lastRequest;
        Attempt attempt = new Attempt(group, reply, message instanceof FrameBody.Query, timeoutNanos);
        attempts.put(request, attempt);
        wakeAt(attempt.dueNanos);
        if (client.forHosts() && !group.equals(selected)) {
            selected = group;
            send(0, new FrameBody.Select(group));
        }
        send(request, message);
    }

    private void wakeAt(long dueNanos) {
        if (timer == null || dueNanos - timerDueNanos < 0) {
            cancelTimer();
            timerDueNanos = dueNanos;
            timer = client.after(dueNanos - System.nanoTime(), this::abandonOverdue);
        }
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    private void abandonOverdue() {
        timer = null;
        long now = System.nanoTime();
        abandonIf(
                attempt -> attempt.isOver(now),
                attempt -> "No reply within " + (attempt.dueNanos - attempt.sentNanos) / 1_000_000 + " ms");
        boolean pings = false;
        for (Attempt attempt : attempts.values()) {
            if (attempt.dueNanos - now <= 0) {
                attempt.bytesAtPing = receivedBytes();
                attempt.checkAfter(now);
                pings = true;
            }
        }
        if (pings) {
            ping(0);
        }
        attempts.values().stream()
                .mapToLong(attempt -> attempt.dueNanos - now)
                .min()
                .ifPresent(leftNanos -> wakeAt(now + leftNanos));
    }

    /** Asks a host for the views of a group. The server of one group sends them without being asked. */
    void watch(GroupId group) {
        if (client.forHosts() && channel.isWritable()) {
            send(0, new FrameBody.Watch(group));
        }
    }

    /** Ends the open requests of a group with an unknown outcome. Their replies are ignored. */
    void abandonAll(GroupId group, String reason) {
        abandonIf(attempt -> attempt.group.equals(group), attempt -> reason);
    }

    private void abandonIf(Predicate<Attempt> condition, Function<Attempt, String> reason) {
        attempts.entrySet().stream()
                .filter(each -> condition.test(each.getValue()))
                .map(each -> Map.entry(each.getKey(), reason.apply(each.getValue())))
                .toList()
                .forEach(each -> abandon(each.getKey(), each.getValue()));
    }

    private void abandon(long request, String reason) {
        Attempt attempt = attempts.get(request);
        if (attempt != null && attempt.isRead) {
            ping(request);
        }
        complete(request, new FrameBody.Failure(FailureKind.UNKNOWN, reason));
    }

    /** Sends a ping, which cancels the read with this number. */
    private void ping(long request) {
        if (welcome != null && channel.isWritable() && !hasEnded()) {
            send(request, new FrameBody.Ping());
        }
    }

    private void complete(long request, FrameBody reply) {
        Attempt attempt = attempts.remove(request);
        if (attempt != null) {
            attempt.reply.accept(reply);
        }
    }

    @Override
    public boolean admit(FrameType type, long request, int bodyBytes) throws ProtocolException {
        boolean expected = switch (type) {
            case WELCOME, REFUSAL -> welcome == null;
            case PING, RESULT, FAILURE -> welcome != null;
            case VIEW, SESSION -> welcome != null && !client.forHosts();
            case GROUP_VIEW, GROUP_LEFT, GROUP_SESSION -> welcome != null && client.forHosts();
            case HELLO, COMMAND, GROUP_COMMAND, QUERY, SELECT, WATCH -> false;
        };
        if (!expected) {
            throw new ProtocolException("it sent an unexpected frame " + type);
        }
        if (type.payloadBytes(bodyBytes) > client.maxMessageBytes()) {
            String reason = RemoteArguments.tooLarge("result", bodyBytes, "client", client.maxMessageBytes());
            complete(request, new FrameBody.Failure(FailureKind.NO_RESULT, reason));
            return false;
        }
        return true;
    }

    @Override
    void handle(long request, FrameBody message) throws ProtocolException {
        if (message instanceof FrameBody.Welcome accepted) {
            if (accepted.version() < hello.lowestVersion() || accepted.version() > hello.highestVersion()) {
                throw new ProtocolException("it chose the unknown protocol version " + accepted.version());
            } else if (!client.forHosts() && accepted.node().isNone()) {
                end(RemoteArguments.namesNoGroup(client.group()));
                return;
            }
            welcome = accepted;
            setIdleTimeout(Duration.ofMillis(accepted.idleTimeoutMillis()));
            if (client.forHosts()) {
                endpoint.connected(this);
            }
        } else if (message instanceof FrameBody.Refusal refusal) {
            end(refusal.reason());
        } else if (message instanceof FrameBody.View view) {
            endpoint.viewArrived(this, GroupId.FIRST, requireNonNull(welcome).node(), view);
        } else if (message instanceof FrameBody.GroupView view) {
            endpoint.viewArrived(this, view.group(), view.node(), view.view());
        } else if (message instanceof FrameBody.GroupLeft left) {
            endpoint.groupLeft(left.group());
        } else if (!(message instanceof FrameBody.Ping)) {
            complete(request, message);
        }
    }

    @Override
    void onPlainText() {
        endpoint.plainNext = network.acceptsBoth();
    }

    @Override
    void onTick() {
        ping(0);
    }

    @Override
    void onEnd(@Nullable String problem) {
        String closed = welcome != null
                ? "the connection was closed"
                : "it closed the connection without a greeting. Check the port, the secret or TLS settings of both"
                        + " sides, and maxConnections of the server";
        String reason = problem == null ? closed : problem;
        endpoint.disconnected(reason);
        abandonIf(attempt -> true, attempt -> "No reply, because " + reason);
        cancelTimer();
    }
}
