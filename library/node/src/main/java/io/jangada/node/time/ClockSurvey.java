package io.jangada.node.time;

import static io.jangada.api.internal.GroupScope.inGroup;
import static io.jangada.node.time.GroupTime.TOLERANCE_MILLIS;

import io.jangada.api.error.RaftException;
import io.jangada.api.error.ReadTimeoutException;
import io.jangada.api.internal.SessionFormat;
import io.jangada.api.spi.Clock;
import io.jangada.core.message.Message;
import io.jangada.core.message.StateNotice;
import io.jangada.core.message.StateNotice.Kind;
import io.jangada.core.model.NodeId;
import io.jangada.node.compare.StatePeers;
import io.jangada.node.duty.Duty;
import io.jangada.node.duty.Turn;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The duty that computes the {@link GroupTime}: the median of the clocks of the voters, including witnesses.
 *
 * <p>An even number of clocks has two medians. If they disagree, the <em>agreed time</em> counts as one more clock.
 * That is the result of an earlier survey, which each member continues on its monotonic clock. Members pass it on, so
 * it outlasts a failover and a restart.
 *
 * <p>This class holds each wall clock as its <em>base</em>: its value minus the monotonic clock of this node.
 */
public final class ClockSurvey implements Duty {
    private static final Logger LOG = LoggerFactory.getLogger(ClockSurvey.class);

    /** The id of a notice that has the agreed time. No query has it. */
    private static final long AGREED = 0;

    /** The round trip limits the precision of an answer, so a slower one is ignored. */
    private static final long MAX_ROUND_TRIP_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The bounds of the base of a voter, which has read its clock at an unknown moment of the round trip. */
    private record Answer(long lowest, long highest) {

        /** A delay must not make a right clock look wrong. Otherwise, the lower bound lets no timer run early. */
        long comparedWith(long ownBase) {
            return ownBase <= highest + TOLERANCE_MILLIS ? Math.max(lowest, Math.min(ownBase, highest)) : lowest;
        }
    }

    /** The bases of this node and of the group, at a time when it had several voters. */
    private record Comparison(long ownBase, long groupBase) {}

    private final GroupTime time;
    private final Clock clock;
    private final long firstId;
    private final Map<NodeId, Answer> answers = new HashMap<>();
    private @Nullable Long agreedBase;
    /** The latest comparison; null once the clock of this node is set while it is the only voter. */
    private @Nullable Comparison compared;

    private boolean open;
    private long startNanos;
    private long askAtNanos;

    public ClockSurvey(GroupTime time, Clock clock, long firstId) {
        this.time = time;
        this.clock = clock;
        this.firstId = firstId;
    }

    /** Ignores an answer whose sender has an agreed time that has not arrived. The next query brings both again. */
    @Override
    public void receive(Message message, Turn turn) {
        StateNotice notice = (StateNotice) message;
        long base = notice.value() - millis(turn.nowNanos());
        if (notice.value() < 0 || notice.value() > SessionFormat.MAX_NOW_MILLIS) {
            return;
        }
        if (notice.kind() == Kind.CLOCK_QUERY) {
            answer(notice, base, turn);
        } else if (notice.id() == AGREED) {
            if (turn.members().isMember(notice.from())) {
                learn(base, turn);
            }
        } else if (agreedBase != null || notice.format() == 0) {
            // The id of a query holds the time at which this node has sent it.
            long askedNanos = notice.id() - firstId;
            long roundTripNanos = turn.nowNanos() - askedNanos;
            if (open && askedNanos - startNanos >= 0 && roundTripNanos >= 0 && roundTripNanos <= MAX_ROUND_TRIP_NANOS) {
                answers.putIfAbsent(notice.from(), new Answer(base, notice.value() - millis(askedNanos)));
            }
        }
    }

    /** A query has the agreed time of its sender, or 0. That time falls behind while a machine is suspended. */
    private void answer(StateNotice query, long agreedBySender, Turn turn) {
        if (agreedBase == null && query.value() != 0 && turn.members().isMember(query.from())) {
            learn(agreedBySender, turn);
        } else if (agreedMillis(turn) > query.value() + TOLERANCE_MILLIS) {
            StatePeers.send(turn, query.from(), Kind.CLOCK, AGREED, 0, agreedMillis(turn));
        }
        int hasAgreed = agreedMillis(turn) > TOLERANCE_MILLIS ? 1 : 0;
        long ownMillis = clock.epochMillis();
        long millis = ownMillis + keptCorrection(ownMillis - millis(clock.nanoTime()), turn);
        StatePeers.send(turn, query.from(), Kind.CLOCK, query.id(), hasAgreed, Math.max(0, millis));
    }

    /** A late message looks like a fast clock of this node. Only a survey, with its round trips, tells them apart. */
    private void learn(long base, Turn turn) {
        long ownBase = clock.epochMillis() - millis(clock.nanoTime());
        if (base >= ownBase - TOLERANCE_MILLIS) {
            agree(ownBase, base, turn);
            return;
        }
        agreedBase = base;
        if (turn.members().voters().size() > 1 && !isCompared(ownBase)) {
            time.ask();
        }
    }

    private void agree(long ownBase, long base, Turn turn) {
        agreedBase = base;
        if (turn.members().voters().size() > 1) {
            compared = new Comparison(ownBase, base);
        }
    }

    private boolean isCompared(long ownBase) {
        return compared != null && Math.abs(ownBase - compared.ownBase) <= TOLERANCE_MILLIS;
    }

