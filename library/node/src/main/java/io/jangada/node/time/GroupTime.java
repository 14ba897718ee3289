package io.jangada.node.time;

import io.jangada.api.spi.Clock;
import io.jangada.node.request.Inbox;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The time that a majority of the voters has reached, for the commands of sessions. A command with a later time would
 * expire the sessions of all other clients. Only for the thread of the loop.
 *
 * <p>It needs a {@link ClockSurvey} before its first use, after the clock has jumped forward, and from time to time.
 */
public final class GroupTime {
    static final long TOLERANCE_MILLIS = 1_000;
    private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The clocks of this node at the start of a survey. */
    record Start(long nanos, long millis) {}

    private final Clock clock;
    private final Inbox<?> inbox;
    private @Nullable Start latest;
    private boolean asks;
    private boolean known;
    private long aheadMillis;
    /** The part of {@link #aheadMillis} that a majority of all voters shows. */
    private long provenMillis;

    public GroupTime(Clock clock, Inbox<?> inbox) {
        this.clock = clock;
        this.inbox = inbox;
    }

    /** Returns how much later than {@link #epochMillis} the time can be, because no majority agrees on it. */
    public long uncertaintyMillis() {
        return aheadMillis - provenMillis;
    }

    /** Returns the time in milliseconds since 1970, or -1 until the other voters have answered. */
    public long epochMillis(long nowNanos) {
        long ownMillis = clock.epochMillis();
        long ageNanos = latest == null ? 0 : nowNanos - latest.nanos;
        long jumpMillis = latest == null ? 0 : ownMillis - latest.millis - TimeUnit.NANOSECONDS.toMillis(ageNanos);
        boolean jumped = (aheadMillis == 0 ? jumpMillis : Math.abs(jumpMillis)) > TOLERANCE_MILLIS;
        if (jumped || (!asks && (!known || ageNanos > REPEAT_NANOS))) {
            known &= !jumped;
            asks = true;
            latest = new Start(nowNanos, ownMillis);
            inbox.wake();
        }
        return known ? Math.max(0, ownMillis - aheadMillis) : -1;
    }

    public boolean needsSurvey() {
        return asks;
    }

    /** Returns the start of the survey that is needed, or null. */
    @Nullable
    Start openSurvey() {
        return asks ? latest : null;
    }

    long aheadMillis() {
        return aheadMillis;
    }

    /**
     * Ends the survey with a result.
     *
     * @param differenceMillis how far the clock of this node is ahead of the voters that have answered
     * @param proven how far it is ahead of a majority of all voters
     */
    void surveyed(long differenceMillis, long proven) {
        aheadMillis = differenceMillis > TOLERANCE_MILLIS ? differenceMillis : 0;
        provenMillis = aheadMillis - proven <= TOLERANCE_MILLIS ? aheadMillis : Math.max(0, proven);
        known = true;
        asks = false;
    }

    void surveyFailed() {
        asks = false;
    }
}
