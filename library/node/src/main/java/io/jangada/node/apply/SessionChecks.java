package io.jangada.node.apply;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.ReadLevel;
import io.jangada.api.StateMachine;
import io.jangada.api.error.CommandRejectedException;
import io.jangada.api.error.RaftException;
import io.jangada.api.internal.NoSessionException;
import io.jangada.api.internal.SessionFormat;
import io.jangada.api.internal.SessionListener;
import io.jangada.api.internal.UpgradeHold;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The only part of the node that knows sessions (decisions.md). It detects data from before the state machine got or
 * lost its sessions, and tracks their time. Only for the thread of the {@link Applier}, except where noted.
 *
 * <p>Sessions refuse the commands of a log without sessions, which would lose their data. A group with sessions can log
 * such commands too, up to release 0.5.0 or if a wrapper omits the validation. They are known to have had no effect
 * only if a session has executed a command before them. Otherwise the node stops, until its owner creates a file. The
 * node creates that file at the first executed command. Without the file, it examines its log.
 */
public final class SessionChecks implements SessionListener {
    private static final Logger LOG = LoggerFactory.getLogger(SessionChecks.class);

    /**
     * The answer to whether the data belongs to a group with sessions. It matters only if the state machine has
     * sessions.
     */
    private enum Verdict {
        /** No applied command shows it yet. Proposals wait until this node has caught up. */
        UNKNOWN,
        /** The sessions have refused a command before executing one. Proposals wait; see {@link ApplyMode#DOUBT}. */
        IN_DOUBT,
        ACCEPTED
    }

    private final StateMachine<?> machine;
    private final Inbox<?> inbox;
    private final FolderMarks marks;
    private final long lastAtStart;
    private final boolean ignoresSessionData;

    private final OrderState order = new OrderState();
    private volatile boolean hasSessions;
    private volatile boolean hasSessionClient;
    private volatile Verdict verdict;
    private volatile long logTimeMillis;
    private volatile long expiryMillis;
    private volatile boolean caughtUp;
    private @Nullable CompletableFuture<?> catchUp;
    private boolean hasExecuted;
    private boolean isRecorded;
    private long refusals;
    private long codecFailures;

    /** True once a command or a snapshot has shown that the state machine has no sessions. */
    private volatile boolean lacksSessions;

    SessionChecks(StateMachine<?> machine, Storage log, StartState start, Inbox<?> inbox, FolderMarks marks) {
        this.machine = machine;
        this.inbox = inbox;
        this.marks = marks;
        this.lastAtStart = log.recovered().lastIndex();
        this.isRecorded = marks.has(Mark.SESSIONS);
        this.ignoresSessionData = marks.has(Mark.NO_SESSIONS);
        // A wrapper can omit either call. A durable state machine may get no other call before a proposal.
        boolean validates = failureOf(new byte[1]) instanceof NoSessionException;
        this.hasSessions = validates;
        SessionListener.Current.set(this);
        try {
            machine.lastApplied();
        } finally {
            SessionListener.Current.clear();
        }
        boolean hasSnapshot = start.recovered().snapshot() != null;
        boolean accepted =
                isRecorded || (hasSnapshot ? start.restore() == null : hasSessions && accepts(log, validates));
        this.verdict = accepted ? Verdict.ACCEPTED : Verdict.UNKNOWN;
    }

