package io.jangada.coordination.client;

import io.jangada.coordination.state.CoordinationState;
import io.jangada.coordination.state.GroupAnswer;
import io.jangada.coordination.state.GroupRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The time for which instances send no claims to a new group, because holders of a lost group can still be valid. Each
 * member counts it from its first linearizable answer. It is not replicated, so all releases apply a log equally.
 */
public final class NewGroupWait {
    /** Records the end of the wait in a group that uses no locks. */
    public static final GroupRequest.Swap END = new GroupRequest.Swap(CoordinationState.WAITED, 0, 1);

    private final boolean followsLeases;
    private final long configuredMillis;
    private long millis;
    private long countedRecovery;
    private @Nullable Long startNanos;

    /** @param followsLeases whether an instance with a longer time to live extends the wait */
    public NewGroupWait(Duration time, boolean followsLeases) {
        this.configuredMillis = time.toMillis();
        this.millis = configuredMillis;
        this.followsLeases = followsLeases;
    }

    /**
     * Adds the configured wait to an answer for a remote client, as a row that earlier releases ignore. The lease of a
     * member needs no such limit, because it ends with the folder of that member.
     */
    GroupAnswer withLimit(GroupAnswer answer) {
        List<GroupAnswer.Row> limit = List.of(new GroupAnswer.Row("", null, configuredMillis, 0));
        return configuredMillis == 0 ? answer : new GroupAnswer(answer.status(), answer.number(), null, limit);
    }

    /** Returns the longest time to live that a new group would wait for, if the answer has a limit. */
    static Optional<Duration> limitIn(GroupAnswer answer) {
        return answer.rows().stream().findFirst().map(row -> Duration.ofMillis(row.number()));
    }

    /** Returns an owner without an instance, whose time to live extends the wait after a restore in all releases. */
    static GroupRequest.Open extension(long millis) {
        return new GroupRequest.Open(-millis, "restore", millis);
    }

    /**
     * Returns the time to wait. Call it on the thread that applies commands. The status is:
     *
     * <ul>
     *   <li>{@code WAITING} in a new or recovered group;
     *   <li>{@code REFUSED} if the replicated wait after a restore needs an {@link #extension} to that time;
     *   <li>{@code GONE} during the rest of that wait, and otherwise {@code DONE}.
     * </ul>
     */
    GroupAnswer answer(CoordinationState state, long nowNanos) {
        boolean restored = state.restoreWaitMillis() > 0;
        long neededMillis = Math.max(configuredMillis, state.replacedLeaseMillis());
        if (restored && state.restoreWaitMillis() < neededMillis) {
            return new GroupAnswer(GroupAnswer.Status.REFUSED, neededMillis, null, List.of());
        }
        long recovery = state.count(CoordinationState.RECOVERED);
        if ((state.hasGranted() && recovery == 0) || state.count(END.counter()) != 0) {
            GroupAnswer.Status status = restored ? GroupAnswer.Status.GONE : GroupAnswer.Status.DONE;
            return new GroupAnswer(status, state.restoreWaitRestMillis(), null, List.of());
        }
        startNanos = startNanos == null || recovery != countedRecovery ? nowNanos : startNanos;
        countedRecovery = recovery;
        millis = Math.max(millis, followsLeases ? state.longestTimeToLiveMillis() : 0);
        long restMillis = Math.max(0, millis - (nowNanos - startNanos) / 1_000_000);
        return new GroupAnswer(
                GroupAnswer.Status.WAITING, Math.max(restMillis, state.restoreWaitRestMillis()), null, List.of());
    }
}
