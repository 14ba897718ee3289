package io.jangada.node.apply;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.BatchingStateMachine;
import io.jangada.api.StateMachine;
import io.jangada.api.Timers;
import io.jangada.api.Witness;
import io.jangada.api.error.CommandRejectedException;
import io.jangada.api.error.NodeFailedException;
import io.jangada.api.error.RaftException;
import io.jangada.api.internal.EpochNumbering;
import io.jangada.api.internal.SessionListener;
import io.jangada.core.membership.GroupRelation;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipCodec;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.node.thread.UserCalls;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns entries and snapshots into calls of the state machine. Only for the thread of the {@link Applier}.
 *
 * @param <R> the result of a command
 */
final class MachineCalls<R> {
    private static final Logger LOG = LoggerFactory.getLogger(MachineCalls.class);
    private static final String RESTART_FIRST =
            "First restart only this node: that suffices after a temporary cause, such as an I/O error.";

    private final StateMachine<R> stateMachine;

    /** The same state machine if it applies batches, otherwise null. */
    private final @Nullable BatchingStateMachine<R> batching;

    private final UserCalls calls;
    private final WaitingRequests<R> requests;
    private final StateRestorer restorer;
    private final List<Entry> held = new ArrayList<>();
    private final EntrySkips skips;
    private final SessionChecks sessions;
    private final SnapshotTrigger trigger;
    private @Nullable String failedCall;
    /** The latest command of the current batch, and the number of its commands. */
    private @Nullable Entry lastCommand;

    private int batchCommands;
    private boolean timerFails;
    private volatile long nextTimerMillis = Timers.NEVER;

    MachineCalls(
            StateMachine<R> stateMachine,
            UserCalls calls,
            WaitingRequests<R> requests,
            StateRestorer restorer,
            EntrySkips skips,
            SessionChecks sessions,
            SnapshotTrigger trigger) {
        this.sessions = sessions;
        this.trigger = trigger;
        this.skips = skips;
        this.restorer = restorer;
        this.stateMachine = stateMachine;
        this.batching = stateMachine instanceof BatchingStateMachine<R> same ? same : null;
        this.calls = calls;
        this.requests = requests;
    }

    /** Returns whether there is no state. Thread-safe. */
    boolean isWitness() {
        return stateMachine instanceof Witness;
    }

    long numberOfEpoch(long start) {
        return stateMachine instanceof EpochNumbering own ? own.numberOfEpoch(start) : start;
    }

    /** Returns the time of the earliest timer after the latest batch. Thread-safe. */
    long nextTimerMillis() {
        return nextTimerMillis;
    }

    /** Calls {@link StateMachine#validateProposal}, and returns its rejection or null. Thread-safe. */
    @Nullable
    RaftException rejection(byte[] command) {
        try {
            stateMachine.validateProposal(command);
            return sessions.rejection(command);
        } catch (Throwable e) {
            return new CommandRejectedException("StateMachine.validateProposal rejects the command: " + e, e);
        }
    }

    /** Describes the exception that stops the node, with the remedy. */
    String describeFailure(Throwable why, long nextIndex) {
        if (why instanceof NodeFailedException) {
            return "its state machine has failed for a reason other than an entry";
        }
        if (failedCall != null) {
            return failedCall;
        }
        if (why instanceof EpochSnapshot.UnsupportedException) {
            return "it cannot start an epoch";
        }
        if (why instanceof UnusableStateException) {
            return "its state differs from that of its group";
        }
        String call = calls.lastFailed(why);
        return call == null
                ? "entry " + nextIndex + " could not be applied"
                : call + " failed, so the state may be wrong. Remove the cause, and restart the node";
    }

    /**
     * Records a call that blocks as a failure, and returns how to skip its command, or "". Only for a thread that has
     * borrowed the applier.
     */
    String blockedIn(UserCalls.Call call) {
        boolean single = call.what().equals("StateMachine.apply") || batchCommands == 1;
        Entry last = lastCommand;
        return last != null && call.what().contains("StateMachine.apply")
                ? " " + skips.blockedAt(single ? last : null, last) + "."
                : "";
    }

    /** Returns whether commands wait for the rest of their batch. */
    boolean holdsCommands() {
        return !held.isEmpty();
    }

    /** Applies an entry, now or in {@link #applyHeld}. */
    void apply(Entry entry) throws IOException {
        if (isWitness() || skips.apply(entry)) {
            return;
        }
        if (entry.type() == EntryType.COMMAND) {
            lastCommand = entry;
            batchCommands++;
        }
        if (entry.type() == EntryType.RESTORE || restorer.isOpen()) {
            restorer.apply(entry);
        }
        if (entry.type() != EntryType.COMMAND) {
            applyHeld();
            sessions.appliedOther(entry);
            applyOther(entry);
        } else if (batching == null) {
            requests.applied(entry, applyCommand(entry));
            sessions.applied(entry);
        } else {
            held.add(entry);
        }
    }

    private R applyCommand(Entry entry) {
        calls.begin("StateMachine.apply");
        SessionListener.Current.set(sessions);
        try {
            return stateMachine.apply(entry.index(), entry.term(), entry.payload());
        } catch (NodeFailedException e) {
            throw e;
        } catch (Throwable e) {
            failed(
                    "threw an exception on the command at index " + entry.index() + " (term " + entry.term() + ", "
                            + entry.payload().length + " bytes) in StateMachine.apply",
                    entry,
                    entry);
            throw e;
        } finally {
            SessionListener.Current.clear();
            calls.end();
        }
    }

