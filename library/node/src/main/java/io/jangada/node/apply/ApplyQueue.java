package io.jangada.node.apply;

import io.jangada.core.model.Entry;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.node.request.Request;
import io.jangada.node.thread.Mailbox;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The work that is queued for the {@link Applier}.
 *
 * <p>Any thread may add work. Only the worker takes it, or a thread that has borrowed the worker's state
 * ({@code UserCalls.borrow}).
 *
 * @param <R> the result of a command
 */
final class ApplyQueue<R> {

    sealed interface Work<R> {}

    /**
     * Applies all entries up to an index.
     *
     * @param entries the entries that are in memory; the applier reads the others from the disk
     * @param proposals the proposals that wait for results of these entries, in order of index
     */
    record Commit<R>(long toIndex, List<Entry> entries, List<Request.Propose<R>> proposals) implements Work<R> {}

    /** Runs a query when its index is applied. */
    record Read<R>(Request.Read<?> read) implements Work<R> {}

    /** Restores a snapshot, unless the state machine has applied more than it contains. */
    record Install<R>(SnapshotMeta snapshot) implements Work<R> {}

    private final Mailbox<Work<R>> queue = new Mailbox<>();

    void add(Work<R> work) {
        queue.add(work);
    }

    @Nullable
    Work<R> next() {
        return queue.poll();
    }

    /** Passes all queued requests to the action. The work stays queued. */
    void forEachRequest(Consumer<Request> action) {
        queue.forEach(work -> {
            if (work instanceof Commit<R> commit) {
                commit.proposals().forEach(action);
            } else if (work instanceof Read<R> read) {
                action.accept(read.read());
            }
        });
    }
}
