package io.jangada.testkit.sim.driver;

import io.jangada.api.RaftNode;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.sim.HostEvent;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.sim.node.FurtherGroup;
import io.jangada.testkit.sim.node.GroupOnHost;
import io.jangada.testkit.sim.node.GroupOnHost.Goal;
import io.jangada.testkit.sim.node.ObservedProcess;
import io.jangada.testkit.sim.node.SimHost;
import io.jangada.testkit.sim.world.SimWorld;
import java.time.Duration;
import java.util.List;

/** Adds, moves and deletes the replicas of further groups. Groups often return to the hosts that they have left. */
final class ReplicaMoves {
    private static final int ATTEMPTS = 4;

    private final SimWorld world;
    private final List<SimHost> hosts;
    private final SimRandom chance;
    private final long timeoutNanos;
    private boolean stopped;

    ReplicaMoves(SimWorld world, List<SimHost> hosts) {
        this.world = world;
        this.hosts = hosts;
        this.chance = world.chance().fork("moves");
        this.timeoutNanos = world.plan().timing().electionTimeoutMaxNanos();
    }

    /** Starts no further change. */
    void stop() {
        stopped = true;
    }

    /** Starts a random change of a group. */
    void change(FurtherGroup group) {
        List<SimHost> free = hosts.stream().filter(host -> isFree(group, host)).toList();
        GroupOnHost replica = chance.pick(group.nodes());
        Membership membership = group.world().checks().currentMembership();
        int spareVoters =
                membership.voters().size() - (world.plan().decay().kinds().isEmpty() ? 1 : 3);
        if (membership.isMember(replica.host().id()) && chance.chance(0.15)) {
            changeAddress(group, replica.host().id(), membership);
        } else if (!free.isEmpty() && chance.chance(0.7)) {
            add(group, chance.pick(free), chance.chance(0.5) ? 0 : chance.between(0, 4 * timeoutNanos));
        } else if (mayDelete(group, replica) && chance.chance(0.6)) {
            deleteVoter(group, replica);
        } else if (spareVoters > 0 || !membership.isVoter(replica.host().id())) {
            request(group, new MembershipStep.Remove(replica.host().id()), () -> leave(group, replica));
        }
    }

    /** Gives a member a wrong address, or the right one again. */
    private void changeAddress(FurtherGroup group, NodeId node, Membership membership) {
        boolean mistypes = membership.infoOf(node).address().equals(SimHost.addressOf(node));
        MemberInfo info = MemberInfo.at((mistypes ? "typo" + chance.below(2) + "-" : "") + SimHost.addressOf(node));
        request(
                group,
                new MembershipStep.Describe(node, info),
                () -> world.stats().host(HostEvent.ADDRESS_MISTYPED, mistypes ? 1 : 0));
    }

    private boolean isFree(FurtherGroup group, SimHost host) {
        GroupOnHost previous = group.on(host);
        return !host.isWiped() && (previous == null || previous.isDeleted());
    }

    /** Moves a voter to this host, or adds a member. Its node often starts after the leader has become idle. */
    void add(FurtherGroup group, SimHost host, long startAfterNanos) {
        GroupOnHost added = group.add(host, Membership.NONE);
        world.scheduler().after(startAfterNanos, () -> FurtherGroups.reach(added, Goal.RUNNING));
        MemberInfo info = MemberInfo.at(SimHost.addressOf(host.id()));
        Membership membership = group.world().checks().currentMembership();
        List<GroupOnHost> voters = group.nodes().stream()
                .filter(node -> node != added && membership.isVoter(node.host().id()))
                .toList();
        if (!stopped && !voters.isEmpty() && chance.chance(membership.voters().size() < 3 ? 0.3 : 0.8)) {
            GroupOnHost old = chance.pick(voters);
            boolean misses = voters.size() > 2 && chance.chance(0.2);
            if (misses) {
                // The replica misses its removal, and often further moves.
                FurtherGroups.reach(old, Goal.CLOSED);
                world.scheduler()
                        .after(chance.exponential(8 * timeoutNanos), () -> FurtherGroups.reach(old, Goal.RUNNING));
            }
            request(
                    group,
                    new MembershipStep.Replace(host.id(), info, old.host().id()),
                    () -> {
                        world.stats().host(HostEvent.REPLICA_MOVED, 1);
                        if (!misses) {
                            leave(group, old);
                        }
                    });
        } else if (chance.chance(0.7)) {
            request(group, new MembershipStep.AddVoter(host.id(), info), () -> {});
        } else {
            request(group, new MembershipStep.AddLearner(host.id(), info), () -> {});
        }
    }

