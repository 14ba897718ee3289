package io.jangada.api.error;

/**
 * Thrown if a command is larger than {@link io.jangada.core.config.Limits#maxCommandBytes}. It had no effect, but
 * {@link #safeToRetry} returns false, because the same command is rejected each time. Split it, or raise the limit on
 * all nodes.
 */
public final class CommandTooLargeException extends RaftException {
    private static final long serialVersionUID = 1L;

    public CommandTooLargeException(String message) {
        super(message, false);
    }

    @Override
    public boolean hadNoEffect() {
        return true;
    }
}
