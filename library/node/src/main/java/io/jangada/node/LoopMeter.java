package io.jangada.node;

import io.jangada.core.RaftStatus;
import io.jangada.core.message.Message;
import io.jangada.core.model.PeerProgress;
import java.util.List;

/**
 * Measures the load of the event loop and, once a second, the queues and the other members. Only for the thread of the
 * loop.
 */
final class LoopMeter {
    private static final long INTERVAL_NANOS = 1_000_000_000;

    private final NodeConfig config;
    private final EffectExecutor<?> executor;
    private final Meters meters;
    private long nextNanos;
    /** True if a turn has ended since the last measurement. */
    private boolean outdated;

    LoopMeter(NodeConfig config, EffectExecutor<?> executor, Meters meters) {
        this.config = config;
        this.executor = executor;
        this.meters = meters;
        this.nextNanos = meters.nanoTime();
    }

    void messageHandled(Message message, long startNanos) {
        if (meters.isOn()) {
            long nanos = meters.nanoTime() - startNanos;
            meters.each(listener -> listener.messageHandled(message.getClass().getSimpleName(), nanos));
        }
    }

    /** @param members the progress of the other members; empty if this node does not lead */
    void turnEnded(RaftStatus status, List<PeerProgress> members, long startNanos, long endNanos) {
        if (!meters.isOn()) {
            return;
        }
        meters.each(listener -> listener.loopWorked(endNanos - startNanos));
        outdated = endNanos - nextNanos < 0;
        if (!outdated) {
            nextNanos = endNanos + INTERVAL_NANOS;
            int open = executor.requests().proposals().size();
            long unapplied = executor.unapplied();
            meters.each(listener ->
                    listener.queuesMeasured(open, config.inboxCapacity(), unapplied, config.maxUnappliedEntries()));
            meters.each(executor::reportTraffic);
            members.forEach(member -> measure(member, status.lastIndex()));
        }
    }

    /** Returns the time of the last measurement before an idle period, so that no gauge keeps an outdated value. */
    long deadlineNanos() {
        return outdated && meters.isOn() ? nextNanos : Long.MAX_VALUE;
    }

    private void measure(PeerProgress member, long lastIndex) {
        // The progress can be newer than the status.
        long missing = Math.max(0, lastIndex - member.matchIndex());
        meters.each(listener -> listener.memberMeasured(member.node().value(), missing, member.unheardForNanos()));
    }
}
