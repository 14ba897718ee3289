package io.jangada.node.compare;

import io.jangada.core.membership.ReleaseNumber;
import io.jangada.core.model.NodeId;
import io.jangada.core.notice.Notice;
import io.jangada.node.duty.Duty;
import io.jangada.node.duty.Turn;
import io.jangada.node.request.RequestFuture;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The only gate for new formats: determines whether all members, including learners and witnesses, run this release.
 * Only for the thread of the loop.
 *
 * <p>A member can roll back while another one is upgraded, so answers from different times prove nothing. But if the
 * same runs of all members answer in two consecutive rounds, then all of them ran between these rounds.
 */
public final class ReleaseSurvey implements Duty {
    private record Call(long round, long deadlineNanos, RequestFuture<Boolean> future) {}

    private final List<Call> calls = new ArrayList<>();
    private final long run;
    private long round;
    private long askAtNanos;
    /** The runs of the members with this release that have answered in the current round. */
    private Map<NodeId, Long> current = new HashMap<>();

    private Map<NodeId, Long> previous = Map.of();

    /** @param run must differ between the starts of this node */
    public ReleaseSurvey(long run) {
        this.run = run;
        this.round = run;
    }

    public void request(RequestFuture<Boolean> future, Turn turn) {
        calls.add(new Call(round, turn.nowNanos() + turn.patienceNanos(), future));
        askAtNanos = turn.nowNanos();
    }

    @Override
    public void receive(NodeId from, Notice notice, Turn turn) {
        if (notice instanceof Notice.ReleaseQuery query) {
            turn.send(from, new Notice.Release(query.round(), ReleaseNumber.OWN, run));
        } else if (notice instanceof Notice.Release answer
                && answer.round() == round
                && answer.number() >= ReleaseNumber.OWN
                && peers(turn).contains(from)) {
            current.put(from, answer.run());
        }
    }

    @Override
    public long run(Turn turn) {
        if (calls.isEmpty()) {
            return NEVER;
        }
        Set<NodeId> peers = peers(turn);
        if (current.keySet().containsAll(peers)) {
            end(call -> call.round < round && current.equals(previous), true);
            previous = current;
            current = new HashMap<>();
            round++;
            askAtNanos = turn.nowNanos();
        }
        end(call -> turn.nowNanos() >= call.deadlineNanos, false);
        if (calls.isEmpty()) {
            return NEVER;
        } else if (turn.nowNanos() >= askAtNanos && !peers.isEmpty()) {
            askAtNanos = turn.retryAtNanos();
            peers.forEach(peer -> turn.send(peer, new Notice.ReleaseQuery(round)));
        }
        return Math.min(askAtNanos, calls.get(0).deadlineNanos);
    }

    private static Set<NodeId> peers(Turn turn) {
        // The latest change of the members may still be undone.
        Set<NodeId> peers = new TreeSet<>(turn.members().members());
        peers.addAll(turn.raft()
                .membershipAt(turn.status().commitIndex())
                .membership()
                .members());
        peers.remove(turn.self());
        return peers;
    }

    private void end(Predicate<Call> which, boolean result) {
        List<Call> ended = calls.stream().filter(which).toList();
        calls.removeAll(ended);
        ended.forEach(call -> call.future.succeed(result));
    }
}
