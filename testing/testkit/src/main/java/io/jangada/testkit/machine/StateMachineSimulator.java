package io.jangada.testkit.machine;

import static java.util.Objects.requireNonNull;

import io.jangada.api.StateMachine;
import io.jangada.core.config.Limits;
import io.jangada.testkit.check.SafetyViolation;
import io.jangada.testkit.sim.FaultPlan;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.sim.SimReport;
import io.jangada.testkit.sim.Simulation;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Searches for bugs of a state machine that make replicas differ, such as the use of a clock, a dependence on the order
 * of a hash table, or a field that is missing in snapshots.
 *
 * <pre>{@code
 * StateMachineSimulator.of(Inventory::new, random -> new byte[] {(byte) random.nextInt(10)})
 *         .invariant(inventory -> inventory.total() >= 0)
 *         .run();
 * }</pre>
 *
 * <p>Each run simulates a cluster of real nodes in one thread, with random commands, crashes, network failures,
 * membership changes and snapshots. Nodes apply their logs again and restore snapshots all the time. All nodes must
 * return the same result for each command and have the same state after it. The seed determines the whole run, except
 * for bugs that depend on the real time or on identity hash codes.
 *
 * <p>If the state machine is a {@code SessionStateMachine}, create commands for the state machine inside it. The
 * simulator opens sessions, sends the commands through them, and repeats some.
 *
 * <p>Each new state machine must be empty. If it keeps its state in a database, set a {@link #view}.
 *
 * @param <R> the result of a command
 * @param <M> the state machine
 */
public final class StateMachineSimulator<R extends @Nullable Object, M extends StateMachine<R>> {
    private static final int DEFAULT_RUNS = 10;
    /** The mean number of proposed commands in a run. */
    private static final int COMMANDS = 200;

    private final Supplier<? extends M> stateMachine;
    private final Function<? super Random, byte[]> commands;
    private Predicate<? super M> invariant = state -> true;
    private @Nullable Supplier<? extends StateMachine<R>> model;
    private @Nullable Function<? super M, ?> view;

    private StateMachineSimulator(Supplier<? extends M> stateMachine, Function<? super Random, byte[]> commands) {
        this.stateMachine = requireNonNull(stateMachine, "stateMachine");
        this.commands = requireNonNull(commands, "commands");
    }

    /**
     * Returns a simulator.
     *
     * @param stateMachine creates a new, empty state machine
     * @param commands returns the next command. For repeatable runs, it uses no other source of random numbers
     */
    public static <R extends @Nullable Object, M extends StateMachine<R>> StateMachineSimulator<R, M> of(
            Supplier<? extends M> stateMachine, Function<? super Random, byte[]> commands) {
        return new StateMachineSimulator<>(stateMachine, commands);
    }

    /** Sets a condition that must hold in each state. It can also throw an exception, for example from an assertion. */
    public StateMachineSimulator<R, M> invariant(Predicate<? super M> condition) {
        invariant = requireNonNull(condition, "condition");
        return this;
    }

    /**
     * Compares the result of this function in place of the fields, such as the rows of a database. The simulator then
     * also closes each state machine that is {@link AutoCloseable}, even inside sessions.
     */
    public StateMachineSimulator<R, M> view(Function<? super M, ?> state) {
        view = requireNonNull(state, "state");
        return this;
    }

    /** Sets a simpler state machine that must return the same result for each command. */
    public StateMachineSimulator<R, M> model(Supplier<? extends StateMachine<R>> simpler) {
        model = requireNonNull(simpler, "simpler");
        return this;
    }

    /** Runs the seeds 1 to {@value #DEFAULT_RUNS}. */
    public SimulationSummary run() {
        return run(1, DEFAULT_RUNS);
    }

    /** Runs one seed, to repeat a failure. */
    public SimulationSummary run(long seed) {
        return run(seed, 1);
    }

    /**
     * Runs a number of seeds.
     *
     * @throws AssertionError at the first failure, with the seed, the difference and the last commands
     * @throws IllegalStateException if the commands have no effect, so that nothing was tested
     */
    public SimulationSummary run(long firstSeed, int count) {
        if (count < 1) {
            throw new IllegalArgumentException("count is " + count + "; it must be at least 1");
        }
        SimulationSummary total = SimulationSummary.NONE;
        CommandEffects effects = new CommandEffects();
        for (long seed = firstSeed; seed < firstSeed + count; seed++) {
            total = total.plus(runOne(seed, effects));
        }
        if (!effects.any()) {
            throw new IllegalStateException("None of " + total.commands() + " commands took effect, so nothing was"
                    + " tested: the state never changed, and " + effects.describeResults()
                    + ". Create commands that the state machine accepts, or set a view() of its state");
        }
        return total;
    }

    private SimulationSummary runOne(long seed, CommandEffects effects) {
        Supplier<? extends StateMachine<R>> simpler = model;
        ReplicaLedger<R, M> ledger = new ReplicaLedger<>(
                invariant,
                simpler == null ? null : simpler.get(),
                new SessionClients(new SimRandom(seed).fork("sessions of the user")),
                effects,
                view);
        FaultPlan plan = MachinePlan.of(seed);
        SimulatedReplicas<R, M> replicas =
                new SimulatedReplicas<>(stateMachine, ledger, commands, seed, plan.chaosNanos() / COMMANDS);
        SimReport report;
        try {
            report = Simulation.run(seed, plan, replicas, replicas);
        } finally {
            ledger.closeAll();
        }
        ReplicaLedger.Failure failure = ledger.failure();
        if (failure != null) {
            throw new AssertionError(
                    "seed " + seed + ": " + failure.message() + "\nTo repeat this, call run(" + seed + "L).",
                    failure.cause());
        }
        SafetyViolation violation = report.violation();
        if (violation != null) {
            throw new AssertionError(
                    "seed " + seed + ": the replicas were equal, but the simulated cluster failed: "
                            + violation.getMessage() + "\nTo repeat this, call run(" + seed + "L).",
                    violation);
        }
        if (ledger.summary().commands() == 0) {
            throw new IllegalStateException("seed " + seed + ": no command took effect, so nothing was tested. "
                    + advice(ledger.lastRejection()));
        }
        return ledger.summary();
    }

    private static String advice(@Nullable Object lastRejection) {
        if (lastRejection instanceof Throwable) {
            return "validateProposal threw " + lastRejection + ". Create commands that it accepts";
        }
        return lastRejection == null
                ? "The nodes rejected all commands. Create commands of at most "
                        + (Limits.DEFAULT.maxCommandBytes() - 1) + " bytes"
                : "The last reply of the sessions was " + lastRejection
                        + ". Create commands for the state machine inside the sessions, without SessionCommand";
    }
}
