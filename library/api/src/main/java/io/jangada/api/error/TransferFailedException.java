package io.jangada.api.error;

import io.jangada.core.step.TransferOutcome;
import java.io.Serial;

/** Thrown if leadership was not transferred. This node remains the leader, and it is safe to retry. */
public final class TransferFailedException extends RaftException {
    @Serial
    private static final long serialVersionUID = 1L;

    private final TransferOutcome outcome;

    public TransferFailedException(TransferOutcome outcome) {
        super(outcome.advice(), true);
        this.outcome = outcome;
    }

    /** Returns why the transfer failed. */
    public TransferOutcome outcome() {
        return outcome;
    }
}
