package io.jangada.node.loop;

import io.jangada.api.spi.Transport;
import io.jangada.core.model.PeerProgress;
import io.jangada.node.NodeConfig;
import io.jangada.node.duty.Duty;
import io.jangada.node.duty.Turn;
import io.jangada.node.observe.Meters;
import io.jangada.node.request.OpenProposals;

/** The duty that measures the queues and the other members once a second, while the node is not idle. */
public final class QueueGauges implements Duty {

    private static final long INTERVAL_NANOS = 1_000_000_000;

    private final OpenProposals<?> proposals;
    private final EffectExecutor<?> executor;
    private final LoopReports reports;
    private final Transport transport;
    private final Meters meters;
    private long nextNanos;

    public QueueGauges(
            OpenProposals<?> proposals,
            EffectExecutor<?> executor,
            LoopReports reports,
            Transport transport,
            Meters meters) {
        this.proposals = proposals;
        this.executor = executor;
        this.reports = reports;
        this.transport = transport;
        this.meters = meters;
        this.nextNanos = Long.MIN_VALUE;
    }

    @Override
    public long run(Turn turn) {
        if (!meters.isOn()) {
            return NEVER;
        } else if (turn.nowNanos() < nextNanos) {
            // A last measurement before an idle period, so that no gauge keeps an outdated value.
            return nextNanos;
        }
        nextNanos = turn.nowNanos() + INTERVAL_NANOS;
        NodeConfig config = turn.config();
        int open = proposals.size();
        long unapplied = executor.unapplied();
        meters.each(listener ->
                listener.queuesMeasured(open, config.inboxCapacity(), unapplied, config.maxUnappliedEntries()));
        meters.each(transport::reportTraffic);
        for (PeerProgress member : reports.progress()) {
            // The progress can be newer than the status.
            long missing = Math.max(0, turn.status().lastIndex() - member.matchIndex());
            meters.each(listener -> listener.memberMeasured(member.node().value(), missing, member.unheardForNanos()));
        }
        return WITH_TICKS;
    }
}
