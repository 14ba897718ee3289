package io.jangada.testkit.sim;

import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.testkit.sim.GroupOnHost.Goal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The user of the simulated hosts. Next to the checked group, it creates and removes groups, closes and starts their
 * nodes, changes their members, and sends them a few commands.
 */
final class FurtherGroups implements SimHost.User {
    private static final int MAX_FOUNDERS = 3;

    private final SimWorld world;
    private final List<SimHost> hosts;
    private final SimRandom chance;
    private final long timeoutNanos;
    /** The number of groups that exist at the same time. */
    private final int wanted;
    /** Includes the removed groups. */
    private final List<FurtherGroup> all = new ArrayList<>();

    private final List<FurtherGroup> existing = new ArrayList<>();
    private boolean healed;
    /** The time at which the last new member starts; negative until it is added. */
    private long lastStartNanos = -1;

    FurtherGroups(SimWorld world, List<SimNode> nodes) {
        this.world = world;
        this.hosts = nodes.stream().map(SimNode::host).toList();
        this.chance = world.chance().fork("further groups");
        this.timeoutNanos = world.plan().timing().electionTimeoutMaxNanos();
        this.wanted = world.plan().has(Activity.HOSTS) ? (int) chance.between(1, 2) : 0;
    }

    void start() {
        if (wanted > 0) {
            hosts.forEach(host -> host.setUser(this));
            act();
        }
    }

    private void act() {
        if (healed) {
            return;
        }
        if (existing.size() < wanted) {
            create(chance.pick(hosts));
        } else {
            FurtherGroup group = chance.pick(existing);
            GroupOnHost placed = chance.pick(group.nodes());
            RaftNode<?> node = placed.node();
            if (chance.chance(0.1)) {
                remove(group);
            } else if (node != null) {
                use(group, placed, node);
            }
        }
        world.scheduler().after(1 + chance.exponential(2 * timeoutNanos), this::act);
    }

    private void use(FurtherGroup group, GroupOnHost placed, RaftNode<?> node) {
        switch (chance.below(4)) {
            case 0 -> {
                reach(placed, Goal.CLOSED);
                world.scheduler().after(chance.exponential(2 * timeoutNanos), () -> reach(placed, Goal.RUNNING));
            }
            case 1 -> addMember(group, node);
            case 2 -> removeMember(chance.pick(group.nodes()), node);
            default -> group.propose(node);
        }
    }

    /** Creates a group on this host and on up to two others. */
    private FurtherGroup create(SimHost first) {
        List<SimHost> founders = new ArrayList<>(List.of(first));
        List<SimHost> others = new ArrayList<>(hosts);
        others.remove(first);
        int size = chance.chance(0.7) ? MAX_FOUNDERS : (int) chance.between(1, MAX_FOUNDERS - 1);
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

    /** Adds a member. Its node often starts only after the leader has stopped sending to it. */
    private void addMember(FurtherGroup group, RaftNode<?> caller) {
        List<SimHost> free =
                hosts.stream().filter(host -> group.on(host) == null).toList();
        if (free.isEmpty()) {
            return;
        }
        addMember(group, caller, chance.pick(free), chance.between(0, 4 * timeoutNanos));
    }

    private void addMember(FurtherGroup group, RaftNode<?> caller, SimHost host, long startAfterNanos) {
        GroupOnHost added = group.add(host, Membership.NONE);
        world.scheduler().after(startAfterNanos, () -> reach(added, Goal.RUNNING));
        MemberInfo info = MemberInfo.at(SimHost.addressOf(host.id()));
        change(
                caller,
                chance.chance(0.5)
                        ? new MembershipStep.AddVoter(host.id(), info)
                        : new MembershipStep.AddLearner(host.id(), info));
    }

    /** Removes a member from its group, and then the group from the host of that member. */
    private void removeMember(GroupOnHost member, RaftNode<?> caller) {
        change(caller, new MembershipStep.Remove(member.host().id())).thenRun(() -> reachSoon(member, Goal.REMOVED));
    }

    private CompletableFuture<?> change(RaftNode<?> caller, MembershipStep step) {
        return caller.changeMembership(MembershipChange.of(step), Duration.ofNanos(10 * timeoutNanos));
    }

    private static void reach(GroupOnHost node, Goal goal) {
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
        for (FurtherGroup group : all) {
            GroupOnHost node = group.on(host);
            if (node != null) {
                world.scheduler().after(shortDelay(), node::update);
            }
        }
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
            node.updateInPowerFailure(chance.below(creates ? 24 : 5));
        }
    }

    /** Ends the workload, and starts all closed nodes whose hosts run. */
    void healed() {
        healed = true;
        all.forEach(group -> group.nodes().forEach(node -> reach(node, Goal.RUNNING)));
    }

    /** Returns why a group is not at rest; empty if all are. */
    String reasonToWait() {
        String reason = "";
        for (FurtherGroup group : existing) {
            // A host may have been paused when a call was due.
            group.nodes().forEach(GroupOnHost::update);
            String ofGroup = group.reasonToWait();
            reason = reason.isEmpty() ? ofGroup : reason;
        }
        return reason;
    }

    /**
     * As {@link #reasonToWait}, for the end of the run. When the groups are at rest, one of them gets a member that
     * starts late. During the faults, other events usually wake a leader that overlooks such a member.
     */
    String reasonToWaitAtEnd() {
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
                    addMember(group, group.leaders().get(0), host, 2 * timeoutNanos);
                    return world.scheduler().now() + 2 * timeoutNanos;
                }
            }
        }
        return 0;
    }
}
