package io.jangada.testkit.sim.node;

import static java.util.Objects.requireNonNull;

import io.jangada.api.GroupId;
import io.jangada.api.NodeStatus;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.check.Majority;
import io.jangada.testkit.check.SafetyViolation;
import io.jangada.testkit.sim.Deed;
import io.jangada.testkit.sim.Harm;
import io.jangada.testkit.sim.HostEvent;
import io.jangada.testkit.sim.world.Counts;
import io.jangada.testkit.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A group that shares the hosts of the checked group. It has its own checkers, and a healthy majority must serve. */
public final class FurtherGroup {
    /** A command at the end of the run, and the replicas that ran when it was proposed. */
    private record Probe(CompletableFuture<?> result, List<GroupOnHost> running) {}

    private final SimWorld world;
    private final Counts hostStats;
    private final GroupId id;
    private final FurtherClients clients;
    private final Map<NodeId, GroupOnHost> nodes = new TreeMap<>();
    private @Nullable Probe probe;

    public FurtherGroup(SimWorld hosts, GroupId id, List<SimHost> founders) {
        Map<NodeId, MemberInfo> voters = new TreeMap<>();
        founders.forEach(host -> voters.put(host.id(), MemberInfo.at(SimHost.addressOf(host.id()))));
        Membership initial = Membership.ofVoters(voters);
        this.world = hosts.ofGroup(id, initial);
        this.hostStats = hosts.stats();
        this.id = id;
        this.clients = new FurtherClients(world, hostStats);
        founders.forEach(host -> add(host, initial));
    }

    GroupId id() {
        return id;
    }

    public SimWorld world() {
        return world;
    }

    public FurtherClients clients() {
        return clients;
    }

    /** Adds a closed replica. The host must have deleted its previous one, if it has had one. */
    public GroupOnHost add(SimHost host, Membership initial) {
        boolean returns = nodes.containsKey(host.id());
        if (returns) {
            world.checks().wiped(host.id());
        }
        GroupOnHost node = new GroupOnHost(this, hostStats, host, initial, returns);
        nodes.put(host.id(), node);
        host.place(id, node);
        return node;
    }

    /** Returns the latest replica on each host that has or had one. */
    public List<GroupOnHost> nodes() {
        return List.copyOf(nodes.values());
    }

    /** Returns null if the host has never had a replica of this group. */
    public @Nullable GroupOnHost on(SimHost host) {
        return nodes.get(host.id());
    }

    public List<GroupOnHost> running() {
        return nodes.values().stream().filter(node -> node.node() != null).toList();
    }

    /** Returns the running replicas that consider themselves the leader. */
    public List<GroupOnHost> leaders() {
        return running().stream().filter(GroupOnHost::leads).toList();
    }

    /** Checks that no replica gets a vote before its state machine has state. */
    void checkNewVoters(Membership membership) {
        for (GroupOnHost node : nodes.values()) {
            NodeId voter = node.host().id();
            if (node.awaitsState() && node.isMemberOf(membership) && membership.isVoter(voter)) {
                world.checks()
                        .report(new SafetyViolation(
                                "MembershipSafety", "node " + voter + " gets a vote before its state"));
            }
        }
    }

    private static NodeStatus statusOf(GroupOnHost running) {
        return requireNonNull(running.node()).status();
    }

    /**
     * Returns why the group is not at rest; empty if it is, or if no healthy majority runs. The group must elect a
     * leader and update its members before it gets a command, because a command would wake idle nodes.
     */
    public String reasonToWait() {
        List<GroupOnHost> running = running();
        if (!hasHealthyMajority(running)) {
            return "";
        }
        List<GroupOnHost> leaders = leaders();
        String reason =
                leaders.size() == 1 ? reasonToWait(leaders.get(0), running) : "has " + leaders.size() + " leaders";
        return reason.isEmpty() ? "" : "group " + id + " " + reason;
    }

    /** Returns the status of each running replica, one in a line. */
    public String statuses() {
        return running().stream()
                .map(node -> "\n  group " + id + ": " + statusOf(node))
                .collect(Collectors.joining());
    }

    private String reasonToWait(GroupOnHost leader, List<GroupOnHost> running) {
        RaftStatus led = statusOf(leader).raft();
        Membership membership = led.currentMembership();
        // The leader accepts a returned replica in the place of a learner, but not in that of a voter.
        List<GroupOnHost> members = running.stream()
                .filter(node -> node.isMemberOf(membership)
                        || membership.isLearner(node.host().id()))
                .toList();
        for (GroupOnHost member : members) {
            NodeStatus status = statusOf(member);
            if (status.appliedIndex() != led.lastIndex() || (status.removed() && member.isMemberOf(membership))) {
                return "waits for node " + member.host().id();
            } else if (member.isMemberOf(membership) && member.delaysHost()) {
                return "keeps host " + member.host().id() + " from being ready";
            }
        }
        members.forEach(member ->
                world.checks().ended(member.host().id(), member.stateMachine().serials()));
        if (probe == null
                || probe.result().isCompletedExceptionally()
                || !probe.running().equals(running)) {
            probe = new Probe(clients.propose(leader), running);
        }
        return probe.result().isDone() && !probe.result().isCompletedExceptionally() ? "" : "accepts no command";
    }

    /** Tests the latest committed membership, and the uncommitted ones that running replicas use (§6). */
    private boolean hasHealthyMajority(List<GroupOnHost> running) {
        MembershipAt committed = world.checks().membership();
        // A majority is not enough to found a group.
        if (world.checks().committed() == 0
                && !healthyIn(committed.membership(), running)
                        .containsAll(committed.membership().members())) {
            return false;
        }
        List<Membership> inForce = new ArrayList<>(List.of(committed.membership()));
        for (GroupOnHost node : running) {
            MembershipAt used = statusOf(node).raft().membership();
            if (used.index() > committed.index()) {
                inForce.add(used.membership());
            }
        }
        return inForce.stream().allMatch(membership -> Majority.of(membership, healthyIn(membership, running)));
    }

    private Set<NodeId> healthyIn(Membership membership, List<GroupOnHost> running) {
        return running.stream()
                .filter(node -> node.isMemberOf(membership))
                .map(node -> node.host().id())
                .filter(node -> !world.damagedNodes().isDamaged(node))
                .collect(Collectors.toSet());
    }

    /** Adds the events of this group to the statistics of the hosts. Call this once. */
    public void countWork() {
        Counts own = world.stats();
        hostStats.host(HostEvent.SNAPSHOT_INSTALLED, own.count(Deed.SNAPSHOT_INSTALLED));
        hostStats.host(HostEvent.LOST_END_FOUND, own.count(Harm.LOST_END));
        hostStats.host(HostEvent.GAP_FOUND, own.count(Harm.GAP));
        hostStats.host(HostEvent.REPLICA_REPAIRED, own.count(Harm.REPAIRED));
    }
}
