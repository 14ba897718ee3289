package io.jangada.node.request;

import io.jangada.api.error.RaftException;
import io.jangada.api.error.ReadTimeoutException;
import io.jangada.core.RaftStatus;
import org.jspecify.annotations.Nullable;

/**
 * The barriers that wait until earlier commands are committed or have failed. After that, a barrier is queued as a
 * linearizable read, and {@link OpenReads} has it.
 */
public final class OpenBarriers extends RequestTable<Request.Read<?>> {
    private static final int MAX_OPEN = 1_024;

    private final OpenProposals<?> proposals;

    OpenBarriers(OpenProposals<?> proposals) {
        this.proposals = proposals;
    }

    /** Adds a barrier that waits for the commands with earlier ids, or rejects it if too many wait. */
    void add(long id, Request.Read<?> barrier) {
        if (open.size() < MAX_OPEN) {
            put(id, barrier);
        } else {
            barrier.fail(RequestErrors.overloaded());
        }
    }

    /** Removes and returns a barrier without open earlier commands, or returns null if there is none. */
    public Request.@Nullable Read<?> takeReady() {
        Request.Read<?> oldest =
                open.isEmpty() ? null : open.values().iterator().next();
        return oldest == null || proposals.anyBefore(oldest.id) ? null : open.remove(oldest.id);
    }

    @Override
    RaftException overdue(Request.Read<?> barrier, RaftStatus status) {
        return new ReadTimeoutException("commands that were proposed before the barrier have not ended in time");
    }
}
