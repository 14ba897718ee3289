package io.jangada.testkit.sim.driver;

import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.testkit.sim.Activity;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.sim.node.FurtherGroup;
import io.jangada.testkit.sim.node.GroupOnHost;
import io.jangada.testkit.sim.node.GroupOnHost.Goal;
import io.jangada.testkit.sim.node.RecordedHost;
import io.jangada.testkit.sim.node.SimHost;
import io.jangada.testkit.sim.node.SimNode;
import io.jangada.testkit.sim.world.QuietPhases;
import io.jangada.testkit.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * The user of the simulated hosts. Next to the checked group, it creates and removes groups, closes and starts their
 * nodes, moves their replicas, sends them requests, and drains hosts.
 */
public final class FurtherGroups implements SimHost.User {
    private static final int MAX_FOUNDERS = 3;

    /** A call of {@code drain}, which must end unless this run of the host ends. */
    private record Drain(SimHost host, RecordedHost run, CompletableFuture<?> result) {}

    private final SimWorld world;
    private final List<SimHost> hosts;
    private final SimRandom chance;
    private final ReplicaMoves moves;
    private final long timeoutNanos;
    /** The number of groups that exist at the same time. */
    private final int wanted;
    /** Includes the removed groups. */
    private final List<FurtherGroup> all = new ArrayList<>();

    private final List<FurtherGroup> existing = new ArrayList<>();
    private final List<Drain> drains = new ArrayList<>();
    private boolean healed;
    /** The time at which the last new member starts; negative until it is added. */
    private long lastStartNanos = -1;

    public FurtherGroups(SimWorld world, List<SimNode> nodes) {
        this.world = world;
        this.hosts = nodes.stream().map(SimNode::host).toList();
        this.chance = world.chance().fork("further groups");
        this.moves = new ReplicaMoves(world, hosts);
        this.timeoutNanos = world.plan().timing().electionTimeoutMaxNanos();
        this.wanted = world.plan().has(Activity.HOSTS) ? (int) chance.between(1, 3) : 0;
    }

    public void start() {
        if (wanted > 0) {
            hosts.forEach(host -> host.setUser(this));
            while (existing.size() < wanted) {
                create(chance.pick(hosts));
            }
            repeat(timeoutNanos, this::act);
            repeat(timeoutNanos / 2, this::sendRequests);
        }
    }

    private void repeat(long meanPauseNanos, Runnable action) {
        world.scheduler().after(1 + chance.exponential(meanPauseNanos), () -> {
            if (!healed) {
                action.run();
                repeat(meanPauseNanos, action);
            }
        });
    }

    private void act() {
        if (existing.size() < wanted) {
            create(chance.pick(hosts));
            return;
        }
        FurtherGroup group = chance.pick(existing);
        double draw = chance.unit();
        if (draw < 0.05) {
            remove(group);
        } else if (draw < 0.2) {
            GroupOnHost node = chance.pick(group.nodes());
            reach(node, Goal.CLOSED);
            world.scheduler().after(chance.exponential(2 * timeoutNanos), () -> reach(node, Goal.RUNNING));
        } else if (draw < 0.3) {
            drain(chance.pick(hosts));
        } else if (draw < 0.7) {
            moves.change(group);
        } else if (draw < 0.73) {
            RaftNode<?> node = chance.pick(group.nodes()).node();
            if (node != null) {
                group.clients().flood(node);
            }
        }
    }

    /** Sends requests to several groups at once, so that their writes share a sync. */
    private void sendRequests() {
        if (QuietPhases.remainingNanos(world) > 0) {
            return;
        }
        for (FurtherGroup group : existing) {
            List<GroupOnHost> running = group.running();
            for (int left = running.isEmpty() ? 0 : chance.below(5); left > 0; left--) {
                if (chance.chance(0.8)) {
                    chance.pick(running).propose();
                } else {
                    group.clients().read(chance.pick(running));
                }
            }
        }
    }

    private void drain(SimHost host) {
        RecordedHost running = host.running();
        if (running != null) {
            world.trace().on(host.id(), 25, () -> "DRAINS");
            drains.add(new Drain(host, running, running.drain()));
            world.scheduler().after(chance.exponential(3 * timeoutNanos), () -> resume(host));
        }
    }

    private void resume(SimHost host) {
        RecordedHost running = host.running();
        if (running != null && running.isDraining()) {
            world.trace().on(host.id(), 26, () -> "accepts leaders again");
            running.resume();
        }
    }

