package io.jangada.node.running;

import io.jangada.api.error.RaftException;
import io.jangada.node.Worker;
import io.jangada.node.request.Failure;
import io.jangada.node.request.Inbox;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A worker whose escaping error fails the node. An error escapes if its handling fails too, as with a full heap, so
 * nothing is known about the state of the worker then.
 */
final class GuardedWorker implements Worker {
    private final Worker worker;
    private final Inbox<?> inbox;
    private final @Nullable Consumer<Supplier<RaftException>> failRequests;
    private @Nullable Throwable error;

    /** @param failRequests replaces each step after an error; null if the worker can safely continue */
    GuardedWorker(Worker worker, Inbox<?> inbox, @Nullable Consumer<Supplier<RaftException>> failRequests) {
        this.worker = worker;
        this.inbox = inbox;
        this.failRequests = failRequests;
    }

    @Override
    public long runOnce(long nowNanos) {
        if (error != null && failRequests != null) {
            Failure why = Failure.ofThread(error);
            // With a full heap, this throws before a request has left its queue.
            RaftException _ = why.toException();
            failRequests.accept(why::toException);
            return Long.MAX_VALUE;
        }
        try {
            return worker.runOnce(nowNanos);
        } catch (Throwable e) {
            error = e;
            inbox.crash(e);
            throw e;
        }
    }

    @Override
    public String roleName() {
        return worker.roleName();
    }

    @Override
    public void onWork(Runnable signal) {
        worker.onWork(signal);
    }
}
