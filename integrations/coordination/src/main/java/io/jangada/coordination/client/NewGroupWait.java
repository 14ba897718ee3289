package io.jangada.coordination.client;

import io.jangada.coordination.state.CoordinationState;
import io.jangada.coordination.state.GroupAnswer;
import io.jangada.coordination.state.GroupRequest;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The time for which instances send no claims to a new group, because holders of a lost group can still be valid. Each
 * member counts it from its first linearizable answer. It is not replicated, so all releases apply a log equally.
 */
public final class NewGroupWait {
    /** Records the end of the wait in a group that uses no locks. */
    static final GroupRequest.Swap END = new GroupRequest.Swap(CoordinationState.WAITED, 0, 1);

    private final boolean followsLeases;
    private long millis;
    private long countedRecovery;
    private @Nullable Long startNanos;

    /** @param followsLeases whether an instance with a longer time to live extends the wait */
    public NewGroupWait(Duration time, boolean followsLeases) {
        this.millis = time.toMillis();
        this.followsLeases = followsLeases;
    }

    /** Call it on the thread that applies commands. */
    GroupAnswer answer(CoordinationState state, long nowNanos) {
        long recovery = state.count(CoordinationState.RECOVERED);
        if ((state.hasGranted() && recovery == 0) || state.count(END.counter()) != 0) {
            return new GroupAnswer(GroupAnswer.Status.DONE, 0, null, List.of());
        }
        startNanos = startNanos == null || recovery != countedRecovery ? nowNanos : startNanos;
        countedRecovery = recovery;
        millis = Math.max(millis, followsLeases ? state.longestTimeToLiveMillis() : 0);
        long restMillis = Math.max(0, millis - (nowNanos - startNanos) / 1_000_000);
        return new GroupAnswer(GroupAnswer.Status.WAITING, restMillis, null, List.of());
    }
}
