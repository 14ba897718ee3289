package io.jangada.node.compare;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.core.RaftStatus;
import io.jangada.core.message.StateNotice;
import io.jangada.core.message.StateNotice.Kind;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.Event;
import io.jangada.node.request.Inbox;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a leader that waits before a command append the record that skips it. Each member with a state must wait there
 * after a failure of its own. No timeout replaces an answer, because a silent member may have acknowledged the command.
 * Only for the thread of the loop, except for the methods of the applier.
 */
public final class SkipSurvey {
    private static final Logger LOG = LoggerFactory.getLogger(SkipSurvey.class);
    private static final long BEFORE = 0;
    private static final long WAITS = 1;
    private static final long APPLIED = 2;
    private static final long FAILED = 3;
    private static final int COUNTS_FAILURES = 1;
    private static final long WARNING_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record Waiting(long index, long answer, long searchedTerm, Event append) {}

    private final NodeId self;
    private final Inbox<?> inbox;
    private final Map<NodeId, Long> answers = new TreeMap<>();
    private final LongSupplier appliedIndex;
    private final Runnable wakeApplier;
    private volatile @Nullable Waiting waiting;
    private volatile long wantedIndex;

    /** The command and the term of the latest record that this node has appended. */
    private LogPosition recorded = new LogPosition(0, 0);

    private long askedIndex;
    private long askAtNanos;
    private long roundEndNanos;
    private long warnAtNanos = Long.MIN_VALUE;

    public SkipSurvey(NodeId self, Inbox<?> inbox, LongSupplier appliedIndex, Runnable wakeApplier) {
        this.self = self;
        this.inbox = inbox;
        this.appliedIndex = appliedIndex;
        this.wakeApplier = wakeApplier;
    }

    /** Returns whether a majority has waited before this command, so that it has not been skipped yet. Thread-safe. */
    public boolean isWantedByMajority(long index) {
        return wantedIndex == index;
    }

    /**
     * Records that the applier waits before a command, or that it continues if the index is 0. Thread-safe.
     *
     * @param searchedTerm the term of the last entry that it has searched for the record
     */
    public void waitAt(long index, boolean hasFailed, long searchedTerm, byte[] record) {
        long answer = hasFailed ? FAILED : WAITS;
        waiting = index == 0 ? null : new Waiting(index, answer, searchedTerm, new Event.AppendRestore(record));
        inbox.wake();
    }

    void receive(StateNotice notice, Turn turn) {
        Waiting own = waiting;
        if (notice.kind() == Kind.SKIP_QUERY) {
            long other = appliedIndex.getAsLong() >= notice.id() ? APPLIED : BEFORE;
            long answer = own != null && own.index == notice.id() ? own.answer : other;
            // A leader of release 0.6.0 skips without failures, unless a member reports the command as applied.
            turn.send(notice.from(), Kind.SKIP, notice.id(), 0, notice.format() == COUNTS_FAILURES ? answer : APPLIED);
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
        if (askedIndex == own.index) {
            decide(own, turn, ends);
        }
        if (askedIndex != own.index || ends) {
            askedIndex = own.index;
            answers.clear();
            answers.put(self, own.answer);
            askAtNanos = turn.nowNanos();
            roundEndNanos = turn.nowNanos() + 2 * turn.electionNanos();
        }
        if (turn.nowNanos() >= askAtNanos) {
            askAtNanos = turn.retryAtNanos();
            turn.peers().forEach(peer -> turn.send(peer, Kind.SKIP_QUERY, own.index, COUNTS_FAILURES, 0));
        }
        return askAtNanos;
    }

    private List<NodeId> membersThat(LongPredicate answer, Turn turn) {
        return Turn.withState(turn.members()).stream()
                .filter(member -> answer.test(answers.getOrDefault(member, BEFORE)))
                .toList();
    }

    private void decide(Waiting own, Turn turn, boolean ends) {
        List<NodeId> wanting = membersThat(answer -> answer == WAITS || answer == FAILED, turn);
        if (wantedIndex != own.index
                && 2 * wanting.size() > Turn.withState(turn.members()).size()) {
            wantedIndex = own.index;
            wakeApplier.run();
        }
        RaftStatus status = turn.raft().status();
        LogPosition attempt = new LogPosition(own.index, status.term());
        List<NodeId> missing = new ArrayList<>(membersThat(answer -> answer != FAILED, turn));
        // A replacement gets its vote only after the command, so its failure stands for the silent member.
        missing.removeIf(member -> ends
                && !answers.containsKey(member)
                && turn.members().promotions().containsValue(member));
        boolean agreed = missing.isEmpty();
        // A second record would stop the members that have passed the first. So all earlier terms must be searched.
        boolean isFirst = own.searchedTerm == status.term() && !recorded.equals(attempt);
        if (agreed && isFirst && status.leads() && inbox.restore() == null) {
            turn.loop().step(new Event.Reserve(true));
            turn.loop().step(own.append);
            recorded = turn.raft().status().lastIndex() > status.lastIndex() ? attempt : recorded;
            turn.loop().step(new Event.Reserve(false));
        } else if (ends && !agreed && turn.nowNanos() >= warnAtNanos) {
            warnAtNanos = turn.nowNanos() + WARNING_NANOS;
            LOG.warn(
                    inGroup("node {} cannot skip the command at index {} yet: {} do not wait there after a failure,"
                            + " and {} have applied it. If a member has applied it, remove skipEntries and run code"
                            + " that applies it. Otherwise restart these members with the same skipEntries and release"
                            + " 0.7.0 or later, and once more if they fail. If one is lost, replace or remove it,"
                            + " which can lose a command that only it has acknowledged"),
                    self,
                    own.index,
                    missing,
                    membersThat(answer -> answer == APPLIED, turn));
        }
    }
}
