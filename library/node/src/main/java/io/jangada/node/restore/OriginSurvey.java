package io.jangada.node.restore;

import io.jangada.api.internal.FirstIdentity;
import io.jangada.core.model.NodeId;
import io.jangada.core.notice.Notice;
import io.jangada.node.duty.Duty;
import io.jangada.node.duty.Turn;
import io.jangada.node.request.RequestFuture;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds out whether the data folder of any member began with a backup. A member that has joined later has no record of
 * that backup, and can still lead a rollback to it. Only for the thread of the loop.
 */
public final class OriginSurvey implements Duty {
    /** @param awaited the members that have not denied the origin */
    private record Call(long origin, Set<NodeId> awaited, long deadlineNanos, RequestFuture<Boolean> future) {}

    private final List<String> files;
    private final List<Call> calls = new ArrayList<>();
    private long askAtNanos;

    /** @param files the marks in the data folder of this node */
    public OriginSurvey(List<String> files) {
        this.files = files;
    }

    /** Completes the future with false if no member confirms the origin in time. */
    public void request(long origin, RequestFuture<Boolean> future, Turn turn) {
        if (isOwn(origin)) {
            future.succeed(true);
            return;
        }
        Set<NodeId> peers = new TreeSet<>(turn.members().members());
        peers.remove(turn.self());
        calls.add(new Call(origin, peers, turn.nowNanos() + turn.patienceNanos(), future));
        askAtNanos = turn.nowNanos();
    }

    private boolean isOwn(long origin) {
        return files.contains(FirstIdentity.originFile(origin));
    }

    @Override
    public void receive(NodeId from, Notice notice, Turn turn) {
        if (notice instanceof Notice.OriginQuery query && turn.members().isMember(from)) {
            turn.send(from, new Notice.Origin(query.origin(), isOwn(query.origin())));
        } else if (notice instanceof Notice.Origin answer) {
            for (Call call : calls) {
                if (call.origin == answer.origin() && call.awaited.remove(from) && answer.isOwn()) {
                    call.future.succeed(true);
                    call.awaited.clear();
                }
            }
        }
    }

    @Override
    public long run(Turn turn) {
        for (Call call : List.copyOf(calls)) {
            if (call.awaited.isEmpty() || turn.nowNanos() >= call.deadlineNanos) {
                calls.remove(call);
                // This has no effect after a confirmation.
                call.future.succeed(false);
            }
        }
        if (calls.isEmpty()) {
            return NEVER;
        } else if (turn.nowNanos() >= askAtNanos) {
            askAtNanos = turn.retryAtNanos();
            calls.forEach(call -> call.awaited.forEach(peer -> turn.send(peer, new Notice.OriginQuery(call.origin))));
        }
        return Math.min(askAtNanos, calls.get(0).deadlineNanos);
    }
}
