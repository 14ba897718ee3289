package io.jangada.api.error;

import io.jangada.core.model.ChangeRefusal;
import java.io.Serial;

/**
 * Thrown if a membership change was rejected. {@link #reason} says why and what to do. The change had no effect, except
 * with {@link ChangeRefusal#CATCH_UP_FAILED}: the new member then remains a learner.
 */
public final class ChangeRefusedException extends RaftException {
    @Serial
    private static final long serialVersionUID = 1L;

    private final ChangeRefusal reason;

    public ChangeRefusedException(ChangeRefusal reason) {
        super(reason.advice(), true);
        this.reason = reason;
    }

    /** Returns why the change was rejected. */
    public ChangeRefusal reason() {
        return reason;
    }

    /** Returns true, except after {@link ChangeRefusal#CATCH_UP_FAILED}: the new member then remains as a learner. */
    @Override
    public boolean hadNoEffect() {
        return reason != ChangeRefusal.CATCH_UP_FAILED;
    }
}
