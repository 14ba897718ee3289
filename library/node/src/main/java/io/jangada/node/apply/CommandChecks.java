package io.jangada.node.apply;

import io.jangada.api.ReadLevel;
import io.jangada.api.StateMachine;
import io.jangada.api.error.CommandRejectedException;
import io.jangada.api.error.RaftException;
import io.jangada.api.internal.NoSessionException;
import io.jangada.api.spi.Storage;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.node.request.Inbox;
import io.jangada.node.request.Request;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Validates proposals, and detects a log that was written before its state machine got sessions.
 *
 * <p>Sessions refuse the commands of such a log, which would lose their data. But up to release 0.5.0, a group with
 * sessions also logged the commands that it refused. So a log is unusable only if <em>all</em> its commands lack a
 * session, and this node must not add a session command before it knows that.
 */
public final class CommandChecks {
    private static final String UNUSABLE = "Cannot run with sessions: the commands in the log have no session, so their"
            + " data would be lost. " + NoSessionException.MIGRATION + ". If the group has always had sessions, these"
            + " commands had no effect: replace this member, or start a new group if all members report this";

    private final StateMachine<?> machine;
    private final Inbox<?> inbox;
    private final @Nullable NoSessionException sessions;

    /** True until a state machine with sessions has a session command or a snapshot. */
    private volatile boolean undecided;

    private volatile boolean refused;
    private volatile boolean caughtUp;
    private @Nullable CompletableFuture<?> catchUp;

    CommandChecks(StateMachine<?> machine, Storage log, StartState start, Inbox<?> inbox) {
        this.machine = machine;
        this.inbox = inbox;
        this.sessions = failureOf(new byte[0]) instanceof NoSessionException found ? found : null;
        boolean hasSnapshot = start.recovered().snapshot() != null;
        this.undecided = sessions != null && (hasSnapshot ? start.restore() != null : !hasSessions(log));
    }

    /** Returns whether the log has a session command. Rejects it if it has only other commands. */
    private boolean hasSessions(Storage log) {
        boolean any = false;
        try {
            for (long next = 1;
                    log.recovered().firstIndex() == 1 && next <= log.recovered().lastIndex(); ) {
                List<Entry> entries = log.read(next, log.recovered().lastIndex(), 1 << 20);
                if (entries.isEmpty() || entries.stream().anyMatch(this::provesSessions)) {
                    return !entries.isEmpty();
                }
                any |= entries.stream().anyMatch(entry -> entry.type() == EntryType.COMMAND);
                next += entries.size();
            }
            if (any) {
                throw new IllegalStateException(UNUSABLE);
            }
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read the log. Check the disk", e);
        }
    }

    private boolean provesSessions(Entry entry) {
        return entry.type() == EntryType.COMMAND && !(failureOf(entry.payload()) instanceof NoSessionException);
    }

    private @Nullable Throwable failureOf(byte[] command) {
        try {
            machine.validateProposal(command);
            return null;
        } catch (Throwable e) {
            return e;
        }
    }

    /** Returns the reason why the state machine rejects a proposal, or null. Thread-safe. */
    public @Nullable RaftException rejection(byte[] command) {
        Throwable why = failureOf(command);
        return why == null
                ? null
                : new CommandRejectedException("StateMachine.validateProposal rejects the command: " + why, why);
    }

    /** Returns {@link NoSessionException#clockLimiter}, or null if there are no sessions. Thread-safe. */
    public @Nullable ObjLongConsumer<byte[]> clockLimiter() {
        return sessions == null ? null : sessions.clockLimiter;
    }

    /** Returns whether proposals must wait until this node has applied more entries. Thread-safe. */
    public boolean holdsProposals(long nowNanos) {
        boolean holds = undecided && (refused || !caughtUp);
        if (holds) {
            catchUp(nowNanos);
        }
        return holds;
    }

    void applied(Entry entry) {
        if (undecided && entry.type() == EntryType.COMMAND) {
            refused = true;
            undecided = !provesSessions(entry);
        }
    }

    void restored() {
        undecided = false;
    }

    /** Returns whether the state may lack data, so that it must serve no read and no snapshot. */
    boolean isInDoubt() {
        return undecided && refused;
    }

    /** Stops a node that is still in doubt when it has applied all committed entries. A read shows that index. */
    void resolveDoubt(boolean hasCaughtUp, long nowNanos) {
        if (hasCaughtUp) {
            throw new UnusableStateException(UNUSABLE);
        }
        catchUp(nowNanos);
    }

    private synchronized void catchUp(long nowNanos) {
        if (catchUp == null || catchUp.isDone()) {
            var read = new Request.Read<>(
                    ReadLevel.LINEARIZABLE, () -> caughtUp = true, nowNanos + TimeUnit.MINUTES.toNanos(1));
            catchUp = inbox.offer(read) ? read.future : null;
        }
    }
}
