package io.jangada.testkit.machine;

import static java.util.Objects.requireNonNull;

import io.jangada.api.StateMachine;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.sim.LocalNodeProcess;
import io.jangada.testkit.sim.Machine;
import io.jangada.testkit.sim.Scheduler;
import io.jangada.testkit.sim.SimLoad;
import io.jangada.testkit.sim.SimProcess;
import io.jangada.testkit.sim.SimRandom;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Adds the state machine of the user to each simulated node, and proposes its commands at random nodes. */
final class SimulatedReplicas<R, M extends StateMachine<R>> implements SimProcess.Factory, SimLoad {
    /** The number of commands that a run executes at least, even if faults have prevented all earlier ones. */
    private static final int MIN_COMMANDS = 10;

    private static final int MAX_LATE_ROUNDS = 20;

    private record Replica<R, M extends StateMachine<R>>(CheckedMachine<R, M> stateMachine, SimProcess process) {}

    private final Supplier<? extends M> stateMachines;
    private final ReplicaLedger<R, M> ledger;
    private final Function<? super Random, byte[]> commands;
    private final Random commandRandom;
    private final SimRandom chance;
    /** The mean time between two commands. */
    private final long pauseNanos;
    /** The latest process of each node. One that has stopped never answers. */
    private final Map<NodeId, Replica<R, M>> replicas = new TreeMap<>();

    private @Nullable Scheduler scheduler;
    private boolean healed;
    private int lateRounds;

    SimulatedReplicas(
            Supplier<? extends M> stateMachines,
            ReplicaLedger<R, M> ledger,
            Function<? super Random, byte[]> commands,
            long seed,
            long pauseNanos) {
        this.stateMachines = stateMachines;
        this.ledger = ledger;
        this.commands = commands;
        this.commandRandom = new Random(seed);
        this.chance = new SimRandom(seed).fork("commands of the user");
        this.pauseNanos = pauseNanos;
    }

    @Override
    public SimProcess start(Machine machine) {
        NodeId id = machine.config().self();
        M tested = ledger.watch(
                "the state machine cannot be created",
                () -> requireNonNull(stateMachines.get(), "the new state machine"));
        CheckedMachine<R, M> checked = new CheckedMachine<>("node " + id, machine.stateMachine(), tested, ledger);
        SimProcess process = LocalNodeProcess.start(machine.withStateMachine(checked));
        replicas.put(id, new Replica<>(checked, process));
        return process;
    }

    @Override
    public void start(Scheduler time) {
        scheduler = time;
        proposeLater();
    }

    private void proposeLater() {
        requireNonNull(scheduler).after(1 + chance.exponential(pauseNanos), () -> {
            if (!healed) {
                propose(chance.pick(List.copyOf(replicas.values())));
                proposeLater();
            }
        });
    }

    private void propose(Replica<R, M> replica) {
        byte[] command = requireNonNull(commands.apply(commandRandom), "the next command");
        byte[] encoded = ledger.sessions().encode(command);
        if (ledger.accepts(replica.stateMachine().tested, encoded)) {
            replica.process().node().propose(CheckedMachine.encode(encoded));
        }
    }

    @Override
    public void healed() {
        healed = true;
    }

    /** Called when all members have applied the same entries. */
    @Override
    public String reasonToWait() {
        if (ledger.summary().commands() < MIN_COMMANDS && lateRounds < MAX_LATE_ROUNDS) {
            lateRounds++;
            replicas.values().forEach(this::propose);
            return "too few commands of the user have been executed";
        }
        replicas.values().forEach(replica -> replica.stateMachine().checkAtRest());
        return "";
    }
}
