package io.jangada.node.compare;

import io.jangada.api.error.RaftException;
import io.jangada.core.model.NodeId;
import io.jangada.core.notice.Notice;
import io.jangada.node.duty.Duty;
import io.jangada.node.duty.Turn;
import io.jangada.node.request.Inbox;
import io.jangada.node.request.RequestFuture;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Asks the members for the reports of their programs, and answers their questions. Only for the thread of the loop. */
public final class ReportSurvey implements Duty {
    private record Call(
            long round, long deadlineNanos, Map<NodeId, byte[]> reports, RequestFuture<Map<NodeId, byte[]>> future) {}

    private final List<Call> calls = new ArrayList<>();
    private final Inbox<?> inbox;
    private final Executor callbacks;
    private final AtomicReference<@Nullable Supplier<byte[]>> source;
    private long round;
    private long askAtNanos;

    /** @param source holds the source of reports that the program has registered */
    public ReportSurvey(
            Inbox<?> inbox, Executor callbacks, AtomicReference<@Nullable Supplier<byte[]>> source, long firstRound) {
        this.source = source;
        this.inbox = inbox;
        this.callbacks = callbacks;
        this.round = firstRound;
    }

    public void request(long deadlineNanos, RequestFuture<Map<NodeId, byte[]>> future, Turn turn) {
        calls.add(new Call(++round, deadlineNanos, new TreeMap<>(), future));
        askAtNanos = turn.nowNanos();
        turn.changed();
    }

    @Override
    public void receive(NodeId from, Notice notice, Turn turn) {
        Supplier<byte[]> own = source.get();
        if (!turn.members().isMember(from)) {
            return;
        }
        if (notice instanceof Notice.ReportQuery query && own != null) {
            callbacks.execute(() -> {
                Notice report = new Notice.Report(query.round(), own.get());
                inbox.run(later -> later.send(from, report));
            });
        } else if (notice instanceof Notice.Report report && report.round() <= round) {
            calls.stream()
                    .filter(call -> call.round <= report.round())
                    .forEach(call -> call.reports.put(from, report.content()));
        }
    }

    @Override
    public long run(Turn turn) {
        if (calls.isEmpty()) {
            return NEVER;
        }
        List<Call> ended = calls.stream()
                .filter(call -> turn.nowNanos() >= call.deadlineNanos
                        || missing(call, turn).isEmpty())
                .toList();
        calls.removeAll(ended);
        ended.forEach(call -> call.future.succeed(call.reports));
        if (calls.isEmpty()) {
            return NEVER;
        }
        if (turn.nowNanos() >= askAtNanos) {
            askAtNanos = turn.retryAtNanos();
            // An answer for the newest call serves the earlier ones too.
            missing(calls.get(calls.size() - 1), turn).forEach(peer -> turn.send(peer, new Notice.ReportQuery(round)));
        }
        return calls.stream().mapToLong(Call::deadlineNanos).reduce(askAtNanos, Math::min);
    }

    private static List<NodeId> missing(Call call, Turn turn) {
        return turn.members().members().stream()
                .filter(member -> !member.equals(turn.self()) && !call.reports.containsKey(member))
                .toList();
    }

    @Override
    public void stopped(Supplier<RaftException> why) {
        calls.forEach(call -> call.future.fail(why.get()));
        calls.clear();
    }
}
