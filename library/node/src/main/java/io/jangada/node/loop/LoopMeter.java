package io.jangada.node.loop;

import io.jangada.api.spi.Transport;
import io.jangada.core.RaftStatus;
import io.jangada.core.message.Message;
import io.jangada.core.model.PeerProgress;
import io.jangada.node.NodeConfig;
import io.jangada.node.observe.Meters;
import io.jangada.node.request.CommandStages;
import io.jangada.node.request.OpenProposals;
import io.jangada.node.request.OpenRequests;
import java.util.List;

/**
 * Measures the load of the event loop and, once a second, the queues and the other members. Only for the thread of the
 * loop.
 */
public final class LoopMeter {
    private static final long INTERVAL_NANOS = 1_000_000_000;

    private final NodeConfig config;
    private final OpenProposals<?> proposals;
    private final EffectExecutor<?> executor;
    private final Transport transport;
    private final Meters meters;
    private final CommandStages stages;
    private long nextNanos;
    /** True if a turn has ended since the last measurement. */
    private boolean outdated;

    public LoopMeter(
            NodeConfig config,
            OpenProposals<?> proposals,
            EffectExecutor<?> executor,
            Transport transport,
            Meters meters) {
        this.config = config;
        this.proposals = proposals;
        this.executor = executor;
        this.transport = transport;
        this.meters = meters;
        this.stages = new CommandStages(meters);
        this.nextNanos = meters.nanoTime();
    }

    void requestsTaken(OpenRequests.Batch<?> batch) {
        stages.taken(batch);
    }

    void messageHandled(Message message, long startNanos) {
        if (meters.isOn()) {
            long nanos = meters.nanoTime() - startNanos;
            meters.each(listener -> listener.messageHandled(message.getClass().getSimpleName(), nanos));
        }
    }

    /** Returns the argument for {@link #turnEnded}. */
    long turnStarts() {
        return meters.isOn() ? meters.nanoTime() : Long.MIN_VALUE;
    }

    void turnEnded(long startNanos) {
        if (startNanos != Long.MIN_VALUE) {
            long nanos = meters.nanoTime() - startNanos;
            meters.each(listener -> listener.loopWorked(nanos));
        }
    }

    /** @param members the progress of the other members; empty if this node does not lead */
    void measure(RaftStatus status, List<PeerProgress> members, long endNanos) {
        if (!meters.isOn()) {
            return;
        }
        outdated = endNanos - nextNanos < 0;
        if (!outdated) {
            nextNanos = endNanos + INTERVAL_NANOS;
            int open = proposals.size();
            long unapplied = executor.unapplied();
            meters.each(listener ->
                    listener.queuesMeasured(open, config.inboxCapacity(), unapplied, config.maxUnappliedEntries()));
            meters.each(transport::reportTraffic);
            members.forEach(member -> measure(member, status.lastIndex()));
        }
    }

    /** Returns the time of the last measurement before an idle period, so that no gauge keeps an outdated value. */
    public long deadlineNanos() {
        return outdated && meters.isOn() ? nextNanos : Long.MAX_VALUE;
    }

    private void measure(PeerProgress member, long lastIndex) {
        // The progress can be newer than the status.
        long missing = Math.max(0, lastIndex - member.matchIndex());
        meters.each(listener -> listener.memberMeasured(member.node().value(), missing, member.unheardForNanos()));
    }
}
