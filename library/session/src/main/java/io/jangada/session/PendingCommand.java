package io.jangada.session;

import io.jangada.api.error.RaftException;
import org.jspecify.annotations.Nullable;

/**
 * A session command that has no reply yet. {@link CommandSender} sends it repeatedly until its deadline, and guards
 * these fields with its lock.
 */
abstract class PendingCommand<R> {
    long startedNanos;
    long deadlineNanos;

    /** The time of the next action: of the next attempt if {@link #waitsForRetry}, else the timeout of this attempt. */
    long dueNanos;

    boolean waitsForRetry;
    boolean ended;
    int attempts;

    /** True if an attempt may have taken effect, or may still do so. */
    boolean mayHaveEffect;

    @Nullable
    Throwable lastFailure;

    /** Returns the bytes to send. Called for each attempt, because they contain the current time. */
    abstract byte[] encoded();

    /**
     * Called when a reply arrives. Either this method or {@link #failed} is called, once.
     *
     * @param earlierEffect whether an earlier attempt may have had an effect that the reply does not show
     */
    abstract void replied(SessionReply<R> reply, boolean earlierEffect);

    abstract void failed(RaftException why);

    /** Called when the group has refused an attempt, because earlier commands have no reply yet. */
    void tooFarAhead() {}
}
