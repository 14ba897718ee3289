package io.jangada.testkit.sim;

import io.jangada.api.GroupId;
import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.check.Majority;
import io.jangada.testkit.check.SafetyViolation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A group that shares the hosts of the checked group and is idle most of the time. All its nodes must apply the same
 * commands in the same order, and a running majority must make progress.
 */
final class FurtherGroup {
    /** A command at the end of the run, and the nodes that ran when it was proposed. */
    private record Probe(CompletableFuture<?> result, Set<NodeId> running) {}

    private final SimWorld world;
    private final GroupId id;
    private final Map<NodeId, GroupOnHost> nodes = new TreeMap<>();
    /** The commands in the order in which they were first applied. */
    private final List<Long> history = new ArrayList<>();

    private long commands;
    private @Nullable Probe probe;

    FurtherGroup(SimWorld world, GroupId id, List<SimHost> founders) {
        this.world = world;
        this.id = id;
        Map<NodeId, MemberInfo> voters = new TreeMap<>();
        founders.forEach(host -> voters.put(host.id(), MemberInfo.at(SimHost.addressOf(host.id()))));
        founders.forEach(host -> add(host, Membership.ofVoters(voters)));
    }

    /** Adds a closed node on this host. */
    GroupOnHost add(SimHost host, Membership initial) {
        GroupOnHost node = new GroupOnHost(world, id, host, initial, () -> new Commands(host.id()));
        nodes.put(host.id(), node);
        return node;
    }

    /** Returns the node on each host that has or had one. */
    List<GroupOnHost> nodes() {
        return List.copyOf(nodes.values());
    }

    /** Returns null if the host has never had a node of this group. */
    @Nullable
    GroupOnHost on(SimHost host) {
        return nodes.get(host.id());
    }

    private Map<NodeId, RaftNode<?>> running() {
        Map<NodeId, RaftNode<?>> running = new TreeMap<>();
        nodes.forEach((host, placed) -> {
            RaftNode<?> node = placed.node();
            if (node != null) {
                running.put(host, node);
            }
        });
        return running;
    }

    /** Returns the running nodes that consider themselves the leader. */
    List<RaftNode<?>> leaders() {
        return running().values().stream()
                .filter(node -> node.status().raft().leads())
                .toList();
    }

    CompletableFuture<?> propose(RaftNode<?> node) {
        return node.propose(ByteBuffer.allocate(Long.BYTES).putLong(++commands).array());
    }

    /**
     * Returns why the group is not at rest; empty if it is, or if no majority runs. The group must elect a leader and
     * update its members before it gets a command, because a command would wake idle nodes.
     */
    String reasonToWait() {
        Map<NodeId, RaftNode<?>> running = running();
        List<NodeStatus> statuses =
                running.values().stream().map(RaftNode::status).toList();
        if (!hasMajority(statuses, running.keySet())) {
            return "";
        }
        List<RaftNode<?>> leaders = leaders();
        String reason = leaders.size() == 1
                ? reasonToWait(leaders.get(0), statuses, running.keySet())
                : "has " + leaders.size() + " leaders";
        return reason.isEmpty() ? "" : "group " + id + " " + reason + ": " + statuses;
    }

    private String reasonToWait(RaftNode<?> leader, List<NodeStatus> statuses, Set<NodeId> running) {
        RaftStatus led = leader.status().raft();
        for (NodeStatus status : statuses) {
            NodeId node = status.raft().self();
            if (led.currentMembership().isMember(node) && status.appliedIndex() != led.lastIndex()) {
                return "waits for node " + node;
            }
        }
        if (probe == null
                || probe.result().isCompletedExceptionally()
                || !probe.running().equals(running)) {
            probe = new Probe(propose(leader), running);
        }
        return probe.result().isDone() && !probe.result().isCompletedExceptionally() ? "" : "accepts no command";
    }

    /** Returns whether the running nodes are a majority in each membership that one of them uses. */
    private static boolean hasMajority(List<NodeStatus> statuses, Set<NodeId> running) {
        List<Membership> used = statuses.stream()
                .map(status -> status.raft().currentMembership())
                .filter(membership -> !membership.isNone())
                .toList();
        return !used.isEmpty() && used.stream().allMatch(membership -> Majority.of(membership, running));
    }

    /** A state machine that compares its commands with the history of the group. */
    private final class Commands implements StateMachine<Long> {
        private final NodeId node;
        private int applied;

        Commands(NodeId node) {
            this.node = node;
        }

        @Override
        public Long apply(long index, long term, byte[] command) {
            long serial = ByteBuffer.wrap(command).getLong();
            if (applied == history.size() && !history.contains(serial)) {
                history.add(serial);
            } else if (applied >= history.size() || history.get(applied) != serial) {
                String message = "node " + node + " of group " + id + " applies command " + serial + " after " + applied
                        + " others, but the group has applied " + history;
                world.checks().report(new SafetyViolation("StateMachineSafety", message));
            }
            applied++;
            return index;
        }
    }
}