    /** Deletes the replica of a removed member. The group often returns soon. */
    private void leave(FurtherGroup group, GroupOnHost replica) {
        replica.setGoal(Goal.REMOVED);
        soon(() -> {
            replica.update();
            if (!stopped && chance.chance(0.5) && isFree(group, replica.host()) && !isRemoved(group)) {
                add(group, replica.host(), 0);
            }
        });
    }

    private static boolean isRemoved(FurtherGroup group) {
        return group.nodes().stream().allMatch(GroupOnHost::isDoomed);
    }

    /** The other voters must be a majority. Together with damage, a deletion could destroy all copies of an entry. */
    private boolean mayDelete(FurtherGroup group, GroupOnHost replica) {
        Membership membership = group.world().checks().currentMembership();
        long present = group.running().stream()
                .filter(node -> node.isMemberOf(membership) && !node.isDoomed())
                .filter(node -> membership.isVoter(node.host().id()))
                .count();
        return world.plan().decay().kinds().isEmpty()
                && replica.node() != null
                && membership.isVoter(replica.host().id())
                && present >= 3;
    }

    /** Replaces a voter by an empty replica, which must not vote in its place. Later removes and adds the member. */
    private void deleteVoter(FurtherGroup group, GroupOnHost replica) {
        FurtherGroups.reach(replica, Goal.REMOVED);
        if (!replica.isDeleted()) {
            return;
        }
        world.stats().host(HostEvent.VOTER_DELETED, 1);
        FurtherGroups.reach(group.add(replica.host(), Membership.NONE), Goal.RUNNING);
        NodeId node = replica.host().id();
        MembershipStep addition = new MembershipStep.AddVoter(node, MemberInfo.at(SimHost.addressOf(node)));
        world.scheduler()
                .after(
                        chance.exponential(2 * timeoutNanos),
                        () -> request(
                                group, new MembershipStep.Remove(node), () -> request(group, addition, () -> {})));
    }

    private void request(FurtherGroup group, MembershipStep step, Runnable done) {
        request(group, MembershipChange.of(step), done, ATTEMPTS);
    }

    /** Sends a change to a running replica, and repeats it if it had no effect. */
    private void request(FurtherGroup group, MembershipChange change, Runnable done, int attempts) {
        List<GroupOnHost> leaders = group.leaders();
        List<GroupOnHost> callers = leaders.isEmpty() || (!stopped && chance.chance(0.3)) ? group.running() : leaders;
        RaftNode<?> caller = callers.isEmpty() ? null : chance.pick(callers).node();
        if (caller == null) {
            return;
        }
        SimWorld own = group.world();
        long asked = own.checks().membership().index();
        Duration limit = Duration.ofNanos(10 * timeoutNanos);
        own.trace().world(attempts, change::toString);
        ObservedProcess.then(own, caller.changeMembership(change, limit), (result, failure) -> {
            if (result != null) {
                own.checks().changed(change, result, asked);
                soon(done);
            } else if (failure != null && failure.hadNoEffect() && attempts > 1) {
                world.scheduler().after(chance.exponential(timeoutNanos), () -> {
                    if (!stopped) {
                        request(group, change, done, attempts - 1);
                    }
                });
            }
        });
    }

    private void soon(Runnable action) {
        world.scheduler().after(1 + chance.exponential(world.plan().timing().heartbeatIntervalNanos()), action);
    }
}
