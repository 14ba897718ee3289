package io.jangada.node.request;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.core.model.LogPosition;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls the listeners that clients pass with their commands. A listener gets the log position that a leader has given
 * to the command. The calls follow the order of the log.
 *
 * <p>The result of a command waits until its listener has returned, but not longer than the deadline of the command:
 * the listener may itself wait for this result.
 */
public final class AppendListeners {
    private static final Logger LOG = LoggerFactory.getLogger(AppendListeners.class);

    private record HeldResult<R>(RequestFuture<R> future, R result, long deadlineNanos) {
        void release() {
            future.succeed(result);
        }
    }

    private final Executor callbacks;
    private final Queue<HeldResult<?>> held = new ConcurrentLinkedQueue<>();

    /** Ends after the latest call. Only for the thread of the loop. */
    private CompletableFuture<Void> calls = CompletableFuture.completedFuture(null);

    public AppendListeners(Executor callbacks) {
        this.callbacks = callbacks;
    }

    /**
     * Calls the listener of a command, unless the command has failed by then. The returned future completes when the
     * listener has returned.
     */
    CompletableFuture<Void> call(
            Consumer<? super LogPosition> listener, LogPosition position, CompletableFuture<?> command) {
        CompletableFuture<Void> returned = new CompletableFuture<>();
        Runnable call = () -> {
            try {
                if (!command.isDone()) {
                    listener.accept(position);
                }
            } catch (Throwable e) {
                LOG.warn(
                        inGroup("the listener of the command at index {} threw an exception; this does"
                                + " not affect the command"),
                        position.index(),
                        e);
            }
            returned.complete(null);
        };
        calls = calls.whenCompleteAsync((none, failure) -> call.run(), callbacks);
        return returned;
    }

    /** Completes the future of a command with its result as soon as the listener has returned. */
    <R> void completeAfter(CompletableFuture<Void> listener, RequestFuture<R> future, R result, long deadlineNanos) {
        if (!listener.isDone()) {
            held.add(new HeldResult<>(future, result, deadlineNanos));
        }
        listener.thenRun(() -> future.complete(result));
    }

    /** Delivers the results whose deadline has passed although their listener has not returned. */
    public void expire(long nowNanos) {
        held.removeIf(next -> {
            boolean late = nowNanos - next.deadlineNanos() >= 0;
            if (late) {
                next.release();
            }
            return late || next.future().isDone();
        });
    }

    /** Delivers all results, because the node is closed. */
    public void close() {
        held.forEach(HeldResult::release);
        held.clear();
    }
}
