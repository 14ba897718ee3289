package io.jangada.testkit.sim.node;

import io.jangada.api.spi.Clock;
import io.jangada.api.spi.Transport;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.sim.Activity;
import io.jangada.testkit.sim.Deed;
import io.jangada.testkit.sim.FaultPlan;
import io.jangada.testkit.sim.Machine;
import io.jangada.testkit.sim.SimProcess;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.sim.state.ClockErrors;
import io.jangada.testkit.sim.state.SimStateMachine;
import io.jangada.testkit.sim.state.TimerState;
import io.jangada.testkit.sim.world.SimWorld;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The application on the simulated nodes. It uses the features of a node beyond plain writes and reads, as far as the
 * plan has them. Its commands replace some requests of the clients, so they add little to the cost of a simulation.
 */
public final class SimApplication {
    private final SimWorld world;
    private final List<SimNode> nodes;
    private final SimRandom chance;
    private final Consumer<SimNode> lost;
    private final SimProposals proposals;
    private final PipeliningClients pipelines;
    private final SimSessions sessions;
    private final SimMaintenance maintenance;
    private final SimRestores restores;
    /** The latest process of each node. */
    private final Map<NodeId, ObservedProcess> processes = new TreeMap<>();

    private final ClockErrors clocks;
    /** The actions that can replace a request of a client. Frequent ones are in the list several times. */
    private final List<Consumer<ObservedProcess>> turns = new ArrayList<>();

    private boolean stopped;

    /**
     * Creates the application.
     *
     * @param serials returns a new serial number for each command
     * @param lost called after a node has been closed
     */
    SimApplication(
            SimWorld world, List<SimNode> nodes, LongSupplier serials, Consumer<SimNode> lost, SimRestores restores) {
        this.restores = restores;
        this.world = world;
        this.nodes = nodes;
        this.chance = world.chance().fork("application");
        this.lost = lost;
        this.proposals = new SimProposals(world, serials);
        this.pipelines = new PipeliningClients(world, proposals, serials);
        this.sessions = new SimSessions(world, proposals, this::anyProcess);
        this.maintenance = new SimMaintenance(world);
        this.clocks = new ClockErrors(
                world,
                () -> nodes.stream()
                        .anyMatch(node -> node.knownMembership().voters().size() == 1));
        FaultPlan plan = world.plan();
        addTurns(plan.has(Activity.SINGLE_COMMANDS), 4, proposals::proposeOne);
        addTurns(plan.has(Activity.PIPELINES), 12, pipelines::start);
        addTurns(plan.has(Activity.BARRIERS), 4, this::useJob);
        addTurns(plan.has(Activity.TIMERS), 4, this::useTime);
        addTurns(plan.has(Activity.SESSIONS), 8, process -> sessions.act());
        addTurns(plan.has(Activity.BATCHES) || plan.has(Activity.BARRIERS), 2, this::burst);
        addTurns(plan.has(Activity.LISTENERS), 3, process -> process.listeners().change(chance));
        addTurns(plan.has(Activity.LISTENERS), 3, maintenance::inspect);
    }

    private void addTurns(boolean planned, int percent, Consumer<ObservedProcess> action) {
        turns.addAll(Collections.nCopies(planned ? percent : 0, action));
    }

    /** Returns a factory that starts the processes of this factory, and adds the application to each. */
    public SimProcess.Factory observing(SimProcess.Factory factory) {
        return new SimProcess.Factory() {
            @Override
            public SimProcess start(Machine machine) {
                return startOn(machine, factory);
            }

            @Override
            public Transport hostTransport(Transport network) {
                return factory.hostTransport(network);
            }
        };
    }

    private SimProcess startOn(Machine machine, SimProcess.Factory factory) {
        NodeId id = machine.config().self();
        SimNode host =
                nodes.stream().filter(node -> node.id().equals(id)).findFirst().orElseThrow();
        host.stateMachine().timers().expectTimes(clocks::latestMillis);
        SimProcess real = factory.start(machine.withClock(new ObservedClock(id, machine.clock())));
        ObservedProcess process = new ObservedProcess(world, host, machine, real);
        SimComparisons.watch(process);
        process.onNewLeader = () -> ifSupported(stopped ? null : process, this::newLeader);
        ObservedProcess previous = processes.put(id, process);
        if (previous != null) {
            previous.restartReads().check(process);
        }
        return process;
    }

    private void newLeader(ObservedProcess process) {
        useJob(process);
        if (world.plan().has(Activity.BARRIERS)
                && process.node().status().raft().leads()
                && chance.chance(0.5)) {
            proposals.barrier(process, true);
        }
        if (chance.chance(0.5)) {
            pipeline(process.host());
        }
    }

