package io.jangada.api.error;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if {@link io.jangada.api.StateMachine#validateProposal} has rejected a command. It had no effect, but
 * {@link #safeToRetry} returns false. Correct the command.
 */
public final class CommandRejectedException extends RaftException {
    private static final long serialVersionUID = 1L;

    /** @param cause the exception of the state machine; null on a remote client */
    public CommandRejectedException(String message, @Nullable Throwable cause) {
        super(message, false, cause);
    }

    @Override
    public boolean hadNoEffect() {
        return true;
    }
}
