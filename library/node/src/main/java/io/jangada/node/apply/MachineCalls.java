package io.jangada.node.apply;

import io.jangada.api.BatchingStateMachine;
import io.jangada.api.StateMachine;
import io.jangada.api.Witness;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipCodec;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.node.thread.UserCalls;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Turns entries and snapshots into calls of the state machine. Only for the thread of the {@link Applier}.
 *
 * @param <R> the result of a command
 */
final class MachineCalls<R> {
    private final StateMachine<R> stateMachine;

    /** The same state machine if it applies batches, otherwise null. */
    private final @Nullable BatchingStateMachine<R> batching;

    private final UserCalls calls;
    private final WaitingRequests<R> requests;
    private final StateRestorer restorer;
    private final List<Entry> held = new ArrayList<>();
    private @Nullable String failedCall;

    MachineCalls(StateMachine<R> stateMachine, UserCalls calls, WaitingRequests<R> requests, StateRestorer restorer) {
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

    /** Describes the commands on which the state machine has failed. */
    Optional<String> failedCall() {
        return Optional.ofNullable(failedCall);
    }

    /** Returns whether commands wait for the rest of their batch. */
    boolean holdsCommands() {
        return !held.isEmpty();
    }

    /** Applies an entry, now or until {@link #endBatch} returns. */
    void apply(Entry entry) throws IOException {
        if (isWitness()) {
            return;
        }
        if (entry.type() == EntryType.RESTORE || restorer.isOpen()) {
            restorer.apply(entry);
        }
        if (entry.type() != EntryType.COMMAND) {
            applyHeld();
            applyOther(entry);
        } else if (batching == null) {
            requests.applied(entry, applyCommand(entry));
        } else {
            held.add(entry);
        }
    }

    private R applyCommand(Entry entry) {
        calls.begin("StateMachine.apply");
        try {
            return stateMachine.apply(entry.index(), entry.term(), entry.payload());
        } catch (Throwable e) {
            failed("threw an exception on the command at index " + entry.index() + " (term " + entry.term() + ", "
                    + entry.payload().length + " bytes)");
            throw e;
        } finally {
            calls.end();
        }
    }

    private void applyHeld() {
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
        }
    }

    private List<R> applyAll(BatchingStateMachine<R> target, List<Entry> commands) {
        calls.begin("BatchingStateMachine.applyAll");
        try {
            List<R> results = target.applyAll(commands);
            if (results.size() != commands.size()) {
                throw new IllegalStateException("applyAll returned " + results.size() + " results for "
                        + commands.size() + " commands. Return one result for each command");
            }
            return results;
        } catch (Throwable e) {
            failed("failed on one of the " + commands.size() + " commands from index "
                    + commands.get(0).index());
            throw e;
        } finally {
            calls.end();
        }
    }

    private void failed(String how) {
        failedCall = "the state machine " + how + ". The command is committed, so every node applies it, and again at"
                + " each start. If later versions know the command, upgrade this node. Otherwise correct the state"
                + " machine so that it returns a result for this command, the same on all nodes, and restart all"
                + " nodes with it";
    }

    private void applyOther(Entry entry) {
        if (entry.type() == EntryType.MEMBERSHIP) {
            Membership membership = MembershipCodec.decode(entry.payload());
            call(
                    "StateMachine.membershipApplied",
                    () -> stateMachine.membershipApplied(entry.index(), entry.term(), membership));
        }
        OptionalLong time = entry.epochMillis();
        if (time.isPresent()) {
            call(
                    "StateMachine.timeReached",
                    () -> stateMachine.timeReached(entry.index(), entry.term(), time.getAsLong()));
        }
    }

    private void call(String name, Runnable call) {
        calls.begin(name);
        try {
            call.run();
        } finally {
            calls.end();
        }
    }

    /** Ends the batch whose last entry has this index and term. Returns the time of the next timer. */
    long endBatch(long index, long term) {
        applyHeld();
        calls.begin("StateMachine.batchApplied");
        try {
            stateMachine.batchApplied(index, term);
            return stateMachine.nextTimerMillis();
        } finally {
            calls.end();
        }
    }

    void restore(SnapshotMeta snapshot) throws IOException {
        if (!isWitness()) {
            restorer.restore(snapshot);
        }
    }
}
