package io.jangada.node.compare;

import io.jangada.core.message.Message;
import io.jangada.core.message.StateNotice;
import io.jangada.core.message.StateNotice.Kind;
import io.jangada.core.model.NodeId;
import io.jangada.node.duty.Duty;
import io.jangada.node.duty.Turn;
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
public final class VersionSurvey implements Duty {
    private record Call(long number, long deadlineNanos, RequestFuture<Map<NodeId, Integer>> future) {}

    private final List<Call> calls = new ArrayList<>();
    private final Map<NodeId, StateNotice> answers = new HashMap<>();
    private final int own;
    private long number;
    private long askAtNanos;

    public VersionSurvey(int own, long firstNumber) {
        this.own = own;
        this.number = firstNumber;
    }

    void request(RequestFuture<Map<NodeId, Integer>> future, Turn turn) {
        calls.add(new Call(++number, turn.nowNanos() + turn.patienceNanos(), future));
        askAtNanos = turn.nowNanos();
    }

    @Override
    public void receive(Message message, Turn turn) {
        StateNotice notice = (StateNotice) message;
        if (notice.kind() == Kind.VERSION_QUERY) {
            StatePeers.send(turn, notice.from(), Kind.VERSION, notice.id(), 0, own);
        } else if (!calls.isEmpty() && notice.id() <= number) {
            answers.put(notice.from(), notice);
        }
    }

    @Override
    public long run(Turn turn) {
        if (calls.isEmpty()) {
            answers.clear();
            return NEVER;
        }
        // The latest change of the members may still be undone.
        Set<NodeId> peers = new TreeSet<>(StatePeers.peers(turn));
        peers.addAll(StatePeers.withState(
                turn.raft().membershipAt(turn.status().commitIndex()).membership()));
        peers.remove(turn.self());
        calls.removeIf(call -> ends(call, peers, turn));
        if (!calls.isEmpty() && turn.nowNanos() >= askAtNanos) {
            askAtNanos = turn.retryAtNanos();
            peers.forEach(peer -> StatePeers.send(turn, peer, Kind.VERSION_QUERY, number, 0, 0));
        }
        return calls.isEmpty() ? NEVER : Math.min(askAtNanos, calls.get(0).deadlineNanos);
    }

    private boolean ends(Call call, Set<NodeId> peers, Turn turn) {
        Map<NodeId, Integer> versions = new TreeMap<>(Map.of(turn.self(), own));
        for (NodeId peer : peers) {
            StateNotice answer = answers.get(peer);
            if (answer != null && answer.id() >= call.number) {
                versions.put(peer, (int) answer.value());
            } else if (turn.nowNanos() >= call.deadlineNanos) {
                versions.put(peer, 0);
            } else {
                return false;
            }
        }
        call.future.succeed(Collections.unmodifiableMap(versions));
        return true;
    }
}
