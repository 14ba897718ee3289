package io.jangada.api.internal;

/** The rejection of a command without a session by a state machine with sessions. */
public final class NoSessionException extends IllegalArgumentException {
    /** The remedy for data that was written without sessions. */
    public static final String MIGRATION = "Run the previous program without sessions, which still has all data, and"
            + " export a backup. Add SessionStateMachine.emptyTable to it with PortableSnapshot.writeWith, and start a"
            + " new group from that file (see \"Add sessions to existing data\" in the manual)";

    private static final long serialVersionUID = 1L;

    public NoSessionException(Throwable cause) {
        super("The state machine has sessions, so submit commands through a Session. " + cause.getMessage(), cause);
    }
}
