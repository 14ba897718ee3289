package io.jangada.node.loop;

import io.jangada.api.spi.Clock;
import io.jangada.core.config.Limits;
import io.jangada.node.NodeConfig;
import io.jangada.node.apply.Applier;
import io.jangada.node.memory.GroupMemory;
import io.jangada.node.request.Inbox;
import io.jangada.node.request.OpenProposals;

/**
 * Checks the limits for unfinished commands on the thread of the caller. A command that is rejected there is not copied
 * and costs the loop nothing.
 *
 * <p>The limits are large, for bursts. In a lasting overload, full queues only add latency and garbage collection. So
 * for a second after each rejection, the node accepts only the commands that keep it busy.
 *
 * <p>Concurrent callers can exceed a limit slightly, so {@link RequestSubmitter} and the core check again. Thread-safe.
 */
public final class CommandAdmission {
    static final int COMMANDS_IN_OVERLOAD = 10_000;
    static final long OVERLOAD_NANOS = 1_000_000_000;

    private final NodeConfig config;
    private final Limits limits;
    private final Inbox<?> inbox;
    private final OpenProposals<?> open;
    private final EffectExecutor<?> executor;
    private final Applier<?> applier;
    private final Clock clock;
    private volatile long rejectedAtNanos;

    public CommandAdmission(
            NodeConfig config,
            Inbox<?> inbox,
            OpenProposals<?> open,
            EffectExecutor<?> executor,
            Applier<?> applier,
            Clock clock) {
        this.config = config;
        this.limits = config.raft().limits();
        this.inbox = inbox;
        this.open = open;
        this.executor = executor;
        this.applier = applier;
        this.clock = clock;
        this.rejectedAtNanos = clock.nanoTime() - OVERLOAD_NANOS;
        inbox.memory().measureWith(this::queuedBytes);
    }

    private long queuedBytes() {
        long requests = (long) open.size() + applier.waitingReads();
        return inbox.requestBytes() + open.weight() + applier.entryBytes() + requests * GroupMemory.REQUEST_BYTES;
    }

    /** Returns whether the next command must be rejected, and records it if so. */
    boolean rejects() {
        // Commands move from the inbox to the open ones, so this order counts none of them twice.

        int commands = open.size() + inbox.waitingProposals();
        long bytes = open.weight() + inbox.batching().queuedBytes();
        long unapplied = executor.unapplied();
        boolean full = commands >= config.inboxCapacity()
                || bytes >= limits.maxUncommittedBytes()
                || unapplied > config.maxUnappliedEntries();
        boolean busy = commands + unapplied >= COMMANDS_IN_OVERLOAD
                || bytes + applier.entryBytes() >= limits.maxInflightBytes() / 4;
        if (!full && !busy) {
            return false;
        }
        long nowNanos = clock.nanoTime();
        boolean rejects = full || nowNanos - rejectedAtNanos < OVERLOAD_NANOS;
        if (rejects) {
            rejectedAtNanos = nowNanos;
        }
        return rejects;
    }
}
