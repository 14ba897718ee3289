package io.jangada.node.restore;

import io.jangada.api.error.RaftException;
import io.jangada.node.apply.Applier;
import io.jangada.node.duty.Duty;
import io.jangada.node.duty.Turn;
import io.jangada.node.request.Inbox;
import io.jangada.node.request.RestoreRequest;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The duty that runs the {@linkplain RestoreSteps steps} of the restore that waits in the inbox. */
public final class Restores implements Duty {

    /** The interval at which an open restore looks at the progress of the applier and at an interrupt. */
    private static final long POLL_NANOS = 10_000_000;

    private final Applier<?> applier;
    private final Inbox<?> inbox;
    private @Nullable RestoreSteps steps;

    public Restores(Applier<?> applier, Inbox<?> inbox) {
        this.applier = applier;
        this.inbox = inbox;
    }

    @Override
    public long run(Turn turn) {
        RestoreRequest request = inbox.restore();
        if (request == null) {
            return NEVER;
        }
        if (steps == null) {
            steps = new RestoreSteps(request, turn, applier, inbox);
        }
        if (steps.run(turn.nowNanos())) {
            steps = null;
            return NEVER;
        }
        turn.watchNextTurn();
        return Math.min(turn.nowNanos() + POLL_NANOS, request.deadlineNanos);
    }

    /** The loop fails a restore without an effect like the other requests. */
    @Override
    public void stopped(Supplier<RaftException> why) {
        RestoreRequest request = inbox.restore();
        if (request != null && steps != null && steps.mayTakeEffect()) {
            inbox.restoreEnded(request);
            request.future.fail(RestoreSteps.unknown("this node has stopped"));
        }
        steps = null;
    }
}