    void applyHeld() {
        if (batching == null || held.isEmpty()) {
            return;
        }
        List<Entry> commands = List.copyOf(held);
        held.clear();
        int next = 0;
        for (R result : applyAll(batching, commands)) {
            Entry command = commands.get(next++);
            requests.failReplaced(command.index() - 1);
            requests.applied(command, result);
            sessions.applied(command);
        }
    }

    private List<R> applyAll(BatchingStateMachine<R> target, List<Entry> commands) {
        calls.begin("BatchingStateMachine.applyAll");
        SessionListener.Current.set(sessions);
        try {
            List<R> results = target.applyAll(commands);
            if (results.size() != commands.size()) {
                throw new IllegalStateException("applyAll returned " + results.size() + " results for "
                        + commands.size() + " commands. Return one result for each command");
            }
            return results;
        } catch (NodeFailedException e) {
            throw e;
        } catch (Throwable e) {
            failed(
                    "failed on one of the " + commands.size() + " commands from index "
                            + commands.get(0).index() + " in applyAll",
                    commands.size() == 1 ? lastCommand : null,
                    commands.get(commands.size() - 1));
            throw e;
        } finally {
            SessionListener.Current.clear();
            calls.end();
        }
    }

    private void failed(String how, @Nullable Entry command, Entry last) {
        failedCall = "the state machine " + how + ". " + RESTART_FIRST + " The command is committed, so every node"
                + " applies it, and again at each start. If later versions know the command, upgrade this node."
                + " Otherwise correct the state machine so that it returns a result for this command, the same on all"
                + " nodes, and restart all nodes with it. " + skips.failedAt(command, last);
    }

    private void applyOther(Entry entry) {
        if (entry.type() == EntryType.MEMBERSHIP) {
            Membership membership = MembershipCodec.decode(entry.payload());
            long before = trigger.identityBefore(entry.index());
            if (GroupRelation.between(before, membership.identity()) == GroupRelation.SUCCESSOR) {
                call(
                        "StateMachine.groupRecovered",
                        entry,
                        () -> stateMachine.groupRecovered(entry.index(), entry.term()));
            }
            call(
                    "StateMachine.membershipApplied",
                    entry,
                    () -> stateMachine.membershipApplied(entry.index(), entry.term(), membership));
        }
        OptionalLong epoch = entry.noticedEpoch();
        if (epoch.isPresent()) {
            call(
                    "StateMachine.epochStarted",
                    entry,
                    () -> stateMachine.epochStarted(entry.index(), entry.term(), epoch.getAsLong()));
        }
        OptionalLong time = entry.epochMillis();
        if (time.isPresent()) {
            call(
                    "StateMachine.timeReached",
                    entry,
                    () -> stateMachine.timeReached(entry.index(), entry.term(), time.getAsLong()));
        }
    }

    private void call(String name, Entry entry, Runnable call) {
        calls.begin(name);
        try {
            call.run();
        } catch (Throwable e) {
            String skip = trigger.epoch().isAwaitedIn(entry.term())
                    ? "A skip is impossible, because the group starts an epoch"
                    : skips.failedAt(entry, entry);
            failedCall = name + " threw an exception on entry " + entry.index() + ", so the state may be wrong. "
                    + RESTART_FIRST + " Otherwise correct the state machine. " + skip
                    + (entry.epochMillis().isPresent() ? ". Its timers then run at a later entry" : "");
            throw e;
        } finally {
            calls.end();
        }
    }

    /** Ends the batch at this index and term, after {@link #applyHeld}. Returns whether the next timer is earlier. */
    boolean endBatch(long index, long term) {
        calls.begin("StateMachine.batchApplied");
        try {
            sessions.listenDuring(() -> stateMachine.batchApplied(index, term));
        } catch (Throwable e) {
            Entry last = lastCommand;
            failedCall = "StateMachine.batchApplied or commit failed at index " + index + ", so the state may be wrong."
                    + " Remove the cause, and restart only this node"
                    + (last == null
                            ? ""
                            : ". If it fails again, a command may be the cause. "
                                    + skips.failedAt(batchCommands == 1 ? last : null, last));
            throw e;
        } finally {
            calls.end();
        }
        lastCommand = null;
        batchCommands = 0;
        long previous = nextTimerMillis;
        nextTimerMillis = askForTimer();
        return nextTimerMillis < previous;
    }

    private long askForTimer() {
        calls.begin("StateMachine.nextTimerMillis");
        try {
            long next = stateMachine.nextTimerMillis();
            timerFails = false;
            return next;
        } catch (Throwable e) {
            if (!timerFails) {
                LOG.warn(inGroup("StateMachine.nextTimerMillis failed. No timer runs until a later call succeeds"), e);
            }
            timerFails = true;
            return Timers.NEVER;
        } finally {
            calls.end();
        }
    }

    void restore(SnapshotMeta snapshot) throws IOException {
        int magic = 0;
        sessions.restoring();
        if (!isWitness()) {
            SessionListener.Current.set(sessions);
            try {
                magic = restorer.restore(snapshot);
            } finally {
                SessionListener.Current.clear();
            }
        }
        sessions.restored(magic);
    }
}
