package io.jangada.session.internal;

import io.jangada.api.error.OverloadedException;
import io.jangada.api.error.RaftException;
import io.jangada.api.error.SessionExpiredException;
import io.jangada.session.Session;
import io.jangada.session.SessionClock;
import io.jangada.session.SessionOptions;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Submits commands to a {@link Session}. It opens one for the first command, and another one after an expiry. A command
 * moves to the next session only if it had no effect. That session gets its first command after all commands of the
 * previous one have ended, so the order of the calls holds across sessions. Subclasses supply the way to the group and
 * the errors.
 *
 * <p>Thread-safe. The lock keeps waiting commands in order, and futures can complete while it is held.
 */
public abstract class ReopeningSession<R> {
    private static final int OVERHEAD_BYTES = 512;

    protected final SessionOptions options;
    protected final SessionClock clock;
    private final long maxWaitingBytes;

    /** The commands that wait for a session, in the order of their calls. */
    private final NavigableSet<Request<R>> waiting = new TreeSet<>(Comparator.comparingLong(request -> request.number));

    /** The session that has received commands last, and the number of those that have not ended. */
    private @Nullable Session<R> used;

    private final AtomicInteger submitted = new AtomicInteger();
    private long calls;
    private boolean releasing;
    private long waitingBytes;
    private boolean opening;
    private boolean closed;
    private @Nullable Session<R> session;

    private static final class Request<R> extends CompletableFuture<R> {
        final byte[] command;
        final Duration timeout;
        final long deadlineNanos;
        long number;

        Request(byte[] command, Duration timeout, long deadlineNanos) {
            this.command = command;
            this.timeout = timeout;
            this.deadlineNanos = deadlineNanos;
        }
    }

    protected ReopeningSession(SessionOptions options, SessionClock clock, long maxWaitingBytes) {
        this.options = options;
        this.clock = clock;
        this.maxWaitingBytes = maxWaitingBytes;
    }

    protected abstract CompletableFuture<Session<R>> open();

    /** Returns the failure of the waiting commands if {@link #open} has failed, or null to try again after a pause. */
    protected abstract @Nullable Throwable failedToOpen(Throwable why);

    /** Returns the failure of a command that has reached its deadline without a session. */
    protected abstract RaftException timedOut(Duration timeout);

    /** Returns the failure of a command that is not in a session at or after {@link #close}. */
    protected abstract RuntimeException closedFailure();

    /** Schedules the timeout of a command that waits for a session. The timer is useless once the result is done. */
    protected void startTimer(CompletableFuture<R> result, long delayNanos, Runnable timeOut) {
        clock.after(delayNanos, timeOut);
    }

    /** Executes a command exactly once within {@link SessionOptions#deadline}. Do not modify the array afterwards. */
    public final CompletableFuture<R> submit(byte[] command) {
        return submit(command, options.deadline(), clock.nanoTime());
    }

    /** Executes a command exactly once, within a timeout that has started at a time of the clock. */
    public final CompletableFuture<R> submit(byte[] command, Duration timeout, long startNanos) {
        Request<R> request = new Request<>(command, timeout, startNanos + timeout.toNanos());
        send(request);
        return request;
    }

    private void send(Request<R> request) {
        try {
            sendOrQueue(request);
        } catch (RuntimeException | Error e) {
            request.completeExceptionally(e);
        }
    }

    private synchronized void sendOrQueue(Request<R> request) {
        boolean isNew = request.number == 0;
        request.number = isNew ? ++calls : request.number;
        long leftNanos = request.deadlineNanos - clock.nanoTime();
        Session<R> ready = ready();
        if (closed || leftNanos <= 0) {
            throw closed ? closedFailure() : timedOut(request.timeout);
        } else if (ready != null && isNew && waiting.isEmpty()) {
            pass(request, ready, leftNanos);
        } else if (waitingBytes > maxWaitingBytes) {
            throw new OverloadedException(
                    "Too many commands wait for the group. Wait until one completes, or raise the heap size (-Xmx)");
        } else {
            startTimer(request, leftNanos, () -> timeOut(request));
            waiting.add(request);
            waitingBytes += request.command.length + OVERHEAD_BYTES;
            release();
        }
    }

    /** Returns the open session, unless a command of the previous one can still take effect or return. */
    private @Nullable Session<R> ready() {
        Session<R> current = current();
        return current == used || submitted.get() == 0 ? current : null;
    }

    private void pass(Request<R> request, Session<R> target, long leftNanos) {
        CompletableFuture<R> answer = target.submit(request.command, Duration.ofNanos(leftNanos));
        used = target;
        submitted.incrementAndGet();
        answer.whenComplete((result, failure) -> {
            if (failure == null) {
                request.complete(result);
            } else if (failure instanceof SessionExpiredException expired && expired.safeToRetry()) {
                send(request);
            } else {
                request.completeExceptionally(failure);
            }
            if (submitted.decrementAndGet() == 0 && target.isOver()) {
                release();
            }
        });
    }

    /** Passes the waiting commands to a session, or opens one. A callback that submits a command is not nested. */
    private synchronized void release() {
        if (releasing) {
            return;
        }
        releasing = true;
        try {
            for (Session<R> ready = ready(); ready != null && !waiting.isEmpty(); ready = ready()) {
                Request<R> request = waiting.first();
                remove(request);
                long leftNanos = request.deadlineNanos - clock.nanoTime();
                try {
                    if (leftNanos <= 0) {
                        throw timedOut(request.timeout);
                    }
                    pass(request, ready, leftNanos);
                } catch (RuntimeException | Error e) {
                    request.completeExceptionally(e);
                }
            }
        } finally {
            releasing = false;
        }
        if (!opening && !waiting.isEmpty() && current() == null) {
            opening = true;
            try {
                open().whenComplete(this::opened);
            } catch (RuntimeException | Error e) {
                opened(null, e);
            }
        }
    }

    /** Returns the session, or null if none is open. */
    public final synchronized @Nullable Session<R> current() {
        return session == null || session.isOver() ? null : session;
    }

    private synchronized void timeOut(Request<R> request) {
        if (remove(request)) {
            request.completeExceptionally(timedOut(request.timeout));
        }
    }

    private boolean remove(Request<R> request) {
        boolean waited = waiting.remove(request);
        waitingBytes -= waited ? request.command.length + OVERHEAD_BYTES : 0;
        return waited;
    }

    private synchronized void opened(@Nullable Session<R> opened, @Nullable Throwable why) {
        opening = false;
        session = opened;
        Throwable failure = why == null ? null : failedToOpen(why);
        if (closed) {
            close();
        } else if (why == null) {
            release();
        } else if (failure != null) {
            takeWaiting().forEach(request -> request.completeExceptionally(failure));
        } else {
            clock.after(options.maxBackoff().toNanos(), this::release);
        }
    }

    private List<Request<R>> takeWaiting() {
        List<Request<R>> requests = List.copyOf(waiting);
        waiting.clear();
        waitingBytes = 0;
        return requests;
    }

    /** Fails the waiting commands and all later ones, and {@linkplain Session#close closes} the session. */
    public final synchronized void close() {
        closed = true;
        takeWaiting().forEach(this::send);
        if (session != null) {
            session.close();
        }
    }
}
