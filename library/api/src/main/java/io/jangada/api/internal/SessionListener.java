package io.jangada.api.internal;

/**
 * Receives the reports of a state machine with sessions. By default, it ignores them.
 *
 * <p>The thread holds the listener during a call of the state machine. No argument or result can carry it, because a
 * wrapper may forward only {@code apply} and convert the results (decisions.md).
 */
public interface SessionListener {
    SessionListener NONE = new SessionListener() {};

    /** Reports the log time, and the time after which all current sessions have expired; 0 if there are none. */
    default void timeChanged(long logTimeMillis, long expiryMillis) {}

    /**
     * Reports whether the session table keeps the order of commands. Returns whether it must do so from now on, because
     * the node has applied an entry of the type {@code UPGRADE} to this state.
     */
    default boolean agreeOnOrder(boolean keepsOrder) {
        return keepsOrder;
    }

    /** Reports a command that a session has executed. */
    default void executed() {}

    /** Reports a command without a session. */
    default void refused() {}

    /** Reports the digest of the session table, during {@code stateForDigest}. */
    default void tableDigest(long digest) {}

    /** Reports an exception of the codec for results. */
    default void codecFailed(Throwable why) {}

    /** The listener of the calling thread. */
    final class Current {
        private static final ThreadLocal<SessionListener> LISTENER = ThreadLocal.withInitial(() -> NONE);

        private Current() {}

        public static SessionListener get() {
            return LISTENER.get();
        }

        public static void set(SessionListener listener) {
            LISTENER.set(listener);
        }

        public static void clear() {
            LISTENER.set(NONE);
        }
    }
}
