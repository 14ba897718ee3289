package io.jangada.objects;

import io.jangada.api.RaftNode;
import io.jangada.api.error.NodeClosedException;
import io.jangada.api.error.NodeFailedException;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.OverloadedException;
import io.jangada.api.error.SessionExpiredException;
import io.jangada.session.Session;
import io.jangada.session.SessionClock;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionReply;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Submits commands to a session. It opens one for the first command, and another one after an expiry. Thread-safe. */
final class SessionKeeper {
    private static final int OVERHEAD_BYTES = 512;

    /** As much as the waiting commands of an open session can have. */
    private static final long MAX_WAITING_BYTES = Runtime.getRuntime().maxMemory() / 16;

    private final RaftNode<SessionReply<byte[]>> node;
    private final SessionOptions options;
    private final SessionClock clock;

    /** The commands that wait for the session. */
    private final Set<Submitted> waiting = new LinkedHashSet<>();

    private long waitingBytes;
    private boolean opening;
    private boolean closed;
    private @Nullable Session<byte[]> session;

    private final class Submitted {
        final CompletableFuture<byte[]> reply = new CompletableFuture<>();
        final long deadlineNanos = clock.nanoTime() + options.deadline().toNanos();
        final byte[] command;

        Submitted(byte[] command) {
            this.command = command;
        }
    }

    SessionKeeper(RaftNode<SessionReply<byte[]>> node, SessionOptions options, SessionClock clock) {
        this.node = node;
        this.options = options;
        this.clock = clock;
    }

    CompletableFuture<byte[]> submit(byte[] command) {
        Submitted call = new Submitted(command);
        send(call);
        return call.reply;
    }

    private synchronized void send(Submitted call) {
        long leftNanos = call.deadlineNanos - clock.nanoTime();
        if (closed) {
            call.reply.completeExceptionally(new NodeClosedException(
                    "The object was closed, and the command had no effect. Use another member"));
        } else if (session != null && !session.isOver() && leftNanos > 0) {
            session.submit(call.command, Duration.ofNanos(leftNanos)).whenComplete((reply, failure) -> {
                if (failure == null) {
                    call.reply.complete(reply);
                } else if (failure instanceof SessionExpiredException expired && expired.safeToRetry()) {
                    send(call);
                } else {
                    call.reply.completeExceptionally(failure);
                }
            });
        } else if (waitingBytes > MAX_WAITING_BYTES) {
            call.reply.completeExceptionally(new OverloadedException(
                    "Too many commands wait for the group. Wait until one completes, or raise the heap size (-Xmx)"));
        } else {
            waiting.add(call);
            waitingBytes += call.command.length + OVERHEAD_BYTES;
            clock.after(Math.max(0, leftNanos), () -> timeOut(call));
            open();
        }
    }

    private synchronized void timeOut(Submitted call) {
        if (waiting.remove(call)) {
            waitingBytes -= call.command.length + OVERHEAD_BYTES;
            call.reply.completeExceptionally(new NotLeaderException("The group has not answered for "
                    + options.deadline().toMillis()
                    + " ms, and the command had no effect. Start a majority of the members, or all for a new group"));
        }
    }

    private synchronized void open() {
        if (!opening && !waiting.isEmpty() && (session == null || session.isOver())) {
            opening = true;
            Session.open(node, options, clock).whenComplete(this::opened);
        }
    }

    private synchronized void opened(@Nullable Session<byte[]> opened, @Nullable Throwable failure) {
        opening = false;
        session = opened;
        if (failure == null) {
            release(this::send);
        } else if (failure instanceof NodeFailedException || failure instanceof NodeClosedException) {
            release(call -> call.reply.completeExceptionally(failure));
        } else {
            clock.after(options.maxBackoff().toNanos(), this::open);
        }
    }

    private void release(Consumer<Submitted> action) {
        List<Submitted> calls = List.copyOf(waiting);
        waiting.clear();
        waitingBytes = 0;
        calls.forEach(action);
    }

    synchronized void close() {
        closed = true;
        release(this::send);
        if (session != null) {
            session.close();
        }
    }
}
