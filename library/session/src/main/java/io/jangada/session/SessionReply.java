package io.jangada.session;

import org.jspecify.annotations.Nullable;

/**
 * The reply of a {@link SessionStateMachine} to a {@link SessionCommand}. It is the same on all nodes.
 *
 * @param <R> the result of a command of the wrapped state machine
 */
public sealed interface SessionReply<R extends @Nullable Object> {

    /**
     * The session was opened.
     *
     * @param sessionId the identity of the session: the index of the entry that opened it
     * @param timeToLiveMillis the time after its last command at which the session expires, in milliseconds
     */
    record Opened<R extends @Nullable Object>(long sessionId, long timeToLiveMillis) implements SessionReply<R> {}

    /**
     * The command was executed exactly once.
     *
     * @param duplicate whether an earlier copy of the command was executed. {@code result} is the result of that copy
     */
    record Done<R extends @Nullable Object>(R result, boolean duplicate) implements SessionReply<R> {}

    /** An earlier copy of the command was executed, but the {@link ResultCodec} has failed on its result. */
    record ResultLost<R extends @Nullable Object>(String detail) implements SessionReply<R> {}

    /** The session is open, and its time to live has started again. */
    record Alive<R extends @Nullable Object>() implements SessionReply<R> {}

    /** The session does not exist, because this command or something earlier has ended it. */
    record Closed<R extends @Nullable Object>() implements SessionReply<R> {}

    /** The limits were changed. */
    record LimitsSet<R extends @Nullable Object>() implements SessionReply<R> {}

    /**
     * The session does not exist. This copy of the command was not executed. The group no longer knows whether an
     * earlier copy was.
     */
    record Expired<R extends @Nullable Object>(long sessionId) implements SessionReply<R> {}

    /**
     * The client had already acknowledged or abandoned this command. This copy was not executed.
     *
     * @param acknowledged the highest acknowledged sequence number of the session
     */
    record Stale<R extends @Nullable Object>(long sequence, long acknowledged) implements SessionReply<R> {}

    /**
     * The command was rejected and had no effect.
     *
     * @param detail the reason and what to do, for error messages
     */
    record Refused<R extends @Nullable Object>(Reason reason, String detail) implements SessionReply<R> {}

    /** The reasons for rejecting a command. */
    enum Reason {
        /** The group has {@link SessionLimits#maxSessions} sessions. Retry after some have ended. */
        TOO_MANY_SESSIONS,
        /** The session exceeds {@link SessionLimits#maxResultsPerSession}. Retry after acknowledging results. */
        TOO_MANY_RESULTS,
        /** The results exceed {@link SessionLimits#maxResultBytes}. Retry after clients have acknowledged results. */
        TOO_MANY_RESULT_BYTES,
        /** The bytes are not a session command, or have an unknown version. A retry fails again. */
        MALFORMED,
        /** The previous command of the session was neither executed nor acknowledged. Retry after that one. */
        OUT_OF_ORDER;

        /** Returns whether the same command can succeed later. */
        public boolean passes() {
            return this != MALFORMED;
        }
    }
}
