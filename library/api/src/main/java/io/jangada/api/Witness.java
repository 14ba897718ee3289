package io.jangada.api;

import org.jspecify.annotations.Nullable;

/**
 * Replaces the state machine of a witness: a member that votes and stores the log, but has no state. Two full members
 * and a witness tolerate the loss of any one node.
 *
 * <p>Pass it to the builder directly, without a wrapper, and describe the member with
 * {@link io.jangada.core.model.MemberInfo#witnessAt}. The node rejects commands and reads.
 *
 * @param <R> the result of a command on the full members
 */
public final class Witness<R extends @Nullable Object> implements StateMachine<R> {
    /** Creates the replacement for one node. */
    public Witness() {}

    /** Throws an exception. A witness never calls this method. */
    @Override
    public R apply(long index, long term, byte[] command) {
        throw new IllegalStateException("Cannot apply entry " + index + ": a Witness has no state. Pass it to the"
                + " builder directly, without a wrapper");
    }
}
