package io.jangada.node.apply;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.ReadLevel;
import io.jangada.api.StateMachine;
import io.jangada.api.internal.NoSessionException;
import io.jangada.api.internal.SessionFormat;
import io.jangada.api.internal.SessionListener;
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
 * The only part of the node that knows sessions (decision 0011). It detects data from before the state machine got or
 * lost its sessions, and tracks their time. Only for the thread of the {@link Applier}, except where noted.
 *
 * <p>Sessions refuse the commands of a log without sessions, which would lose their data. But a group with sessions
 * also logs the commands that it refuses, up to release 0.5.0 or if a wrapper omits the validation. So a log with
 * refused commands is unusable only if no session has executed a command, and this node must not add one before it
 * knows that. The first executed command is recorded in the folder. Without that record, the node examines its log.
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
        /** The sessions have refused commands, and executed none. Proposals wait; see {@link ApplyMode#DOUBT}. */
        IN_DOUBT,
        ACCEPTED
    }

    private final StateMachine<?> machine;
    private final Inbox<?> inbox;
    private final FolderMarks marks;
    private final long lastAtStart;

    private final SessionOrder order = new SessionOrder();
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
    private long reportedRefusals;
    private long codecFailures;
    private boolean ignoresSessionData;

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
                List<Entry> commands = entries.stream()
                        .filter(entry -> entry.type() == EntryType.COMMAND)
                        .toList();
                if (entries.isEmpty() || commands.stream().anyMatch(SessionFormat::isExecute)) {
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

    /** Returns whether the state machine has sessions that do not keep the order of their commands. Thread-safe. */
    public boolean needsUpgrade() {
        return order.isMissing() || (hasSessions && !order.isKept());
    }

    @Override
    public boolean agreeOnOrder(boolean keepsOrder) {
        boolean wasNeeded = needsUpgrade();
        order.reported(keepsOrder);
        if (!wasNeeded && needsUpgrade()) {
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
        refusals++;
    }

    /** Checks a command that the state machine has applied. */
    void applied(Entry command) {
        boolean isNew = command.index() > lastAtStart;
        if (!hasSessions) {
            if (SessionFormat.isExecute(command)) {
                // Any client can send such bytes, so they do not stop a running group.
                foundSessionData("the command at index " + command.index(), !isNew);
            }
            return;
        }
        if (verdict != Verdict.ACCEPTED) {
            // If the validation accepts a refused command, a member with the same code can have proposed it.
            boolean fits = isNew && !isInDoubt() && (refusals == 0 || failureOf(command.payload()) == null);
            verdict = fits || hasExecuted ? Verdict.ACCEPTED : refusals > 0 ? Verdict.IN_DOUBT : Verdict.UNKNOWN;
        }
        if (!isRecorded && hasExecuted && SessionFormat.isExecute(command)) {
            isRecorded = true;
            // If a crash loses the file, the next start finds this command in the log.
            marks.later(() -> marks.write(Mark.SESSIONS.name(), true));
        }
    }

    /** Checks a restored snapshot that starts with these four bytes. */
    void restored(int magic) {
        verdict = Verdict.ACCEPTED;
        if (!hasSessions && magic == SessionFormat.TABLE_MAGIC) {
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

    /** Warns of refused commands after the replay of the log, and again when their number has doubled. */
    void reportRefusals(long appliedIndex) {
        if (refusals > 2 * reportedRefusals && appliedIndex >= lastAtStart && verdict == Verdict.ACCEPTED) {
            reportedRefusals = refusals;
            LOG.warn(
                    inGroup("{} commands in the log have no session, and have no effect. If the group has run without"
                            + " sessions, their data is missing: see \"Add sessions to existing data\" in the manual"),
                    reportedRefusals);
            if (!hasExecuted) {
                // The next start would otherwise reject this log.
                marks.write(Mark.SESSIONS.name(), true);
            }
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
