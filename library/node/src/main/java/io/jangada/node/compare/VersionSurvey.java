package io.jangada.node.compare;

import io.jangada.core.message.StateNotice;
import io.jangada.core.message.StateNotice.Kind;
import io.jangada.core.model.NodeId;
import io.jangada.node.request.RequestFuture;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Asks the members for the versions of their state machines. Only an answer to a question after the call counts,
 * because a member can restart with older code. Only for the thread of the loop.
 */
final class VersionSurvey {
    private record Call(long number, long deadlineNanos, RequestFuture<Map<NodeId, Integer>> future) {}

    private final List<Call> calls = new ArrayList<>();
    private final Map<NodeId, StateNotice> answers = new HashMap<>();
    private final int own;
    private long number;
    private long askAtNanos;

    VersionSurvey(int own, long firstNumber) {
        this.own = own;
        this.number = firstNumber;
    }

    void request(RequestFuture<Map<NodeId, Integer>> future, Turn turn) {
        calls.add(new Call(++number, turn.nowNanos() + turn.patienceNanos(), future));
        askAtNanos = turn.nowNanos();
    }

    void receive(StateNotice notice, Turn turn) {
        if (notice.kind() == Kind.VERSION_QUERY) {
            turn.send(notice.from(), Kind.VERSION, notice.id(), 0, own);
        } else if (!calls.isEmpty() && notice.id() <= number) {
            answers.put(notice.from(), notice);
        }
    }

    /** Returns the time of the next turn. */
    long run(Turn turn) {
        if (calls.isEmpty()) {
            answers.clear();
            return Long.MAX_VALUE;
        }
        // The latest change of the members may still be undone.
        Set<NodeId> peers = new TreeSet<>(turn.peers());
        peers.addAll(Turn.withState(
                turn.raft().membershipAt(turn.raft().status().commitIndex()).membership()));
        peers.remove(turn.self());
        calls.removeIf(call -> ends(call, peers, turn));
        if (!calls.isEmpty() && turn.nowNanos() >= askAtNanos) {
            askAtNanos = turn.retryAtNanos();
            peers.forEach(peer -> turn.send(peer, Kind.VERSION_QUERY, number, 0, 0));
        }
        return calls.isEmpty() ? Long.MAX_VALUE : Math.min(askAtNanos, calls.get(0).deadlineNanos);
    }

    private boolean ends(Call call, Set<NodeId> peers, Turn turn) {
        Map<NodeId, Integer> versions = new TreeMap<>(Map.of(turn.self(), own));
        for (NodeId peer : peers) {
            StateNotice answer = answers.get(peer);
            if (answer != null && answer.id() >= call.number) {
                versions.put(peer, (int) answer.value());
            } else if (turn.isTooOld(peer) || turn.nowNanos() >= call.deadlineNanos) {
                versions.put(peer, 0);
            } else {
                return false;
            }
        }
        call.future.succeed(Collections.unmodifiableMap(versions));
        return true;
    }
}
