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

    /** The time of the next action: the timeout of this attempt, the end of the pause, or else the deadline. */
    long dueNanos;

    /** True if the command has started, and has no attempt in progress. */
    boolean waitsForRetry;

    /** True during the backoff. */
    boolean pauses;

    boolean ended;
    int attempts;

    /** The failed attempts that no earlier command explains. They determine the backoff. */
    int ownFailures;

    /** The number in the session; 0 for a command that manages the session, or that waits for a number. */
    long sequence;

    /** The number before the oldest command without a reply, at the latest attempt. */
    long acknowledged;

    /** The round of {@link SendOrder} at the latest attempt. */
    long round = -1;

    @Nullable
    PendingCommand<R> earlier;

    @Nullable
    PendingCommand<R> later;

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
