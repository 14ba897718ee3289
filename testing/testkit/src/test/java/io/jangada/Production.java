package io.jangada;

import static java.util.Objects.requireNonNull;

import io.jangada.api.NodeStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** A healthy group for {@link OperatorOfPods}, and the checks that hold during all deployments. */
final class Production {
    static final long SECOND = 1_000_000_000;

    final OperatedWorld world;
    final List<OperatedMachine> pods;
    final boolean listed;

    /** False while the operator or a disaster may cost the quorum. */
    boolean mustServe;

    /** The number of running members that a rollout removes. They are not among the pods. */
    int leaving;

    private final Map<OperatedMachine, Start> starts = new HashMap<>();

    private static final class Start {
        long acknowledged;
        long withoutLeaderAtNanos;
        boolean wasReady;
    }

    Production(OperatedWorld world) {
        this.world = world;
        this.pods = world.machines;
        this.listed = world.random.chance(0.7);
        pods.subList(world.random.pick(List.of(3, 3, 5)), pods.size()).clear();
        world.watch = this::watch;
        world.watchEvent = this::watchStarts;
    }

    /** Gives a machine the settings of a member of this group. */
    void configure(OperatedMachine machine, List<OperatedMachine> group, boolean moved) {
        List<OperatedMachine> all = List.copyOf(group);
        machine.settings = builder -> {
            builder.membersMoved(moved);
            if (listed) {
                builder.members(
                        MemberList.of(all.stream().map(OperatedMachine::address).toList())
                                .self(machine.address()));
            } else {
                builder.self(machine.id, machine.address());
                all.stream()
                        .filter(peer -> peer.id != machine.id)
                        .forEach(peer -> builder.peer(peer.id, peer.address()));
            }
        };
    }

    void start(OperatedMachine pod) {
        pod.restart();
        Start start = new Start();
        start.acknowledged = world.acknowledged;
        starts.put(pod, start);
    }

    static boolean isReady(OperatedMachine machine) {
        return machine.node != null && machine.status().ready();
    }

    void awaitReady(List<OperatedMachine> machines) {
        boolean ready = world.await(40_000, () -> machines.stream().allMatch(Production::isReady));
        machines.stream()
                .filter(machine -> machine.node != null && !isReady(machine))
                .forEach(machine ->
                        world.trace(machine + " waits for " + machine.status().waitingFor()));
        world.require(ready, "Healing", "not all of " + machines + " are ready");
    }

    void pass(long millis) {
        world.await(millis, () -> false);
    }

    OperatedMachine leader() {
        Supplier<Optional<OperatedMachine>> found = () -> world.running().stream()
                .filter(pod -> pod.status().raft().leads())
                .findAny();
        world.require(world.await(20_000, () -> found.get().isPresent()), "HealthyGroupServes", "no pod leads");
        return found.get().orElseThrow();
    }

    List<OperatedMachine> without(OperatedMachine one) {
        return pods.stream().filter(pod -> pod != one).toList();
    }

    void requireService(List<OperatedMachine> machines) {
        world.requireService(machines, "HealthyGroupServes");
    }

    private void watch() {
        int intact = leaving;
        for (OperatedMachine pod : pods) {
            if (pod.node != null) {
                NodeStatus status = pod.status();
                if (status.failure() != null) {
                    world.require(pod.mayFail, "HealthyGroupServes", pod + " has stopped");
                } else {
                    intact += pod.state.wrong ? 0 : 1;
                    watchReadiness(pod, status, requireNonNull(starts.get(pod)));
                }
            }
        }
        world.require(!mustServe || intact > pods.size() / 2, "RolloutKeepsQuorum", "too few pods have the state");
    }

    /** A probe can arrive at any time, so the state must be complete in the first moment of readiness. */
    private void watchStarts() {
        for (OperatedMachine pod : pods) {
            Start start = starts.get(pod);
            if (start != null && !start.wasReady && isReady(pod)) {
                start.wasReady = true;
                world.require(
                        !mustServe || (!pod.state.wrong && world.history.leadsTo(start.acknowledged, pod.state.latest)),
                        "ReadyHasState",
                        pod + " is ready without the state from before its start");
            }
        }
    }

    private void watchReadiness(OperatedMachine pod, NodeStatus status, Start start) {
        if (status.raft().leader().isNone()) {
            start.withoutLeaderAtNanos = world.now();
        } else if (!status.ready() && start.wasReady && mustServe && !pod.mayFail) {
            world.require(
                    world.now() - start.withoutLeaderAtNanos < 2 * SECOND,
                    "ReadinessStays",
                    pod + " has lost its readiness");
        }
    }
}
