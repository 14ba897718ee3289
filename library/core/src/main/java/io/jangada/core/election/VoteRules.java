package io.jangada.core.election;

import io.jangada.core.log.RaftLog;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogPosition;
import io.jangada.core.repair.LogDamage;

/** Decides whether a candidate gets the vote of this node. */
public final class VoteRules {

    private VoteRules() {}

    /** Answers a RequestVote of the current term (Figure 2, receiver step 2; §5.4.1). */
    public static boolean vote(HardState state, RaftLog log, LogDamage damage, VoteRequest request) {
        boolean free = state.votedFor().isNone() || state.votedFor().equals(request.from());
        return request.term() == state.term()
                && free
                && isUpToDate(log, damage, new LogPosition(request.lastLogIndex(), request.lastLogTerm()));
    }

    /**
     * Answers a pre-vote: this node would vote in that term, and has not heard from a leader recently (thesis §9.6).
     */
    public static boolean preVote(
            HardState state, RaftLog log, LogDamage damage, PreVoteRequest request, boolean leaderIsLive) {
        return !leaderIsLive
                && request.term() > state.term()
                && isUpToDate(log, damage, new LogPosition(request.lastLogIndex(), request.lastLogTerm()));
    }

    /**
     * Returns whether a node's vote for itself counts. It does not if the node has lost acknowledged entries, but the
     * node can win with the votes of others.
     */
    public static boolean own(RaftLog log, LogDamage damage) {
        return isUpToDate(log, damage, log.last());
    }

    /**
     * Compares logs by §5.4.1: the later last term wins, then the longer log. A damaged node votes as if it still had
     * the entries that it has lost.
     */
    private static boolean isUpToDate(RaftLog log, LogDamage damage, LogPosition candidate) {
        return !log.last().isAfter(candidate) && !damage.acknowledged().isAfter(candidate);
    }
}
