package io.jangada.coordination.client;

import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.RaftException;
import io.jangada.coordination.state.GroupAnswer;
import io.jangada.coordination.state.GroupRequest;
import io.jangada.session.SessionClock;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The requests of an instance. Limits those in progress, and completes their futures on the loop. */
final class GroupCalls {
    private static final Duration HELD_TIMEOUT = Duration.ofMinutes(1);

    final int holdMillis;
    private final GroupLink link;
    private final SessionClock loop;
    private final Consumer<Throwable> onError;

    /** A request, and the future of its answer. */
    static final class Pending {
        final CompletableFuture<GroupAnswer> answer = new CompletableFuture<>();
        private final Supplier<CompletableFuture<GroupAnswer>> request;

        private Pending(Supplier<CompletableFuture<GroupAnswer>> request) {
            this.request = request;
        }
    }

    /** Requests in progress up to a limit, and the others in order. */
    private final class Window {
        final Set<Pending> queued = new LinkedHashSet<>();
        private int free;

        Window(int size) {
            this.free = size;
        }

        Pending add(Supplier<CompletableFuture<GroupAnswer>> request) {
            Pending call = new Pending(request);
            queued.add(call);
            sendQueued();
            return call;
        }

        private void sendQueued() {
            while ((closed || free > 0) && !queued.isEmpty()) {
                Pending first = queued.iterator().next();
                queued.remove(first);
                free--;
                whenDone(send(first), (answer, failure) -> {
                    free++;
                    if (!closed) {
                        sendQueued();
                    }
                });
            }
        }
    }

    private final Window requests = new Window(ClientTimes.WINDOW);

    /** The query of a closed listener stays in progress while the member holds it. */
    private final Window watches = new Window(2 * ClientTimes.LISTENERS);

    private final Set<Pending> sent = new LinkedHashSet<>();
    private boolean closed;

    GroupCalls(GroupLink link, SessionClock loop, ClientTimes times, Consumer<Throwable> onError) {
        this.onError = onError;
        this.holdMillis = times.holdMillis();
        this.link = link;
        this.loop = loop;
    }

    /** Runs an action when a future completes, and reports its error. The future would hide it. */
    <T> void whenDone(CompletableFuture<T> future, BiConsumer<T, @Nullable Throwable> action) {
        future.whenComplete((result, failure) -> {
            try {
                action.accept(result, failure);
            } catch (Error e) {
                onError.accept(e);
            }
        });
    }

    static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    static RaftException notSent(String reason) {
        return new NotLeaderException("The request had no effect, because the group has not accepted it. " + reason);
    }

    static IllegalStateException closedException() {
        return new IllegalStateException("The Coordination is closed. Close it only after the code that uses it");
    }

    /** Sends a command of the lease at once. */
    CompletableFuture<GroupAnswer> urgent(GroupRequest command, Duration timeout) {
        return send(new Pending(() -> link.command(command, timeout)));
    }

    CompletableFuture<GroupAnswer> newGroupWait(Duration timeout) {
        return send(new Pending(() -> link.query(new GroupRequest.GetNewGroupWait(), timeout)));
    }

    /** Returns a future that completes when all requests have ended that are in progress at this moment. */
    CompletableFuture<Void> earlierRequests() {
        return CompletableFuture.allOf(sent.stream().map(call -> call.answer).toArray(CompletableFuture<?>[]::new))
                .exceptionally(failure -> null);
    }

    CompletableFuture<GroupAnswer> grants(GroupRequest.AwaitGrants query) {
        return send(new Pending(() -> link.query(query, HELD_TIMEOUT)));
    }

    CompletableFuture<GroupAnswer> changes(GroupRequest.AwaitChanges query) {
        return watches.add(() -> link.query(query, HELD_TIMEOUT)).answer;
    }

    /**
     * Sends a command that its session repeats for longer than any lease lasts. If it fails earlier, its session has
     * ended, so no attempt can take effect later.
     */
    Pending untilAnswered(GroupRequest command) {
        return requests.add(() -> link.command(command, Duration.ofDays(1)));
    }

    CompletableFuture<GroupAnswer> command(GroupRequest command, Duration timeout) {
        return within(timeout, rest -> link.command(command, rest));
    }

    CompletableFuture<GroupAnswer> query(GroupRequest query, Duration timeout) {
        return within(timeout, rest -> link.query(query, rest));
    }

    private CompletableFuture<GroupAnswer> within(
            Duration timeout, Function<Duration, CompletableFuture<GroupAnswer>> request) {
        long deadlineNanos = loop.nanoTime() + timeout.toNanos();
        Pending call = requests.add(
                () -> request.apply(Duration.ofNanos(Math.max(1_000_000, deadlineNanos - loop.nanoTime()))));
        if (requests.queued.contains(call)) {
            loop.after(timeout.toNanos(), () -> withdraw(call));
        }
        return call.answer;
    }

    /** Fails a request, unless it has been sent. */
    void withdraw(Pending call) {
        if (requests.queued.remove(call)) {
            call.answer.completeExceptionally(notSent(ClientTimes.WINDOW
                    + " earlier requests have no answer. Check that a majority of the members runs"));
        }
    }

    private CompletableFuture<GroupAnswer> send(Pending call) {
        if (closed) {
            call.answer.completeExceptionally(closedException());
            return call.answer;
        }
        sent.add(call);
        whenDone(
                call.request.get(),
                (result, failure) -> loop.after(0, () -> {
                    sent.remove(call);
                    if (failure == null) {
                        call.answer.complete(result);
                    } else {
                        call.answer.completeExceptionally(cause(failure));
                    }
                }));
        return call.answer;
    }

    /** Fails all requests, and later ones too. */
    void close() {
        closed = true;
        requests.sendQueued();
        watches.sendQueued();
        for (Pending call : List.copyOf(sent)) {
            call.answer.completeExceptionally(new OutcomeUnknownException(
                    "The Coordination was closed before the request had an answer; it may or may not take effect"));
        }
    }
}
