package io.jangada.node.request;

import io.jangada.api.error.RaftException;
import io.jangada.api.error.ReadTimeoutException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The barriers that wait until earlier commands are committed or have failed. After that, a barrier is queued as a
 * linearizable read, and {@link OpenReads} has it.
 */
public final class OpenBarriers {
    private static final int MAX_OPEN = 1_024;

    private final OpenProposals<?> proposals;
    /** In order of arrival, which is also the order in which they become ready. */
    private final Queue<Request.Read<?>> open = new ArrayDeque<>();

    OpenBarriers(OpenProposals<?> proposals) {
        this.proposals = proposals;
    }

    /** Adds a barrier that waits for the commands with earlier ids, or rejects it if too many wait. */
    void add(long id, Request.Read<?> barrier) {
        if (open.size() < MAX_OPEN) {
            barrier.id = id;
            open.add(barrier);
        } else {
            barrier.fail(RequestErrors.overloaded());
        }
    }

    /** Removes and returns a barrier without open earlier commands, or returns null if there is none. */
    public Request.@Nullable Read<?> takeReady() {
        Request.Read<?> oldest = open.peek();
        return oldest == null || proposals.anyBefore(oldest.id) ? null : open.remove();
    }

    /** Fails overdue barriers. */
    void expire(long nowNanos) {
        if (open.isEmpty()) {
            return;
        }
        open.removeIf(barrier -> {
            boolean late = nowNanos - barrier.deadlineNanos >= 0;
            if (late) {
                barrier.fail(new ReadTimeoutException(
                        "commands that were proposed before the barrier have not ended in time"));
            }
            return late;
        });
    }

    /** See {@link OpenRequests#failAll}. */
    void failAll(Supplier<RaftException> why) {
        open.forEach(barrier -> barrier.fail(why.get()));
        open.clear();
    }

    long nextDeadline() {
        long next = Long.MAX_VALUE;
        for (Request.Read<?> barrier : open) {
            next = Math.min(next, barrier.deadlineNanos);
        }
        return next;
    }
}