    /** Returns whether the log is from a group with sessions. Rejects it if it is unusable. */
    private boolean accepts(Storage log, boolean validates) {
        boolean any = false;
        long plain = 0;
        try {
            for (long next = 1; log.recovered().firstIndex() == 1 && next <= lastAtStart; ) {
                List<Entry> entries = log.read(next, lastAtStart, 1 << 20);
                if (entries.isEmpty()) {
                    return false;
                }
                for (Entry each : entries) {
                    if (each.type() != EntryType.COMMAND) {
                        continue;
                    } else if (plain == 0 && SessionFormat.isExecute(each)) {
                        return true;
                    }
                    any = true;
                    plain += failureOf(each.payload()) instanceof NoSessionException ? 1 : 0;
                }
                next += entries.size();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read the log. Check the disk", e);
        }
        if (plain > 0) {
            throw new IllegalStateException(unusable(plain));
        }
        return any && validates;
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

    /** Returns whether the state machine has sessions. A wrapper can hide them until its first command. Thread-safe. */
    public boolean hasSessions() {
        return hasSessions;
    }

    /** Records a proposal, on the thread of its caller. */
    public void proposed(byte[] command) {
        if (!getsSessionCommands() && SessionFormat.isProposing(command)) {
            hasSessionClient = true;
        }
    }

    /** Returns whether the commands with the format of sessions need the time of the group. Thread-safe. */
    public boolean getsSessionCommands() {
        return hasSessions || hasSessionClient;
    }

    /** Returns whether proposals must wait until this node has applied more entries. Thread-safe. */
    public boolean holdsProposals(long nowNanos) {
        Verdict current = verdict;
        boolean holds = current != Verdict.ACCEPTED && (current == Verdict.IN_DOUBT || !caughtUp);
        if (holds) {
            catchUp(nowNanos);
        }
        return holds || (logTimeMillis == 0 && order.holdsFirstSession(nowNanos));
    }

    /**
     * Chooses between the times of voters that disagree: the earlier one if open sessions use a clock near it. Returns
     * -1 until this node has caught up. Thread-safe.
     */
    public long chooseTime(long earlierMillis, long laterMillis, long nowNanos) {
        if (!caughtUp) {
            catchUp(nowNanos);
            return -1;
        }
        boolean isNearer = logTimeMillis - earlierMillis < laterMillis - logTimeMillis;
        return isNearer && earlierMillis < expiryMillis ? earlierMillis : laterMillis;
    }

    @Override
    public void timeChanged(long logTimeMillis, long expiryMillis) {
        this.logTimeMillis = logTimeMillis;
        this.expiryMillis = expiryMillis;
        hasSessions = true;
    }

    /** Returns whether the sessions do not keep the order of their commands, and may start to. Thread-safe. */
    public boolean needsUpgrade() {
        return (order.isMissing() || (hasSessions && !order.isKept()))
                && !(machine instanceof UpgradeHold hold && hold.holdsUpgrade());
    }

    @Override
    public boolean agreeOnOrder(boolean keepsOrder) {
        order.reported(keepsOrder);
        // The state machine can have ended its hold since the previous call.
        if (needsUpgrade()) {
            inbox.wake();
        }
        return order.isKept();
    }

    /** Follows an applied entry that is no command. */
    void appliedOther(Entry entry) {
        order.applied(entry);
    }

    /** Runs calls of the state machine that store or describe its state, which depends on {@link #agreeOnOrder}. */
    void listenDuring(Runnable calls) {
        SessionListener.Current.set(this);
        try {
            calls.run();
        } finally {
            SessionListener.Current.clear();
        }
    }

    /** Called before a snapshot replaces the state. */
    void restoring() {
        order.stateReplaced();
    }

    @Override
    public void executed() {
        hasExecuted = true;
    }

    @Override
    public void refused() {
        // The file NO_SESSIONS shows that such a command may have been executed, whatever precedes it.
        if (!hasExecuted || refusals > 0 || ignoresSessionData) {
            refusals++;
        }
    }

    /** Checks a command that the state machine has applied. */
    void applied(Entry command) {
        if (!hasSessions) {
            if (SessionFormat.isExecute(command)) {
                foundSessionData("the command at index " + command.index());
            }
            if (!lacksSessions) {
                lacksSessions = true;
            }
            return;
        }
        if (ignoresSessionData && refusals > 0) {
            throw new UnusableStateException("Cannot run with sessions: the command at index " + command.index()
                    + " has no session, so its data would be lost. " + NoSessionException.MIGRATION
                    + ". If the data is not needed, delete " + marks.describe(Mark.NO_SESSIONS));
        }
        if (verdict != Verdict.ACCEPTED) {
            boolean isNew = command.index() > lastAtStart;
            verdict = refusals > 0 ? Verdict.IN_DOUBT : isNew || hasExecuted ? Verdict.ACCEPTED : Verdict.UNKNOWN;
        }
        if (!isRecorded && hasExecuted && !isInDoubt() && SessionFormat.isExecute(command)) {
            isRecorded = true;
            // If a crash loses the file, the next start finds this command in the log.
            marks.later(() -> marks.write(Mark.SESSIONS.name(), true));
        }
    }

    /** Checks a restored snapshot that starts with these four bytes. */
    void restored(int magic) {
        verdict = Verdict.ACCEPTED;
        if (!hasSessions && magic == SessionFormat.TABLE_MAGIC) {
            foundSessionData("the snapshot");
        }
        lacksSessions = !hasSessions;
    }

    private void foundSessionData(String where) {
        if (!ignoresSessionData) {
            throw new UnusableStateException("Cannot run without sessions: " + where + " was written with sessions,"
                    + " but the state machine has none, so it can lose data. Wrap it in a SessionStateMachine again."
                    + " If it reads this format itself, or the data is not needed, create "
                    + marks.describe(Mark.NO_SESSIONS) + ", and restart the node");
        }
    }

    /** Rejects a proposal at which all members would stop, because any client can send its bytes. Thread-safe. */
    @Nullable
    RaftException rejection(byte[] command) {
        return lacksSessions && !hasSessions && !ignoresSessionData && SessionFormat.isExecute(command, Long.MAX_VALUE)
                ? new CommandRejectedException(
                        "The command has the format of a session, but the state machine has no sessions. Wrap it in a"
                                + " SessionStateMachine, or create " + marks.describe(Mark.NO_SESSIONS)
                                + " on each member",
                        new IllegalArgumentException("a command of a session"))
                : null;
    }

    @Override
    public void codecFailed(Throwable why) {
        if (Long.bitCount(++codecFailures) == 1) {
            LOG.warn(
                    inGroup("the ResultCodec has failed {} times, so repeated commands lose their results."
                            + " Correct the codec"),
                    codecFailures,
                    why);
        }
    }

    /** Returns whether the state may lack data, so that it must serve no read and no snapshot. */
    boolean isInDoubt() {
        return verdict == Verdict.IN_DOUBT;
    }

    /** Stops a node that is still in doubt when it has applied all committed entries. A read shows that index. */
    void resolveDoubt(boolean hasCaughtUp, long nowNanos) {
        if (hasCaughtUp) {
            throw new UnusableStateException(unusable(refusals));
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
