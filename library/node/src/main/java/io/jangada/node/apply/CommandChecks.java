package io.jangada.node.apply;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.ReadLevel;
import io.jangada.api.StateMachine;
import io.jangada.api.error.CommandRejectedException;
import io.jangada.api.error.RaftException;
import io.jangada.api.internal.NoSessionException;
import io.jangada.api.internal.SessionCalls;
import io.jangada.api.spi.Storage;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.node.folder.FolderMarks;
import io.jangada.node.folder.FolderMarks.Mark;
import io.jangada.node.request.Inbox;
import io.jangada.node.request.Request;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Validates proposals, and detects data from before its state machine got or lost sessions.
 *
 * <p>Sessions refuse the commands of such a log, which would lose their data. But a group with sessions also logs the
 * commands that it refuses, up to release 0.5.0 or if a wrapper omits the validation. So a log with refused commands is
 * unusable only if no session has executed a command, and this node must not add one before it knows that.
 */
public final class CommandChecks {
    private static final Logger LOG = LoggerFactory.getLogger(CommandChecks.class);

    final SessionCalls sessions = new SessionCalls(this::codecFailed);

    private final StateMachine<?> machine;
    private final Inbox<?> inbox;
    private final FolderMarks marks;
    private final long lastAtStart;
    /** The rejection of a probe; null if there are no sessions, or if a wrapper hides it. */
    private final @Nullable NoSessionException probe;
    /** True until the data is known to belong to a group with sessions. */
    private volatile boolean undecided;

    private volatile boolean refused;
    private volatile boolean caughtUp;
    private @Nullable CompletableFuture<?> catchUp;
    private long reportedRefusals;
    private long codecFailures;
    private boolean ignoresSessionData;

    CommandChecks(StateMachine<?> machine, Storage log, StartState start, Inbox<?> inbox, FolderMarks marks) {
        this.machine = machine;
        this.inbox = inbox;
        this.marks = marks;
        this.lastAtStart = log.recovered().lastIndex();
        this.ignoresSessionData = marks.has(Mark.NO_SESSIONS);
        this.probe = failureOf(new byte[1]) instanceof NoSessionException found ? found : null;
        sessions.enter();
        try {
            // Sessions announce themselves in this call. A durable state machine may get no other before a proposal.
            machine.lastApplied();
        } finally {
            sessions.exit();
        }
        boolean hasSnapshot = start.recovered().snapshot() != null;
        this.undecided = !marks.has(Mark.SESSIONS)
                && (hasSnapshot ? start.restore() != null : (clockLimiter() == null || !hasSessions(log)));
    }

    /** Returns whether the log is from a group with sessions. Rejects it if it is unusable. */
    private boolean hasSessions(Storage log) {
        boolean any = false;
        long plain = 0;
        try {
            for (long next = 1; log.recovered().firstIndex() == 1 && next <= lastAtStart; ) {
                List<Entry> entries = log.read(next, lastAtStart, 1 << 20);
                List<Entry> commands = entries.stream()
                        .filter(entry -> entry.type() == EntryType.COMMAND)
                        .toList();
                if (entries.isEmpty() || commands.stream().anyMatch(SessionCalls::isExecute)) {
                    return !entries.isEmpty();
                }
                any |= !commands.isEmpty();
                plain += commands.stream()
                        .filter(each -> failureOf(each.payload()) instanceof NoSessionException)
                        .count();
                next += entries.size();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read the log. Check the disk", e);
        }
        if (plain > 0) {
            throw new IllegalStateException(unusable(plain));
        }
        return any && probe != null;
    }

    private String unusable(long count) {
        return "Cannot run with sessions: " + count + " commands in the log have no session, so their data would be"
                + " lost. " + NoSessionException.MIGRATION + ". If the group has always had sessions, these commands"
                + " had no effect: create " + marks.describe(Mark.SESSIONS) + ", and restart the node";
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
        return probe == null ? sessions.clockLimiter() : probe.clockLimiter;
    }

    /** Returns whether proposals must wait until this node has applied more entries. Thread-safe. */
    public boolean holdsProposals(long nowNanos) {
        boolean holds = undecided && (refused || !caughtUp);
        if (holds) {
            catchUp(nowNanos);
        }
        return holds;
    }

    /** Chooses between the times of voters that disagree. Returns -1 until this node has caught up. Thread-safe. */
    public long chooseTime(long earlierMillis, long laterMillis, long nowNanos) {
        if (!caughtUp) {
            catchUp(nowNanos);
            return -1;
        }
        return sessions.chooseTime(earlierMillis, laterMillis);
    }

    /** Checks a command that the state machine has applied. */
    void applied(Entry command) {
        boolean isNew = command.index() > lastAtStart;
        if (clockLimiter() == null) {
            if (SessionCalls.isExecute(command)) {
                // Any client can send such bytes, so they do not stop a running group.
                foundSessionData("the command at index " + command.index(), !isNew);
            }
        } else if (undecided) {
            // If the validation accepts a refused command, a member with the same code can have proposed it.
            boolean fits = isNew && !refused && (sessions.refused() == 0 || failureOf(command.payload()) == null);
            undecided = !fits && !sessions.hasExecuted();
            refused = sessions.refused() > 0;
        }
    }

    void restored() {
        undecided = false;
        if (clockLimiter() == null && sessions.hasReadTable()) {
            foundSessionData("the snapshot", true);
        }
    }

    private void foundSessionData(String where, boolean stops) {
        if (ignoresSessionData) {
            return;
        }
        String text = where + " was written with sessions, but the state machine has none, so it can lose data. Wrap"
                + " it in a SessionStateMachine again. If it reads this format itself, or the data is not needed,"
                + " create " + marks.describe(Mark.NO_SESSIONS) + ", and restart the node";
        if (stops) {
            throw new UnusableStateException("Cannot run without sessions: " + text);
        }
        ignoresSessionData = true;
        LOG.warn(inGroup("{}"), text);
    }

    private void codecFailed(Throwable why) {
        if (Long.bitCount(++codecFailures) == 1) {
            LOG.warn(
                    inGroup("the ResultCodec has failed {} times, so repeated commands lose their results."
                            + " Correct the codec"),
                    codecFailures,
                    why);
        }
    }

    /** Warns of refused commands after the replay of the log, and again when their number has doubled. */
    void reportRefusals(long appliedIndex) {
        if (sessions.refused() > 2 * reportedRefusals && appliedIndex >= lastAtStart && !undecided) {
            reportedRefusals = sessions.refused();
            LOG.warn(
                    inGroup("{} commands in the log have no session, and have no effect. If the group has run without"
                            + " sessions, their data is missing: see \"Add sessions to existing data\" in the manual"),
                    reportedRefusals);
            if (!sessions.hasExecuted()) {
                // The next start would otherwise reject this log.
                marks.write(Mark.SESSIONS.name(), true);
            }
        }
    }

    /** Returns whether the state may lack data, so that it must serve no read and no snapshot. */
    boolean isInDoubt() {
        return undecided && refused;
    }

    /** Stops a node that is still in doubt when it has applied all committed entries. A read shows that index. */
    void resolveDoubt(boolean hasCaughtUp, long nowNanos) {
        if (hasCaughtUp) {
            throw new UnusableStateException(unusable(sessions.refused()));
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