    private void useJob(ObservedProcess process) {
        if (process.job != null) {
            process.job.propose();
        } else if (world.plan().has(Activity.BARRIERS) && chance.chance(0.7)) {
            SimLeaderJob job = new SimLeaderJob(world, process, proposals, chance);
            process.client().whileLeading(job::start);
            process.job = job;
        }
    }

    /** Starts a series of commands at this node, if the plan has such clients. */
    public void pipeline(SimNode node) {
        if (world.plan().has(Activity.PIPELINES)) {
            ifSupported(processes.get(node.id()), pipelines::start);
        }
        world.scheduler().after(0, () -> ifSupported(stopped ? null : processes.get(node.id()), this::useJob));
    }

    /** Requests a leadership transfer at any node, and checks its result. */
    public void requestTransfer(SimNode node, NodeId target) {
        ifSupported(processes.get(node.id()), process -> {
            Duration timeout = Duration.ofNanos(2 * world.plan().timing().electionTimeoutMaxNanos());
            CompletableFuture<NodeId> result = process.client().requestTransfer(target, timeout);
            process.expectEnd("requestTransfer to " + target, result, timeout);
            process.then(result, (leader, failure) -> {
                if (leader != null
                        && !(leader.equals(process.node().status().raft().leader())
                                && (target.isNone() || target.equals(leader)))) {
                    process.report("CallResults", "reports node " + leader + " after a transfer to " + target);
                }
            });
        });
    }

    public void barrier(SimNode node) {
        ifSupported(processes.get(node.id()), process -> proposals.barrier(process, true));
    }

    public void proposeSome(SimNode node) {
        ifSupported(processes.get(node.id()), proposals::burst);
    }

    public void proposeLarge(SimNode node) {
        ifSupported(processes.get(node.id()), pipelines::sendLarge);
    }

    private void useTime(ObservedProcess process) {
        proposals.setTimer(process);
        long startNanos = world.scheduler().now();
        CompletableFuture<Instant> asked = process.client().groupTime();
        process.expectEnd("groupTime", asked, null);
        process.then(asked, (time, failure) -> {
            long earliest = clocks.earliestMillis() - (world.scheduler().now() - startNanos) / 1_000_000;
            if (time != null && (time.toEpochMilli() < earliest || time.toEpochMilli() > clocks.latestMillis())) {
                process.report("TimerPromises", "has the time " + time.toEpochMilli() + ", which too few clocks show");
            }
        });
    }

    /** A clock that records its times. */
    private final class ObservedClock implements Clock {
        private final NodeId id;
        private final Clock real;

        ObservedClock(NodeId id, Clock real) {
            this.id = id;
            this.real = real;
        }

        @Override
        public long nanoTime() {
            return real.nanoTime();
        }

        @Override
        public long epochMillis() {
            long epochMillis = real.epochMillis();
            clocks.read(id, epochMillis);
            return epochMillis;
        }
    }

    void start() {
        repeat(Activity.RECONFIGURATION, 2, maintenance::reconfigure);
        repeat(Activity.EXPORTS, 8, maintenance::export);
        SimComparisons comparisons = new SimComparisons(world, processes);
        repeat(SimStateMachine.isCompared(world.chance()), 2, comparisons::compare);
        repeat(SimStateMachine.isCompared(world.chance()), 3, comparisons::askVersion);
        repeat(Activity.MIXED_VERSIONS, 2, comparisons::askRelease);
        repeat(Activity.RESTORES, 8, restores::save);
        repeat(
                Activity.RESTORES,
                4,
                process -> ifSupported(leaderOr(process), leader -> restores.restore(leader, sessions::addForeignTo)));
        repeat(Activity.CLOSES, 10, this::closeAndRestart);
        repeat(Activity.CLOSES, 10, process -> transferAndClose(leaderOr(process)));
        repeat(
                world.plan().has(Activity.BATCHES) && world.plan().has(Activity.TRANSFERS),
                5,
                process -> transferWithBatches(leaderOr(process)));
    }

    /** Proposes batches that wait for a leadership transfer, so that the next leader gets them in messages. */
    private void transferWithBatches(ObservedProcess process) {
        requestTransfer(process.host(), NodeId.NONE);
        for (int left = 4; left > 0; left--) {
            long delayNanos = chance.between(0, 2 * world.plan().network().minDelayNanos());
            world.scheduler().after(delayNanos, () -> ifSupported(stopped ? null : process, proposals::proposeAll));
        }
    }

    /** Runs an action at a random node, on average once in this number of election timeouts. */
    private void repeat(Activity activity, long timeouts, Consumer<ObservedProcess> action) {
        repeat(world.plan().has(activity), timeouts, action);
    }

