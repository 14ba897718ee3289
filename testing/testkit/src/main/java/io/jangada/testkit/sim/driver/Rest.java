package io.jangada.testkit.sim.driver;

import io.jangada.api.NodeStatus;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.sim.node.SimClients;
import io.jangada.testkit.sim.node.SimNode;
import io.jangada.testkit.sim.world.SimWorld;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The last phase of a simulation, in which all nodes run that still have their data. Each member must catch up while
 * writes continue, and sessions must get their upgrade. Then the writes end, and all members must reach the same log,
 * membership and state.
 */
final class Rest implements Ending.Phase {
    private final SimWorld world;
    private final List<SimNode> nodes;
    private final SimOperator operator;
    private final SteadyWrites writes;
    /** Returns why the additional loads are not at rest; empty if they are. */
    private final Supplier<String> load;

    private final Quorums quorums;
    private final Probes probes;
    private final Set<NodeId> caughtUp = new HashSet<>();
    /** The commit index at the previous check. */
    private long recentIndex = Long.MAX_VALUE;

    Rest(
            SimWorld world,
            List<SimNode> nodes,
            SimClients clients,
            SimOperator operator,
            SteadyWrites writes,
            Supplier<String> load) {
        this.world = world;
        this.nodes = nodes;
        this.operator = operator;
        this.writes = writes;
        this.load = load;
        this.quorums = new Quorums(world, nodes);
        this.probes = new Probes(world, clients);
    }

    @Override
    public void begin() {
        world.trace().world(9, () -> "all nodes return");
        nodes.stream().filter(node -> !node.isWiped()).forEach(SimNode::restart);
    }

    @Override
    public String reasonToWait() {
        String reason = unsettled();
        reason = reason.isEmpty() ? differences() : reason;
        reason = reason.isEmpty() ? unknownRemoval() : reason;
        reason = reason.isEmpty() ? load.get() : reason;
        if (reason.isEmpty()) {
            fullMembers()
                    .forEach(node ->
                            world.checks().ended(node.id(), node.stateMachine().serials()));
        }
        return reason;
    }

    /**
     * Returns whether the nodes that have their data are no majority. No node is wiped or damaged in that case, but a
     * later membership change can cause it.
     */
    @Override
    public boolean isExcused() {
        return !quorums.isMajority(quorums::isHealthy);
    }

    private List<SimNode> fullMembers() {
        return quorums.members().stream().filter(node -> !node.isWitness()).toList();
    }

    private String unsettled() {
        MembershipAt membership = world.checks().membership();
        List<SimNode> leaders = nodes.stream().filter(SimNode::leads).toList();
        if (leaders.size() != 1) {
            return leaders.size() + " nodes lead";
        }
        for (SimNode member : quorums.members()) {
            if (member.isWiped()) {
                operator.remove(leaders.get(0), member.id());
                return "node " + member.id() + ", which needs a new folder, is still a member";
            }
        }
        if (membership.membership().isJoint()
                || !membership.membership().promotions().isEmpty()) {
            return "a membership change is in progress: " + membership;
        }
        if (!hasEachMemberCaughtUp()) {
            return "only " + caughtUp + " have caught up while writes continue";
        }
        if (world.checks().sessionOrder().lacksUpgrade()) {
            return "the group has sessions, and no upgrade after which they keep the order";
        }
        writes.stop();
        return probes.haveExecuted(quorums.members()) ? "" : "not every member has executed a command";
    }

    private boolean hasEachMemberCaughtUp() {
        boolean all = true;
        for (SimNode member : quorums.members()) {
            NodeStatus status = member.status();
            if (status != null && status.raft().commitIndex() >= recentIndex) {
                caughtUp.add(member.id());
            }
            all &= caughtUp.contains(member.id());
        }
        recentIndex = world.checks().committed();
        return all;
    }

    private String differences() {
        Set<Long> digests = new HashSet<>();
        fullMembers().forEach(node -> digests.add(node.stateMachine().digest()));
        Set<Long> commits = new HashSet<>();
        Set<MembershipAt> memberships = new HashSet<>(Set.of(world.checks().membership()));
        for (SimNode node : quorums.members()) {
            NodeStatus status = node.status();
            if (status == null || status.removed()) {
                return "member " + node.id() + " has stopped or reports its removal";
            }
            commits.add(status.raft().commitIndex());
            commits.add(status.raft().lastIndex());
            commits.add(status.appliedIndex());
            memberships.add(status.raft().membership());
        }
        return commits.size() == 1 && digests.size() == 1 && memberships.size() == 1 ? "" : "the members are not equal";
    }

    /** Names a removed node that does not report its removal, although it knows a member that can confirm it. */
    private String unknownRemoval() {
        Membership current = world.checks().currentMembership();
        for (SimNode node : nodes) {
            NodeStatus status = node.status();
            if (status == null || status.removed() || current.isMember(node.id()) || !quorums.isHealthy(node)) {
                continue;
            }
            Membership known = status.raft().currentMembership();
            boolean canAsk = known.identity() != 0
                    && known.isMember(node.id())
                    && known.members().stream().anyMatch(current::isMember);
            // A node whose membership lacks its incarnation accepts only the report of a leader. After the leader has
            // compacted its log, only the node itself can know that its addition was committed.
            boolean knowsLeader = nodes.stream().anyMatch(other -> other.leads() && known.isMember(other.id()));
            boolean knowsAddition = known.infoOf(node.id()).incarnation() != 0
                    || (knowsLeader
                            && status.raft().membership().index()
                                    <= status.raft().commitIndex());
            if (canAsk
                    && knowsAddition
                    && world.checks().isCommitted(status.raft().membership())) {
                return "node " + node.id() + " does not report its removal";
            }
        }
        return "";
    }
}
