package io.jangada.node.loop;

import io.jangada.api.StorageSpace;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.RaftException;
import io.jangada.api.spi.Clock;
import io.jangada.core.RaftStatus;
import io.jangada.core.config.Limits;
import io.jangada.core.model.SpaceLevel;
import io.jangada.node.NodeConfig;
import io.jangada.node.apply.Applier;
import io.jangada.node.memory.GroupMemory;
import io.jangada.node.request.Inbox;
import io.jangada.node.request.OpenProposals;
import io.jangada.node.request.RequestErrors;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this node accepts a command of its clients. It checks the limits on the thread of the caller, so a
 * rejected command is not copied and costs the loop nothing.
 *
 * <p>The limits are large, for bursts. In a lasting overload, full queues only add latency and garbage collection. So
 * for a second after each rejection, the node accepts only the commands that keep it busy.
 *
 * <p>Concurrent callers can pass the check together, so the loop checks the limits again. Thread-safe.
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
    /** The memory for commands. The default limits alone would exhaust a small heap. */
    private final long heapBytes;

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
        boolean raised = limits.maxUncommittedBytes() > Limits.DEFAULT.maxUncommittedBytes();
        this.heapBytes = raised ? Long.MAX_VALUE : Runtime.getRuntime().maxMemory() / 3;
        this.rejectedAtNanos = clock.nanoTime() - OVERLOAD_NANOS;
    }

    /**
     * Returns the reason why a command exceeds a limit, or null.
     *
     * @param earlier the number of accepted commands of the same call, which are not queued yet
     * @param earlierBytes their weight
     */
    public @Nullable RaftException rejection(byte[] command, int earlier, long earlierBytes) {
        if (command.length > limits.maxCommandBytes()) {
            return RequestErrors.tooLarge(command, limits.maxCommandBytes());
        }
        if (isOverloaded(earlier, earlierBytes)) {
            return RequestErrors.overloaded();
        }
        long heldBytes = earlierBytes + (long) earlier * GroupMemory.REQUEST_BYTES;
        boolean fits = inbox.memory().admitsRequest(heldBytes, command.length + GroupMemory.REQUEST_BYTES);
        return fits ? null : RequestErrors.noMemory();
    }

    /** Returns the reason why a node in this state cannot submit a queued command, or null. */
    @Nullable
    RaftException rejection(byte[] command, RaftStatus status, @Nullable String whyExcluded, StorageSpace space) {
        if (whyExcluded != null) {
            return new NotLeaderException(whyExcluded);
        }
        if (applier.isWitness()) {
            return RequestErrors.witness(status);
        }
        if (isFull(open.size(), open.weight())) {
            return RequestErrors.overloaded();
        }
        // The core checks the space too, but only this node knows the sizes for the message.
        boolean low = space.level() == SpaceLevel.EXHAUSTED || (space.level() == SpaceLevel.SCARCE && status.leads());
        return low && (space.isFull() || !config.raft().freesSpace().test(command))
                ? RequestErrors.noSpace(space)
                : null;
    }

    private boolean isFull(int commands, long bytes) {
        return commands >= config.inboxCapacity()
                || bytes >= limits.maxUncommittedBytes()
                || bytes + (long) commands * GroupMemory.REQUEST_BYTES >= heapBytes;
    }

    private boolean isOverloaded(int earlier, long earlierBytes) {
        int commands = open.size() + inbox.queuedCommands() + earlier;
        long bytes = open.weight() + inbox.queuedBytes() + earlierBytes;
        long unapplied = executor.unapplied();
        boolean full = isFull(commands, bytes) || unapplied > config.maxUnappliedEntries();
        boolean busy = commands + unapplied >= COMMANDS_IN_OVERLOAD
                || bytes + applier.entryBytes() >= limits.maxInflightBytes() / 4;
        if (!full && !busy) {
            return false;
        }
        long nowNanos = clock.nanoTime();
        boolean rejects = full || rejects(nowNanos);
        if (rejects) {
            rejectedAtNanos = nowNanos;
        }
        return rejects;
    }

    /** Returns whether this node has recently rejected a command because of overload. */
    public boolean rejects(long nowNanos) {
        return nowNanos - rejectedAtNanos < OVERLOAD_NANOS;
    }
}
