package io.jangada.api;

import io.jangada.core.model.Entry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A state machine that applies several commands with one call, for example to read their keys from a disk together.
 *
 * <p>Each node divides the commands into batches differently. So the results and the state must be the same as if the
 * commands were applied one by one.
 *
 * @param <R> the result of a command
 */
public interface BatchingStateMachine<R extends @Nullable Object> extends StateMachine<R> {
    /**
     * Applies commands in order. The node never waits to fill a batch. It calls {@link #batchApplied(long, long)} after
     * one or more calls of this method.
     *
     * @param commands 1 to 1,024 entries; fewer if they reach 1 MiB. The payloads are shared: do not modify them
     * @return one result for each command, in the same order
     */
    List<R> applyAll(List<Entry> commands);

    /** Applies a batch of one command. */
    @Override
    default R apply(long index, long term, byte[] command) {
        return applyAll(List.of(Entry.command(index, term, command))).get(0);
    }
}
