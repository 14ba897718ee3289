package io.jangada.node.time;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.spi.Clock;
import io.jangada.core.message.Message;
import io.jangada.core.message.StateNotice;
import io.jangada.core.message.StateNotice.Kind;
import io.jangada.core.model.NodeId;
import io.jangada.node.compare.StatePeers;
import io.jangada.node.duty.Duty;
import io.jangada.node.duty.Turn;
import io.jangada.node.request.Inbox;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines the time that a majority of the voters has reached, for the commands of sessions. A command with a later
 * time would expire the sessions of all other clients. Only for the thread of the loop.
 *
 * <p>The node asks before its first command, after its clock has jumped forward, and from time to time.
 */
public final class ClockSurvey implements Duty {
    private static final Logger LOG = LoggerFactory.getLogger(ClockSurvey.class);
    private static final long TOLERANCE_MILLIS = 1_000;
    private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Clock clock;
    private final Inbox<?> inbox;
    private final Map<NodeId, Long> answers = new HashMap<>();
    private long number;
    private boolean asks;
    private boolean known;
    /** The clocks of this node at the start of the latest survey. */
    private long startNanos;

    private long startMillis;
    private long askAtNanos;
    private long aheadMillis;
    /** The part of {@link #aheadMillis} that a majority of all voters shows. */
    private long provenMillis;

    public ClockSurvey(Clock clock, Inbox<?> inbox, long firstNumber) {
        this.clock = clock;
        this.inbox = inbox;
        this.number = firstNumber;
    }

    /** Returns how much later than {@link #epochMillis} the time can be, because no majority agrees on it. */
    public long uncertaintyMillis() {
        return aheadMillis - provenMillis;
    }

    /** Returns the time in milliseconds since 1970, or -1 until the other voters have answered. */
    public long epochMillis(long nowNanos) {
        long ownMillis = clock.epochMillis();
        long jumpMillis = ownMillis - startMillis - TimeUnit.NANOSECONDS.toMillis(nowNanos - startNanos);
        boolean jumped = (aheadMillis == 0 ? jumpMillis : Math.abs(jumpMillis)) > TOLERANCE_MILLIS;
        if (jumped || (!asks && (!known || nowNanos - startNanos > REPEAT_NANOS))) {
            known &= !jumped;
            asks = true;
            number++;
            answers.clear();
            startNanos = nowNanos;
            startMillis = ownMillis;
            askAtNanos = nowNanos;
            inbox.wake();
        }
        return known ? Math.max(0, ownMillis - aheadMillis) : -1;
    }

    @Override
    public void receive(Message message, Turn turn) {
        StateNotice notice = (StateNotice) message;
        if (notice.kind() == Kind.CLOCK_QUERY) {
            StatePeers.send(turn, notice.from(), Kind.CLOCK, notice.id(), 0, clock.epochMillis());
        } else if (notice.id() == number) {
            answers.put(notice.from(), notice.value());
        }
    }

    @Override
    public long run(Turn turn) {
        if (!asks) {
            return NEVER;
        }
        answers.put(turn.self(), startMillis);
        List<NodeId> voters = new ArrayList<>(turn.members().voters());
        List<Long> times = voters.stream()
                .filter(answers::containsKey)
                .map(voter -> answers.getOrDefault(voter, 0L))
                .sorted()
                .toList();
        long confirming = times.stream()
                .filter(time -> time >= startMillis - TOLERANCE_MILLIS)
                .count();
        boolean complete = 2 * confirming > voters.size() || times.size() == voters.size();
        if (complete
                || (turn.nowNanos() - startNanos >= turn.electionNanos() && answers.size() > 1)) {
            conclude(times.isEmpty() ? 0 : startMillis - times.get((times.size() - 1) / 2), turn);
            int majority = voters.size() / 2 + 1;
            long proven = times.size() < majority ? 0 : startMillis - times.get(majority - 1);
            provenMillis = aheadMillis - proven <= TOLERANCE_MILLIS ? aheadMillis : Math.max(0, proven);
        } else if (turn.nowNanos() - startNanos >= turn.electionNanos()) {
            asks = false;
        } else if (turn.nowNanos() >= askAtNanos) {
            askAtNanos = turn.nowNanos() + turn.timing().heartbeatIntervalNanos();
            voters.removeAll(answers.keySet());
            voters.forEach(voter -> StatePeers.send(turn, voter, Kind.CLOCK_QUERY, number, 0, 0));
        }
        return asks ? askAtNanos : NEVER;
    }

    private void conclude(long differenceMillis, Turn turn) {
        if (differenceMillis > aheadMillis + TOLERANCE_MILLIS) {
            LOG.warn(
                    inGroup("the clock of node {} is {} ms ahead of other voters, so sessions can use their time."
                            + " Synchronize the clocks"),
                    turn.self(),
                    differenceMillis);
        }
        aheadMillis = differenceMillis > TOLERANCE_MILLIS ? differenceMillis : 0;
        known = true;
        asks = false;
    }
}
