package io.jangada.node.leadership;

import io.jangada.api.ReadLevel;
import io.jangada.node.duty.Duty;
import io.jangada.node.duty.Turn;
import io.jangada.node.observe.LeaderJobs;
import io.jangada.node.request.Request;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** The duty that starts the jobs of a leader when its state machine has applied the first entry of its term (§8). */
public final class JobStarts implements Duty {

    private final LeaderJobs<?> jobs;
    private final Consumer<Request.Read<?>> afterCommitted;
    private final LongSupplier committedTerm;
    private long startedTerm;

    /** @param afterCommitted runs a read after all entries that are committed at the call */
    public JobStarts(LeaderJobs<?> jobs, LongSupplier committedTerm, Consumer<Request.Read<?>> afterCommitted) {
        this.jobs = jobs;
        this.committedTerm = committedTerm;
        this.afterCommitted = afterCommitted;
    }

    @Override
    public long run(Turn turn) {
        long term = turn.status().term();
        if (startedTerm == term
                || jobs.isEmpty()
                || !turn.status().leads()
                || turn.raft().awaitsEpoch()) {
            return NEVER;
        }
        if (committedTerm.getAsLong() == term) {
            startedTerm = term;
            afterCommitted.accept(
                    new Request.Read<>(ReadLevel.LOCAL, () -> jobs.ready(term), turn.nowNanos() + Long.MAX_VALUE / 4));
        } else {
            turn.watchNextTurn();
        }
        return NEVER;
    }
}