    /** Returns the correction that an only voter keeps if former voters have outvoted its clock, and otherwise 0. */
    private long keptCorrection(long ownBase, Turn turn) {
        boolean alone = turn.members().voters().size() == 1 && turn.members().isVoter(turn.self());
        if (!alone || compared == null) {
            return 0;
        } else if (!isCompared(ownBase)) {
            compared = null;
            return 0;
        }
        return Math.abs(compared.groupBase - ownBase) > TOLERANCE_MILLIS ? compared.groupBase - ownBase : 0;
    }

    private long agreedMillis(Turn turn) {
        return agreedBase == null ? 0 : Math.max(0, agreedBase + millis(turn.nowNanos()));
    }

    private static long millis(long nanos) {
        return Math.floorDiv(nanos, 1_000_000);
    }

    @Override
    public long run(Turn turn) {
        if (!time.needsSurvey()) {
            return NEVER;
        }
        if (!open) {
            open = true;
            startNanos = turn.nowNanos();
            askAtNanos = startNanos;
        }
        // The time of the turn can be old, which would look like a jump of the wall clock.
        long nowNanos = clock.nanoTime();
        long ownMillis = clock.epochMillis();
        long ownBase = ownMillis - millis(nowNanos);
        Collection<NodeId> voters = turn.members().voters();
        long[] bases = voters.stream()
                .flatMapToLong(voter -> baseOf(voter, ownBase, turn))
                .sorted()
                .toArray();
        long waitedNanos = turn.nowNanos() - startNanos;
        boolean late = waitedNanos >= Math.min(turn.electionNanos(), turn.patienceNanos() / 2);
        if (isComplete(bases, voters.size()) || (late && bases.length > 1)) {
            conclude(bases, nowNanos, ownMillis, turn);
        } else if (late && bases.length == 1 && !voters.contains(turn.self())) {
            // A learner that reaches one voter has no other clock for a comparison.
            conclude(LongStream.of(bases[0], ownBase).sorted().toArray(), nowNanos, ownMillis, turn);
        } else if (waitedNanos >= turn.patienceNanos()) {
            time.fail(() -> new ReadTimeoutException("The time of the group is unknown, because too few voters have"
                    + " answered within " + millis(turn.patienceNanos()) + " ms. Check that a majority of them runs"));
            end(turn);
        } else {
            ask(voters, turn);
            return Math.min(askAtNanos, startNanos + turn.patienceNanos());
        }
        return NEVER;
    }

    private LongStream baseOf(NodeId voter, long ownBase, Turn turn) {
        if (voter.equals(turn.self())) {
            return LongStream.of(ownBase + keptCorrection(ownBase, turn));
        }
        Answer answer = answers.get(voter);
        return answer == null ? LongStream.empty() : LongStream.of(answer.comparedWith(ownBase));
    }

    /** Returns whether all voters have answered, or a majority agrees. Further answers then hardly move the median. */
    private static boolean isComplete(long[] bases, int voters) {
        int others = voters / 2;
        return (voters > 0 && bases.length == voters)
                || IntStream.range(others, bases.length)
                        .anyMatch(i -> bases[i] - bases[i - others] <= TOLERANCE_MILLIS);
    }

    private void ask(Collection<NodeId> voters, Turn turn) {
        if (turn.nowNanos() >= askAtNanos) {
            askAtNanos = turn.nowNanos() + turn.timing().heartbeatIntervalNanos();
            for (NodeId voter : voters) {
                if (!voter.equals(turn.self()) && !answers.containsKey(voter)) {
                    StatePeers.send(turn, voter, Kind.CLOCK_QUERY, firstId + turn.nowNanos(), 0, agreedMillis(turn));
                }
            }
        }
    }

    private void conclude(long[] bases, long nowNanos, long ownMillis, Turn turn) {
        long ownBase = ownMillis - millis(nowNanos);
        long earlier = bases[(bases.length - 1) / 2];
        long later = bases[bases.length / 2];
        Long previous = agreedBase;
        long median = previous == null ? earlier : Math.max(earlier, Math.min(previous, later));
        long base = LongStream.of(ownBase, earlier, later)
                .filter(each -> Math.abs(each - median) <= TOLERANCE_MILLIS)
                .findFirst()
                .orElse(median);
        boolean inDoubt = previous == null && later - earlier > TOLERANCE_MILLIS;
        if (!inDoubt) {
            agree(ownBase, base, turn);
            if (previous == null || Math.abs(base - previous) > TOLERANCE_MILLIS) {
                turn.members().members().stream()
                        .filter(member -> !member.equals(turn.self()))
                        .forEach(member -> StatePeers.send(turn, member, Kind.CLOCK, AGREED, 0, agreedMillis(turn)));
            }
        }
        warn(base - ownBase, inDoubt ? later - earlier : 0, turn);
        time.surveyed(new GroupTime.Reading(nowNanos, ownMillis, base - ownBase, inDoubt ? later - base : 0));
        end(turn);
    }

    private void warn(long correctionMillis, long doubtMillis, Turn turn) {
        if (doubtMillis > 0 && time.uncertaintyMillis() == 0) {
            LOG.warn(
                    inGroup("the clocks of the voters differ by {} ms, and no majority agrees. Timers of node {} follow"
                            + " the earlier clock. Synchronize the clocks"),
                    doubtMillis,
                    turn.self());
        } else if (correctionMillis != 0 && Math.abs(correctionMillis - time.correctionMillis()) > TOLERANCE_MILLIS) {
            LOG.warn(
                    inGroup("the clock of node {} is {} ms {} those of other voters, so the node uses their time."
                            + " Synchronize the clocks"),
                    turn.self(),
                    Math.abs(correctionMillis),
                    correctionMillis < 0 ? "ahead of" : "earlier than");
        }
    }

    private void end(Turn turn) {
        open = false;
        answers.clear();
        turn.changed();
    }

    @Override
    public void stopped(Supplier<RaftException> why) {
        time.fail(why);
    }
}