    private void repeat(boolean planned, long timeouts, Consumer<ObservedProcess> action) {
        if (planned) {
            long meanNanos = timeouts * world.plan().timing().electionTimeoutMaxNanos();
            world.scheduler().after(1 + chance.exponential(meanNanos), () -> {
                if (!stopped) {
                    ifSupported(anyProcess(), action);
                    repeat(true, timeouts, action);
                }
            });
        }
    }

    /** Ends the workload: no further call is started. */
    void stop() {
        stopped = true;
        sessions.stop();
        pipelines.stop();
    }

    /** Offers the turn of a client at this node. Returns whether the application has used it. */
    boolean takeTurn(SimNode node) {
        int drawn = chance.below(100);
        if (drawn < turns.size()) {
            ifSupported(processes.get(node.id()), turns.get(drawn));
        }
        return drawn < turns.size();
    }

    /**
     * Runs an action if the process is alive. A node of another factory may lack optional methods; {@code Coverage}
     * shows that the production node has all.
     */
    static void ifSupported(@Nullable ObservedProcess process, Consumer<ObservedProcess> action) {
        if (process != null && process.isAlive()) {
            try {
                action.accept(process);
            } catch (UnsupportedOperationException e) {
                process.trace("unsupported");
            }
        }
    }

    private @Nullable ObservedProcess anyProcess() {
        List<ObservedProcess> alive =
                processes.values().stream().filter(ObservedProcess::isAlive).toList();
        List<ObservedProcess> members = alive.stream()
                .filter(process -> world.checks().currentMembership().isMember(process.id()))
                .toList();
        List<ObservedProcess> choices = members.isEmpty() || chance.chance(0.05) ? alive : members;
        return choices.isEmpty() ? null : chance.pick(choices);
    }

    /** Returns mostly a process that considers itself the leader, and otherwise this one. */
    private ObservedProcess leaderOr(ObservedProcess other) {
        List<ObservedProcess> leaders = processes.values().stream()
                .filter(process -> process.isAlive() && process.host().leads())
                .toList();
        return leaders.isEmpty() || chance.chance(0.05) ? other : chance.pick(leaders);
    }

    private void burst(ObservedProcess process) {
        proposals.burst(process);
        if (chance.chance(0.6)) {
            world.scheduler().after(proposals.gapNanos(), () -> ifSupported(stopped ? null : process, this::burst));
        }
    }

    /** Closes a node as the builders do. The clients continue during its leadership transfer. */
    private void transferAndClose(ObservedProcess process) {
        SimNode node = process.host();
        if (!node.isRunning() || node.isInTurn() || node.isWiped()) {
            return;
        }
        boolean led = node.leads();
        CompletableFuture<Void> prepared = process.prepareClose();
        process.expectEnd("prepareClose", prepared, null);
        process.then(
                prepared,
                (nothing, failure) -> world.scheduler().after(1, () -> {
                    if (!stopped && process.isAlive()) {
                        NodeId next = process.node().status().raft().leader();
                        if (led && !next.isNone() && !next.equals(node.id())) {
                            world.stats().deed(Deed.TRANSFER_BEFORE_CLOSE);
                        }
                        closeAndRestart(process);
                    }
                }));
    }

    private void closeAndRestart(ObservedProcess process) {
        SimNode node = process.host();
        if (!node.isRunning() || node.isInTurn() || node.isWiped()) {
            return;
        }
        if (world.plan().has(Activity.BATCHES) || world.plan().has(Activity.BARRIERS)) {
            burst(process);
        }
        // The node takes some of these calls before it is closed.
        world.scheduler().after(proposals.gapNanos(), () -> {
            if (!stopped && process.isAlive() && node.isRunning() && !node.isInTurn()) {
                maintenance.close(process);
                node.crash(false);
                lost.accept(node);
                restartLater(node);
            }
        });
    }

    private void restartLater(SimNode node) {
        world.scheduler().after(chance.exponential(world.plan().timing().electionTimeoutMinNanos()), () -> {
            if (!stopped && !node.isRetired() && !node.isWiped()) {
                node.restart();
            }
        });
    }

    /** Returns why the application is not at rest; empty if it is. */
    public String reasonToWait() {
        return processes.values().stream()
                .filter(process -> process.isAlive() && process.host().isRunning())
                .map(this::reasonToWait)
                .filter(reason -> !reason.isEmpty())
                .findFirst()
                .orElse("");
    }

    private String reasonToWait(ObservedProcess process) {
        TimerState timers = process.state().timers();
        if (process.host().leads() && timers.isSupported() && timers.nextMillis() <= clocks.earliestMillis()) {
            return "leader " + process.id() + " has not fired the timer of " + timers.nextMillis() + " ms";
        }
        if (process.job != null && !process.job.reasonToWait().isEmpty()) {
            return process.job.reasonToWait();
        }
        String call = process.openCall();
        return call == null ? process.listeners().reasonToWait() : "node " + process.id() + " has not ended " + call;
    }
}