    /** Creates a group on this host and on up to two others. A damaged disk needs two others. */
    private FurtherGroup create(SimHost first) {
        List<SimHost> founders = new ArrayList<>(List.of(first));
        List<SimHost> others = new ArrayList<>(hosts);
        others.remove(first);
        boolean small = world.plan().decay().kinds().isEmpty() && chance.chance(0.2);
        int size = small ? (int) chance.between(1, MAX_FOUNDERS - 1) : MAX_FOUNDERS;
        while (founders.size() < size && !others.isEmpty()) {
            founders.add(others.remove(chance.below(others.size())));
        }
        FurtherGroup group = new FurtherGroup(world, new GroupId(GroupId.FIRST.value() + 1 + all.size()), founders);
        all.add(group);
        existing.add(group);
        group.nodes().forEach(node -> reachSoon(node, Goal.RUNNING));
        return group;
    }

    private void remove(FurtherGroup group) {
        existing.remove(group);
        group.nodes().forEach(node -> reachSoon(node, Goal.REMOVED));
    }

    static void reach(GroupOnHost node, Goal goal) {
        node.setGoal(goal);
        node.update();
    }

    private void reachSoon(GroupOnHost node, Goal goal) {
        node.setGoal(goal);
        world.scheduler().after(shortDelay(), node::update);
    }

    private long shortDelay() {
        return 1 + chance.exponential(world.plan().timing().heartbeatIntervalNanos());
    }

    /** Starts the groups of the host a little later, as a program does after a restart. */
    @Override
    public void started(SimHost host) {
        if (chance.chance(0.4)) {
            world.scheduler().after(1, () -> GroupOnHost.startAll(host, chance.chance(0.9)));
        }
        host.replicas().forEach(node -> world.scheduler().after(shortDelay(), node::update));
    }

    /** Sometimes creates or removes a group, so that the power fails while the host changes its catalog. */
    @Override
    public void beforePowerFailure(SimHost host) {
        if (healed || !chance.chance(0.15)) {
            return;
        }
        boolean creates = existing.size() < wanted;
        FurtherGroup group = creates ? create(host) : chance.pick(existing);
        GroupOnHost node = group.on(host);
        if (node != null) {
            if (!creates) {
                remove(group);
            }
            node.updateInPowerFailure(chance.below(creates ? 16 : 6));
        }
    }

    /** Ends the workload and the draining, and starts all closed nodes whose hosts run. */
    public void healed() {
        healed = true;
        moves.stop();
        hosts.forEach(this::resume);
        all.forEach(group -> group.nodes().forEach(node -> reach(node, Goal.RUNNING)));
    }

    /** Returns why a group is not at rest; empty if all are. */
    String reasonToWait() {
        drains.removeIf(drain -> drain.result().isDone() || drain.host().running() != drain.run());
        String reason = drains.isEmpty() ? "" : "host " + drains.get(0).host().id() + " does not finish draining";
        for (FurtherGroup group : existing) {
            // A host may have been paused when a call was due.
            group.nodes().forEach(GroupOnHost::update);
            String ofGroup = group.reasonToWait();
            reason = reason.isEmpty() ? ofGroup : reason;
        }
        return reason;
    }

    /** Returns the status of each running replica, one in a line. */
    String statuses() {
        return existing.stream().map(FurtherGroup::statuses).collect(Collectors.joining());
    }

    /**
     * As {@link #reasonToWait}, for the end of the run. When the groups are at rest, one of them gets a member that
     * starts late. During the faults, other events usually wake a leader that overlooks such a member.
     */
    public String reasonToWaitAtEnd() {
        String reason = reasonToWait();
        if (reason.isEmpty() && lastStartNanos < 0) {
            lastStartNanos = addLastMember();
        }
        return world.scheduler().now() <= lastStartNanos ? "a new member of a further group has not started" : reason;
    }

    /** Returns the time at which the member starts; 0 if there is no host for it. */
    private long addLastMember() {
        for (FurtherGroup group : existing) {
            for (SimHost host : hosts) {
                // The hosts of the checked group exchange heartbeats in any case.
                boolean free = group.on(host) == null
                        && !world.checks().currentMembership().isMember(host.id());
                if (free && group.leaders().size() == 1) {
                    moves.add(group, host, 2 * timeoutNanos);
                    return world.scheduler().now() + 2 * timeoutNanos;
                }
            }
        }
        return 0;
    }

    /** Adds the work of the hosts and of the groups to the statistics, at the end of the simulation. */
    public void countWork() {
        hosts.forEach(SimHost::countWork);
        all.forEach(FurtherGroup::countWork);
    }
}
