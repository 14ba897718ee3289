package io.jangada.api;

import java.io.IOException;

/**
 * Thrown if a state machine shares a damaged file with a snapshot, or if its stored state fits the log only with a
 * damaged snapshot. Its state cannot be used: the state machine must be restored from an intact snapshot or from the
 * log. Move its store away and start the node again.
 */
public final class DamagedStateException extends IOException {
    private static final long serialVersionUID = 1L;

    public DamagedStateException(String message) {
        super(message);
    }
}
