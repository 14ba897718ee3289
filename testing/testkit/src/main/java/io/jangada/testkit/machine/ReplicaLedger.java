package io.jangada.testkit.machine;

import io.jangada.api.StateMachine;
import io.jangada.api.internal.NoSessionException;
import io.jangada.api.internal.SessionListener;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import io.jangada.testkit.state.MachineState;
import io.jangada.testkit.state.StateDifferences;
import io.jangada.testkit.state.StateText;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The results and states of all replicas in one run. The first replica that applies an entry determines what the others
 * must return.
 *
 * <p>At the first failure, an exception stops the replica, which ends the simulation.
 */
final class ReplicaLedger<R, M extends StateMachine<R>> {
    private static final int SHOWN_COMMANDS = 10;
    /** A state with more lines is compared only after some entries. */
    private static final int LARGE_STATE = 500;

    /** An entry with a command of the user. */
    record Entry(long index, long term, String command) {
        @Override
        public String toString() {
            return "entry " + index + ", command " + command;
        }
    }

    /** The first failure of a run. */
    record Failure(String message, @Nullable Throwable cause) {}

    /** Stops a node after a failure. It has no stack trace, because the node logs it. */
    private static final class SimulationEnded extends RuntimeException {
        private static final long serialVersionUID = 1L;

        SimulationEnded() {
            super("the simulator has found a failure and ends the simulation", null, false, false);
        }
    }

    /** Text about a replica at one entry. */
    private record Seen(String replica, SortedMap<String, String> lines) {}

    private final Predicate<? super M> invariant;
    private final @Nullable StateMachine<R> model;
    private final TreeMap<Long, Entry> entries = new TreeMap<>();
    private final Map<Long, Seen> results = new HashMap<>();
    private final Map<Long, Seen> states = new HashMap<>();
    private final SessionClients sessions;
    private final CommandEffects effects;
    private final @Nullable Function<? super M, ?> view;
    private final Map<String, M> open = new TreeMap<>();
    private long executed;
    private @Nullable Object lastRejection;
    private long interval = 1;
    private long starts;
    private long restored;
    private long lastOtherIndex;
    private @Nullable Failure failure;

    ReplicaLedger(
            Predicate<? super M> invariant,
            @Nullable StateMachine<R> model,
            SessionClients sessions,
            CommandEffects effects,
            @Nullable Function<? super M, ?> view) {
        this.view = view;
        this.sessions = sessions;
        this.effects = effects;
        this.invariant = invariant;
        this.model = model;
    }

    @Nullable
    Failure failure() {
        return failure;
    }

    SimulationSummary summary() {
        return new SimulationSummary(1, executed, starts, restored);
    }

    SessionClients sessions() {
        return sessions;
    }

    /** Returns the latest reply of sessions to a command that was not executed, or null if there is none. */
    @Nullable
    Object lastRejection() {
        return lastRejection;
    }

    /** Records the first failure with the commands up to this entry. */
    private void fail(long index, String message, @Nullable Throwable cause) {
        if (failure == null) {
            List<String> last = entries.headMap(index, true).descendingMap().values().stream()
                    .limit(SHOWN_COMMANDS)
                    .map(Entry::toString)
                    .collect(Collectors.toList());
            Collections.reverse(last);
            failure = new Failure(message + "\nThe last commands were:\n  " + String.join("\n  ", last), cause);
        }
    }

    private void stopIfFailed() {
        if (failure != null) {
            throw new SimulationEnded();
        }
    }

    /** Calls the state machine of the user. An exception is a failure. */
    <T> T watch(String what, Callable<T> call) {
        // The simulator detects sessions by commands without one, whose log a node would reject.
        SessionListener.Current.clear();
        try {
            return call.call();
        } catch (Exception | Error e) {
            fail(Long.MAX_VALUE, what + ": " + e, e);
            throw new SimulationEnded();
        }
    }

    void started(String node, M stateMachine) {
        starts++;
        close(open.put(node, stateMachine));
        if (stateMachine.lastApplied() != 0) {
            fail(
                    0,
                    node + " has started with a state that is not empty. Keep state machines in memory, or give each"
                            + " one new storage. Use TestCluster for restarts with stored data",
                    null);
        }
        stopIfFailed();
        if (starts == 1) {
            effects.state(watch(node + " cannot describe its empty state", () -> stateOf(stateMachine)));
        }
    }

    private Optional<SortedMap<String, String>> stateOf(M stateMachine) {
        if (view == null) {
            return MachineState.of(stateMachine);
        }
        try {
            return Optional.of(StateText.ofView(view.apply(stateMachine)));
        } catch (RuntimeException | Error e) {
            fail(Long.MAX_VALUE, "the view of the state fails: " + e, e);
            return Optional.empty();
        }
    }

