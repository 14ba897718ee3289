package io.jangada.node.time;

import io.jangada.api.error.RaftException;
import io.jangada.api.spi.Clock;
import io.jangada.node.request.Inbox;
import io.jangada.node.request.RequestErrors;
import io.jangada.node.request.RequestFuture;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The time of the majority of the voters: the clock of this node, with the correction from the latest
 * {@link ClockSurvey}. Only a use of the time starts a survey, so an idle group has none. Thread-safe.
 */
public final class GroupTime {
    /** The result of {@link #epochMillis} while the other voters must answer first. */
    public static final long UNKNOWN = -1;

    /** Clocks agree if they differ by at most this much. A smaller jump of a clock is ignored. */
    static final long TOLERANCE_MILLIS = 500;

    private static final long REPEAT_MILLIS = 30_000;
    private static final long VALID_MILLIS = 2 * REPEAT_MILLIS;
    private static final long REPEAT_IN_DOUBT_MILLIS = 1_000;
    private static final int MAX_WAITING = 10_000;

    /**
     * The result of a survey.
     *
     * @param nanos the monotonic clock of this node at the end of the survey
     * @param ownMillis its wall clock at that moment
     * @param correctionMillis the time of the group minus that clock
     * @param uncertaintyMillis how much later the time can be, because two clocks disagree and nothing decides
     */
    record Reading(long nanos, long ownMillis, long correctionMillis, long uncertaintyMillis) {}

    private final Clock clock;
    private final Inbox<?> inbox;
    private final List<RequestFuture<Instant>> waiting = new ArrayList<>(0);
    private volatile @Nullable Reading latest;
    private volatile boolean asks;

    public GroupTime(Clock clock, Inbox<?> inbox) {
        this.clock = clock;
        this.inbox = inbox;
    }

    /** Returns the time in milliseconds since 1970, or {@link #UNKNOWN}. The end of a survey wakes all duties. */
    public long epochMillis(long nowNanos) {
        return epochMillisFor(0, nowNanos);
    }

    /**
     * As {@link #epochMillis}, for a caller that only waits for a later time. The latest survey may be as old as the
     * rest of that wait, so a distant timer causes few surveys. That applies only while the clock of this node agrees
     * with the group: otherwise the other clocks may be about to follow it.
     */
    long epochMillisFor(long dueMillis, long nowNanos) {
        Reading reading = latest;
        if (reading == null) {
            ask();
            return UNKNOWN;
        }
        long ownMillis = clock.epochMillis();
        long ageMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos - reading.nanos);
        boolean jumped = Math.abs(ownMillis - reading.ownMillis - ageMillis) > TOLERANCE_MILLIS;
        long millis = Math.max(0, ownMillis + reading.correctionMillis);
        boolean agrees = reading.uncertaintyMillis == 0 && reading.correctionMillis == 0;
        boolean isDistant = agrees && dueMillis > millis + Math.max(ageMillis, VALID_MILLIS);
        if (jumped || (ageMillis > VALID_MILLIS && !isDistant)) {
            ask();
            return UNKNOWN;
        }
        if (!isDistant && ageMillis > (reading.uncertaintyMillis > 0 ? REPEAT_IN_DOUBT_MILLIS : REPEAT_MILLIS)) {
            ask();
        }
        return millis;
    }

    /** Returns how much later than {@link #epochMillis} the time can be. */
    public long uncertaintyMillis() {
        Reading reading = latest;
        return reading == null ? 0 : reading.uncertaintyMillis;
    }

    /** Completes a future with the result of the next survey. */
    public void await(RequestFuture<Instant> future) {
        synchronized (waiting) {
            if (waiting.size() < MAX_WAITING) {
                waiting.add(future);
                ask();
                return;
            }
        }
        future.fail(RequestErrors.overloaded());
    }

    void ask() {
        if (!asks) {
            asks = true;
            inbox.wake();
        }
    }

    boolean needsSurvey() {
        return asks;
    }

    long correctionMillis() {
        Reading reading = latest;
        return reading == null ? 0 : reading.correctionMillis;
    }

    void surveyed(Reading reading) {
        latest = reading;
        Instant now = Instant.ofEpochMilli(Math.max(0, reading.ownMillis + reading.correctionMillis));
        endSurvey().forEach(future -> future.succeed(now));
    }

    /** Fails the futures that wait, because the survey has no result or the node has stopped. */
    public void fail(Supplier<RaftException> why) {
        endSurvey().forEach(future -> future.fail(why.get()));
    }

    private List<RequestFuture<Instant>> endSurvey() {
        synchronized (waiting) {
            List<RequestFuture<Instant>> all = List.copyOf(waiting);
            waiting.clear();
            asks = false;
            return all;
        }
    }
}
