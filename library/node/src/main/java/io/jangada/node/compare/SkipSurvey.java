package io.jangada.node.compare;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.core.RaftStatus;
import io.jangada.core.message.StateNotice;
import io.jangada.core.message.StateNotice.Kind;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.Event;
import io.jangada.node.request.Inbox;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a leader that waits before a command append the record that skips it. A majority of the voters with a state must
 * wait there too, and no member that answers may have applied it. So the setting of a minority stops no other member.
 * Only for the thread of the loop, except for {@link #waitAt}.
 */
public final class SkipSurvey {
    private static final Logger LOG = LoggerFactory.getLogger(SkipSurvey.class);
    private static final long BEFORE = 0;
    private static final long WAITS = 1;
    private static final long APPLIED = 2;
    private static final long WARNING_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record Waiting(long index, long searchedTerm, Event append) {}

    private final Inbox<?> inbox;
    private final Map<NodeId, Long> answers = new TreeMap<>();
    private LongSupplier appliedIndex = () -> 0;
    private volatile @Nullable Waiting waiting;

    /** The command and the term of the latest record that this node has appended. */
    private LogPosition recorded = new LogPosition(0, 0);

    private long askedIndex;
    private long askAtNanos;
    private long roundEndNanos;
    private long warnAtNanos = Long.MIN_VALUE;

    SkipSurvey(Inbox<?> inbox) {
        this.inbox = inbox;
    }

    public void measureWith(LongSupplier applied) {
        appliedIndex = applied;
    }

    /**
     * Records that the applier waits before a command, or that it continues if the index is 0. Thread-safe.
     *
     * @param searchedTerm the term of the last entry that it has searched for the record
     */
    public void waitAt(long index, long searchedTerm, byte[] record) {
        waiting = index == 0 ? null : new Waiting(index, searchedTerm, new Event.AppendRestore(record));
        inbox.wake();
    }

    void receive(StateNotice notice, Turn turn) {
        Waiting own = waiting;
        if (notice.kind() == Kind.SKIP_QUERY) {
            long other = appliedIndex.getAsLong() >= notice.id() ? APPLIED : BEFORE;
            turn.send(
                    notice.from(), Kind.SKIP, notice.id(), 0, own != null && own.index == notice.id() ? WAITS : other);
        } else if (notice.id() == askedIndex && turn.peers().contains(notice.from())) {
            answers.put(notice.from(), notice.value());
        }
    }

    /** Returns the time of the next turn. */
    long run(Turn turn) {
        Waiting own = waiting;
        if (own == null) {
            return Long.MAX_VALUE;
        }
        boolean ends = turn.nowNanos() >= roundEndNanos;
        if (askedIndex == own.index && (ends || membersThat(WAITS).containsAll(turn.peers()))) {
            decide(own, turn, ends);
        }
        if (askedIndex != own.index || ends) {
            askedIndex = own.index;
            answers.clear();
            answers.put(turn.self(), WAITS);
            askAtNanos = turn.nowNanos();
            roundEndNanos = turn.nowNanos() + 2 * turn.electionNanos();
        }
        if (turn.nowNanos() >= askAtNanos) {
            askAtNanos = turn.retryAtNanos();
            turn.peers().forEach(peer -> turn.send(peer, Kind.SKIP_QUERY, own.index, 0, 0));
        }
        return askAtNanos;
    }

    private List<NodeId> membersThat(long answer) {
        return answers.keySet().stream()
                .filter(member -> answers.getOrDefault(member, BEFORE) == answer)
                .toList();
    }

    private void decide(Waiting own, Turn turn, boolean warns) {
        RaftStatus status = turn.raft().status();
        LogPosition attempt = new LogPosition(own.index, status.term());
        List<NodeId> voters = Turn.withState(turn.members()).stream()
                .filter(turn.members()::isVoter)
                .toList();
        boolean agreed = membersThat(APPLIED).isEmpty()
                && 2 * membersThat(WAITS).stream().filter(voters::contains).count() > voters.size();
        // A second record would stop the members that have passed the first. So all earlier terms must be searched.
        boolean isFirst = own.searchedTerm == status.term() && !recorded.equals(attempt);
        if (agreed && isFirst && status.leads() && inbox.restore() == null) {
            turn.loop().step(new Event.Reserve(true));
            turn.loop().step(own.append);
            recorded = turn.raft().status().lastIndex() > status.lastIndex() ? attempt : recorded;
            turn.loop().step(new Event.Reserve(false));
        } else if (warns && !agreed && turn.nowNanos() >= warnAtNanos) {
            warnAtNanos = turn.nowNanos() + WARNING_NANOS;
            LOG.warn(
                    inGroup("node {} cannot skip the command at index {} yet: {} wait to skip it, and {} have"
                            + " applied it. Restart all members with the same skipEntries, or remove that"
                            + " setting and run code that applies the command"),
                    turn.self(),
                    own.index,
                    membersThat(WAITS),
                    membersThat(APPLIED));
        }
    }
}
