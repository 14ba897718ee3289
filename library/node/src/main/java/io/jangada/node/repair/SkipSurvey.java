package io.jangada.node.repair;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.core.RaftStatus;
import io.jangada.core.event.Event;
import io.jangada.core.message.Message;
import io.jangada.core.message.StateNotice;
import io.jangada.core.message.StateNotice.Kind;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.node.apply.Applier;
import io.jangada.node.apply.SkipWait;
import io.jangada.node.compare.StatePeers;
import io.jangada.node.duty.Duty;
import io.jangada.node.duty.Turn;
import io.jangada.node.request.Inbox;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a leader that waits before a command append the record that skips it. Each member with a state must wait there
 * after a failure of its own, and prove that it has never applied the command. Nothing replaces an answer, because a
 * silent or removed member may have acknowledged the command.
 *
 * <p>A member can restart with other code after its answer, and acknowledge a retry of the command. That retry is a new
 * entry, so only answers for the current end of the log count.
 */
public final class SkipSurvey implements Duty {
    private static final Logger LOG = LoggerFactory.getLogger(SkipSurvey.class);
    private static final long BEFORE = 0;
    private static final long WAITS = 1;
    private static final long APPLIED = 2;
    private static final long FAILED = 3;
    /** The format of a query. Each release answers {@link #APPLIED} to the other formats, whose rules are weaker. */
    private static final int COUNTS_PROOFS = 2;

    private static final long WARNING_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final SkipWait wait;
    private final Applier<?> applier;
    private final Inbox<?> inbox;
    private final Map<NodeId, Long> answers = new TreeMap<>();
    /** The end of the log that each answer has repeated from its query. */
    private final Map<NodeId, Integer> answeredEnds = new TreeMap<>();

    /** The command and the term of the latest record that this node has appended. */
    private LogPosition recorded = new LogPosition(0, 0);

    private long askedIndex;
    private int askedEnd;
    private long askAtNanos;
    private long roundEndNanos;
    private long warnAtNanos = Long.MIN_VALUE;

    public SkipSurvey(Applier<?> applier, Inbox<?> inbox) {
        this.wait = applier.skipWait();
        this.applier = applier;
        this.inbox = inbox;
    }

    private static long answerOf(SkipWait.Waiting own) {
        return own.hasFailed() ? FAILED : WAITS;
    }

    @Override
    public void receive(Message message, Turn turn) {
        StateNotice notice = (StateNotice) message;
        SkipWait.Waiting own = wait.current();
        if (notice.kind() == Kind.SKIP_QUERY) {
            long other = applier.appliedIndex() >= notice.id() ? APPLIED : BEFORE;
            long answer = own != null && own.index() == notice.id() ? answerOf(own) : other;
            StatePeers.send(
                    turn,
                    notice.from(),
                    Kind.SKIP,
                    notice.id(),
                    (int) notice.value(),
                    notice.format() == COUNTS_PROOFS ? answer : APPLIED);
        } else if (notice.id() == askedIndex && StatePeers.peers(turn).contains(notice.from())) {
            answers.put(notice.from(), notice.value());
            answeredEnds.put(notice.from(), notice.format());
        }
    }

    /** Returns a hash of the end of the log, which fits into the format of an answer. */
    private static int endOfLog(RaftStatus status) {
        return (int) Math.floorMod(status.term() * 1_000_003 + status.lastIndex(), (long) Integer.MAX_VALUE);
    }

    /** Returns the members with a state that have left the group since this entry was appended. */
    private static List<NodeId> leftSince(long index, Turn turn) {
        List<NodeId> left = new ArrayList<>();
        MembershipAt later = turn.raft().membershipAt(Long.MAX_VALUE);
        while (later.index() >= index) {
            MembershipAt earlier = turn.raft().membershipAt(later.index() - 1);
            if (earlier.index() == later.index()) {
                break;
            }
            List<NodeId> remaining = StatePeers.withState(later.membership());
            StatePeers.withState(earlier.membership()).stream()
                    .filter(member -> !remaining.contains(member))
                    .forEach(left::add);
            later = earlier;
        }
        return left;
    }

    @Override
    public long run(Turn turn) {
        SkipWait.Waiting own = wait.current();
        if (own == null) {
            return NEVER;
        }
        boolean ends = turn.nowNanos() >= roundEndNanos;
        if (askedIndex == own.index()) {
            decide(own, turn, ends);
        }
        if (askedIndex != own.index() || ends) {
            askedIndex = own.index();
            answers.clear();
            answeredEnds.clear();
            answers.put(turn.self(), answerOf(own));
            askAtNanos = turn.nowNanos();
            roundEndNanos = turn.nowNanos() + 2 * turn.electionNanos();
        }
        if (turn.nowNanos() >= askAtNanos) {
            askAtNanos = turn.retryAtNanos();
            askedEnd = endOfLog(turn.status());
            for (NodeId peer : StatePeers.peers(turn)) {
                StatePeers.send(turn, peer, Kind.SKIP_QUERY, own.index(), COUNTS_PROOFS, askedEnd);
            }
        }
        return askAtNanos;
    }

    private List<NodeId> membersThat(LongPredicate answer, Turn turn) {
        return StatePeers.withState(turn.members()).stream()
                .filter(member -> answer.test(answers.getOrDefault(member, BEFORE)))
                .toList();
    }

    private void decide(SkipWait.Waiting own, Turn turn, boolean ends) {
        List<NodeId> wanting = membersThat(answer -> answer == WAITS || answer == FAILED, turn);
        RaftStatus status = turn.status();
        // After a crash, the log can have the record without knowing that it is committed.
        boolean searched =
                own.searchedTerm() == status.term() && !status.leader().isNone();
        if (searched
                && !wait.isWantedByMajority(own.index())
                && 2 * wanting.size() > StatePeers.withState(turn.members()).size()) {
            wait.wantedByMajority(own.index());
            applier.wake();
        }
        LogPosition attempt = new LogPosition(own.index(), status.term());
        List<NodeId> missing = new ArrayList<>(membersThat(answer -> answer != FAILED, turn));
        missing.addAll(leftSince(own.index(), turn));
        boolean agreed = missing.isEmpty();
        // A second record would stop the members that have passed the first. So all earlier terms must be searched.
        boolean isFirst = searched && !recorded.equals(attempt);
        if (agreed && isFirst && status.leads() && inbox.restore() == null) {
            int end = endOfLog(status);
            if (StatePeers.peers(turn).stream().allMatch(peer -> answeredEnds.getOrDefault(peer, -1) == end)) {
                turn.step(new Event.Reserve(true));
                turn.step(own.append());
                recorded = turn.status().lastIndex() > status.lastIndex() ? attempt : recorded;
                turn.step(new Event.Reserve(false));
            } else if (!answeredEnds.containsValue(end) && answeredEnds.containsValue(askedEnd)) {
                askAtNanos = turn.nowNanos();
            }
        } else if (ends && !agreed && turn.nowNanos() >= warnAtNanos) {
            warnAtNanos = turn.nowNanos() + WARNING_NANOS;
            LOG.warn(
                    inGroup("node {} cannot skip the command at index {} yet: {} have not proven that they never"
                            + " applied it, and {} have applied it or run an earlier release. Restart the missing"
                            + " members with the same skipEntries, and once more if they fail. If one has applied it,"
                            + " is lost or removed, or fails without offering the skip, it may have acknowledged the"
                            + " command: remove skipEntries, and run code that applies it"),
                    turn.self(),
                    own.index(),
                    missing,
                    membersThat(answer -> answer == APPLIED, turn));
        }
    }
}