    void closeAll() {
        open.values().forEach(this::close);
    }

    private void close(@Nullable Object stateMachine) {
        try {
            if (stateMachine instanceof SessionStateMachine<?> wrapper) {
                close(wrapper.wrapped());
            } else if (view != null && stateMachine instanceof AutoCloseable closeable) {
                closeable.close();
            }
        } catch (Exception e) {
            fail(Long.MAX_VALUE, "the state machine cannot be closed: " + e, e);
        }
    }

    /** Returns whether a node would propose the command. The reply to a command without a session opens sessions. */
    boolean accepts(M stateMachine, byte[] command) {
        try {
            stateMachine.validateProposal(command);
            return true;
        } catch (Exception | Error e) {
            lastRejection = e;
            return e instanceof NoSessionException;
        }
    }

    void restored() {
        restored++;
    }

    /** Compares the result of a command with that of the other replicas and of the model. */
    void applied(String replica, Entry entry, byte[] command, @Nullable R result) {
        if (result instanceof SessionReply.ResultLost<?> lost) {
            fail(entry.index(), replica + " cannot repeat " + entry + ": " + lost.detail(), null);
        }
        if (entries.putIfAbsent(entry.index(), entry) == null) {
            if (sessions.applied(result)) {
                executed++;
                effects.result(StateText.of(SessionClients.unwrap(result)));
            } else {
                lastRejection = result;
            }
            if (model != null) {
                applyTo(model, entry, command);
            }
        }
        compareResult(replica, entry, result);
        stopIfFailed();
    }

    /** Applies an entry with a membership or a time to a replica, and once to the model. */
    void applyOther(String replica, long index, M stateMachine, Consumer<StateMachine<R>> call) {
        watch(replica + " cannot apply entry " + index, Executors.callable(() -> call.accept(stateMachine)));
        StateMachine<R> simpler = model;
        if (simpler != null && index > lastOtherIndex) {
            lastOtherIndex = index;
            watch("the model cannot apply entry " + index, Executors.callable(() -> call.accept(simpler)));
        }
    }

    private void applyTo(StateMachine<R> simpler, Entry entry, byte[] command) {
        R expected =
                watch("the model cannot apply " + entry, () -> simpler.apply(entry.index(), entry.term(), command));
        compareResult("the model", entry, expected);
    }

    private void compareResult(String source, Entry entry, @Nullable R result) {
        StateText.of(SessionClients.unwrap(result))
                .ifPresent(text ->
                        compare("the results differ at " + entry, results, entry.index(), new Seen(source, text)));
    }

    /** Checks the state of a replica after this entry. */
    void check(String replica, long index, M stateMachine) {
        if (index % interval == 0) {
            checkLast(replica, index, stateMachine);
        }
        stopIfFailed();
    }

    /** Checks a state, but does not stop the replica after a failure. */
    void checkLast(String replica, long index, M stateMachine) {
        String where = entries.containsKey(index) ? "after " + entries.get(index) : "after entry " + index;
        Optional<SortedMap<String, String>> readable = stateOf(stateMachine);
        effects.state(readable);
        SortedMap<String, String> state = readable.orElseGet(TreeMap::new);
        interval = Math.max(interval, 1 + state.size() / LARGE_STATE);
        compare("the states differ " + where, states, index, new Seen(replica, state));
        try {
            if (!invariant.test(stateMachine)) {
                fail(index, "the invariant does not hold on " + replica + " " + where + "\n  " + text(state), null);
            }
        } catch (RuntimeException | Error e) {
            fail(index, "the invariant fails on " + replica + " " + where + ": " + e + "\n  " + text(state), e);
        }
    }

    private static String text(SortedMap<String, String> state) {
        return state.entrySet().stream()
                .limit(20)
                .map(line -> line.getKey() + ": " + line.getValue())
                .collect(Collectors.joining("\n  "));
    }

    private void compare(String what, Map<Long, Seen> known, long index, Seen seen) {
        Seen first = known.putIfAbsent(index, seen);
        if (first != null && !first.lines().equals(seen.lines())) {
            // A node can differ from its own state before a restart.
            String other = first.replica().equals(seen.replica()) ? first.replica() + " earlier" : first.replica();
            SortedMap<String, SortedMap<String, String>> both = new TreeMap<>();
            both.put(other, first.lines());
            both.put(seen.replica(), seen.lines());
            fail(index, what + "\n  " + String.join("\n  ", StateDifferences.between(both)), null);
        }
    }
}
