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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The duty that compares the clocks of the voters, when the {@link GroupTime} needs it. */
public final class ClockSurvey implements Duty {
    private static final Logger LOG = LoggerFactory.getLogger(ClockSurvey.class);

    private final GroupTime time;
    private final Clock clock;
    private final Map<NodeId, Long> answers = new HashMap<>();
    private long number;
    /** The start of the survey that {@link #number} identifies. */
    private GroupTime.@Nullable Start start;

    private long askAtNanos;

    public ClockSurvey(GroupTime time, Clock clock, long firstNumber) {
        this.time = time;
        this.clock = clock;
        this.number = firstNumber;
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
        GroupTime.Start open = time.openSurvey();
        if (open == null) {
            return NEVER;
        }
        long startNanos = open.nanos();
        long startMillis = open.millis();
        if (!open.equals(start)) {
            start = open;
            number++;
            answers.clear();
            askAtNanos = startNanos;
        }
        answers.put(turn.self(), startMillis);
        List<NodeId> voters = new ArrayList<>(turn.members().voters());
        List<Long> times = voters.stream()
                .filter(answers::containsKey)
                .map(voter -> answers.getOrDefault(voter, 0L))
                .sorted()
                .toList();
        long confirming = times.stream()
                .filter(millis -> millis >= startMillis - GroupTime.TOLERANCE_MILLIS)
                .count();
        boolean complete = 2 * confirming > voters.size() || times.size() == voters.size();
        if (complete || (turn.nowNanos() - startNanos >= turn.electionNanos() && answers.size() > 1)) {
            int majority = voters.size() / 2 + 1;
            long proven = times.size() < majority ? 0 : startMillis - times.get(majority - 1);
            conclude(times.isEmpty() ? 0 : startMillis - times.get((times.size() - 1) / 2), proven, turn);
        } else if (turn.nowNanos() - startNanos >= turn.electionNanos()) {
            time.surveyFailed();
        } else if (turn.nowNanos() >= askAtNanos) {
            askAtNanos = turn.nowNanos() + turn.timing().heartbeatIntervalNanos();
            voters.removeAll(answers.keySet());
            voters.forEach(voter -> StatePeers.send(turn, voter, Kind.CLOCK_QUERY, number, 0, 0));
        }
        return time.needsSurvey() ? askAtNanos : NEVER;
    }

    private void conclude(long differenceMillis, long provenMillis, Turn turn) {
        if (differenceMillis > time.aheadMillis() + GroupTime.TOLERANCE_MILLIS) {
            LOG.warn(
                    inGroup("the clock of node {} is {} ms ahead of other voters, so sessions can use their time."
                            + " Synchronize the clocks"),
                    turn.self(),
                    differenceMillis);
        }
        time.surveyed(differenceMillis, provenMillis);
    }
}
