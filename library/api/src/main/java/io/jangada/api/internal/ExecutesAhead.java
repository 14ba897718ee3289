package io.jangada.api.internal;

import io.jangada.api.StateMachine;
import org.jspecify.annotations.Nullable;

/**
 * A state machine inside sessions whose leader executes commands before they are in the log, and logs only their
 * outcomes. That applies to ordered commands, as soon as the sessions keep the order.
 */
public interface ExecutesAhead<R extends @Nullable Object> extends StateMachine<R> {
    /** The session table. The caller must exclude all other calls of the sessions' state machine. */
    interface Table<R extends @Nullable Object> {
        /**
         * Returns the {@code SessionReply} to a command that must not be executed, or null. Changes nothing.
         *
         * @param ahead the latest command of this session that has run but is not recorded yet, or 0
         */
        @Nullable
        Object replyTo(long sessionId, long sequence, long acknowledged, long ahead);

        /** Stores the result of a command while its outcome is applied, unless its client has stopped waiting. */
        void record(long nowMillis, long sessionId, long sequence, long acknowledged, R result);
    }

    /** Called once, by the constructor of the sessions. */
    void connect(Table<R> table);

    /** Returns whether only the leader executes this command. A copy in the log then gets a reply, but never runs. */
    boolean executesAhead(byte[] command);
}
