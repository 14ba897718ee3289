package io.jangada.testkit.sim.node;

import io.jangada.api.RaftNode;
import io.jangada.api.RuntimeSettings;
import io.jangada.api.error.RaftException;
import io.jangada.api.spi.Backup;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.check.BarrierPromises;
import io.jangada.testkit.check.Digest;
import io.jangada.testkit.check.SafetyViolation;
import io.jangada.testkit.sim.Machine;
import io.jangada.testkit.sim.SimProcess;
import io.jangada.testkit.sim.state.SimStateMachine;
import io.jangada.testkit.sim.world.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** A running process as its application sees it: the node, its state machine, its listeners and the open calls. */
public final class ObservedProcess implements SimProcess {
    /** More than a node needs to run its loop and its applier, unless a fault delays them. */
    private static final long DEADLINE_MARGIN_NANOS = 5_000_000;

    private final SimWorld world;
    private final SimNode host;
    private final Machine machine;
    private final SimProcess real;
    private final RaftNode<Long> client;
    private final SimStateMachine state;
    private final BarrierPromises barriers;
    private final SimListeners listeners;
    private final RestartReads restartReads;
    private final List<String> open = new ArrayList<>();
    private final long startNanos;
    private @Nullable RuntimeSettings settings;
    private long termWithLeader;

    /** Called when the node has learned of a new leader. */
    Runnable onNewLeader = () -> {};

    /** True after a call that can bind commands to a term. */
    boolean usedBarrier;

    @Nullable
    SimLeaderJob job;

    public ObservedProcess(SimWorld world, SimNode host, Machine machine, SimProcess real) {
        this.world = world;
        this.host = host;
        this.machine = machine;
        this.real = real;
        this.client = world.stats().coverage().recording(real.node());
        this.state = host.stateMachine();
        this.barriers = new BarrierPromises(host.id());
        this.listeners = new SimListeners(world, host.id(), client);
        this.restartReads = new RestartReads(world);
        this.startNanos = world.scheduler().now();
        world.order().started(host.id());
    }

    @Override
    public long run(Part part, long nowNanos) {
        long nextNanos = real.run(part, nowNanos);
        if (part == Part.LOOP) {
            listeners.compare();
            restartReads.loopTurned(this);
            RaftStatus status = real.node().status().raft();
            if (!status.leader().isNone() && status.term() != termWithLeader) {
                termWithLeader = status.term();
                onNewLeader.run();
            }
        }
        return nextNanos;
    }

    @Override
    public void onWork(Part part, Runnable signal) {
        real.onWork(part, signal);
    }

    @Override
    public CompletableFuture<Void> prepareClose() {
        usedBarrier = true;
        return real.prepareClose();
    }

    @Override
    public CompletableFuture<Boolean> allMembersUpgraded() {
        return real.allMembersUpgraded();
    }

    @Override
    public RaftNode<Long> node() {
        return real.node();
    }

    @Override
    public CompletableFuture<Long> restore(Backup backup, Executor reader, Duration timeout) {
        return real.restore(backup, reader, timeout);
    }

    /** Returns the node for calls that count in the {@code Coverage}. */
    public RaftNode<Long> client() {
        return client;
    }

    public NodeId id() {
        return host.id();
    }

    public SimNode host() {
        return host;
    }

    Machine machine() {
        return machine;
    }

    public SimStateMachine state() {
        return state;
    }

    BarrierPromises barriers() {
        return barriers;
    }

    SimListeners listeners() {
        return listeners;
    }

    RestartReads restartReads() {
        return restartReads;
    }

    /** Returns whether this process has not ended. */
    public boolean isAlive() {
        return host.isUp() && host.stateMachine() == state;
    }

    /** Returns the time since the start of this process. */
    long ageNanos() {
        return world.scheduler().now() - startNanos;
    }

    /** Returns the settings that the node must have: those of its start, or of its latest successful change. */
    RuntimeSettings expectedSettings() {
        if (settings == null) {
            settings = client.settings();
        }
        return settings;
    }

    void expectSettings(RuntimeSettings changed) {
        settings = changed;
    }

    /**
     * Requires that a future ends: by the end of the simulation, and by its timeout or the end of a pause.
     *
     * @param timeout null if the call has none
     */
    public void expectEnd(String call, CompletableFuture<?> future, @Nullable Duration timeout) {
        trace(call + " ?");
        open.add(call);
        future.whenComplete((result, failure) -> {
            open.remove(call);
            trace(call + " " + (failure == null ? "ok" : SimClients.nameOf(failure)));
        });
        if (timeout != null) {
            long driftNanos = timeout.toNanos() / 500_000 * world.plan().clockDriftPpm();
            requireEnd(
                    call + " after its timeout of " + timeout,
                    future,
                    timeout.toNanos() + driftNanos + DEADLINE_MARGIN_NANOS);
        }
    }

    private void requireEnd(String call, CompletableFuture<?> future, long afterNanos) {
        world.scheduler().after(afterNanos, () -> {
            if (future.isDone() || !isAlive()) {
                return;
            }
            if (host.wasPausedWithin(DEADLINE_MARGIN_NANOS)) {
                requireEnd(call, future, DEADLINE_MARGIN_NANOS);
            } else {
                report("Deadlines", "has not ended " + call);
            }
        });
    }

    /** Returns a call whose future has not ended; null if there is none. */
    public @Nullable String openCall() {
        return open.isEmpty() ? null : open.get(0);
    }

    /** Passes the result of a future to an action, or else its failure, which must be a {@link RaftException}. */
    public <T> void then(CompletableFuture<T> future, BiConsumer<@Nullable T, @Nullable RaftException> action) {
        then(world, future, action);
    }

    /** As {@link #then(CompletableFuture, BiConsumer)}, for a call that belongs to no process. */
    public static <T> void then(
            SimWorld world, CompletableFuture<T> future, BiConsumer<@Nullable T, @Nullable RaftException> action) {
        future.whenComplete((result, failure) -> {
            Throwable cause = failure == null ? null : SimClients.causeOf(failure);
            try {
                if (cause == null || cause instanceof RaftException) {
                    action.accept(result, (RaftException) cause);
                } else {
                    world.checks().report(new SafetyViolation("NoFailure", "a call fails with " + cause));
                }
            } catch (SafetyViolation e) {
                world.checks().report(e);
            } catch (RuntimeException e) {
                // The future would hide the exception.
                world.checks().report(new SafetyViolation("NoFailure", "a client cannot use its result: " + e));
            }
        });
    }

    void trace(String text) {
        world.trace().on(id(), Digest.of(text), () -> "application: " + text);
    }

    /** Reports that this node has broken a promise. */
    void report(String promise, String what) {
        world.checks().report(new SafetyViolation(promise, "node " + id() + " " + what));
    }
}
