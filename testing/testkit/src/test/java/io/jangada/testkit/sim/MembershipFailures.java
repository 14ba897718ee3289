package io.jangada.testkit.sim;

import static io.jangada.testkit.sim.CalmGroup.DELIVERY_NANOS;
import static io.jangada.testkit.sim.CalmGroup.MILLI;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.sim.node.SimNode;
import java.util.concurrent.CompletableFuture;

/** The scripts of the {@link LastingFailure}s that hit membership changes. */
final class MembershipFailures {
    /** A node without a leader asks for its removal once per second. */
    private static final long TWO_QUERIES_NANOS = 2_500 * MILLI;

    private final CalmGroup group;
    private final SimRandom chance;

    MembershipFailures(CalmGroup group) {
        this.group = group;
        this.chance = group.chance();
    }

    void removeUnnoticed() {
        SimNode node = group.follower();
        group.nodes().forEach(other -> group.network().cut(other.id(), node.id()));
        MembershipChange removal = MembershipChange.of(new MembershipStep.Remove(node.id()));
        group.call(group.leader(), 0, leader -> leader.changeMembership(removal, group.duration(1)));
        // By then the leader has stopped sending to the removed node.
        group.after(3, group.network()::heal);
    }

    void replaceDeadMember() {
        SimNode dead = chance.pick(group.founders());
        dead.crash(true);
        for (SimNode node : group.othersThan(dead)) {
            node.crash(chance.chance(0.5));
            node.restart();
        }
        replace(dead, group.startSpare(chance.chance(0.7)), () -> {});
    }

    /** The second witness may vote only after the first one has left, so its promotion depends on the slow one. */
    void replaceWitnessSlowly() {
        SimNode witness = group.startSpare(true);
        replace(group.follower(), witness, () -> {
            SimNode slow = group.startSpare(false);
            SimNode second = group.startSpare(true);
            slowDown(slow);
            MembershipChange change = MembershipChange.of(
                    new MembershipStep.Replace(slow.id(), infoOf(slow), witness.id()),
                    new MembershipStep.AddVoter(second.id(), infoOf(second)));
            group.after(0.5, () -> {
                CompletableFuture<?> result = group.request(group.leader(), change);
                group.await(
                        "each promotion is complete or cancelled",
                        () -> result.isDone() && group.membership().promotions().isEmpty());
            });
        });
    }

    /** Lets a disk work only for a short time in each election timeout. */
    private void slowDown(SimNode node) {
        Scheduler scheduler = group.world().scheduler();
        node.holdJournal(true);
        scheduler.after(group.nanos(group.between(0.7, 1)), () -> {
            node.holdJournal(false);
            scheduler.after(10 * MILLI, () -> slowDown(node));
        });
    }

    /**
     * The manual requires a new id, so the node need not become a working member. But the leader must send it the log.
     * The node then stops if it finds its old incarnation there, and catches up if a snapshot has replaced that entry.
     */
    void addWipedMemberAgain() {
        SimNode node = chance.pick(group.othersThan(group.leader()));
        node.wipe(false);
        remove(node, () -> {
            if (chance.chance(0.5)) {
                group.call(group.leader(), 0, RaftNode::takeSnapshot);
            }
            group.after(group.between(0.1, 2), () -> {
                group.world().checks().joinedAgain(node.id());
                node.restart();
                // Before the new connection, the leader would store the old incarnation, and then refuse the node.
                group.afterNanos(DELIVERY_NANOS, () -> add(node, () -> awaitLogOrStop(node)));
            });
        });
    }

    private void awaitLogOrStop(SimNode node) {
        long index = group.world().checks().committed();
        group.await(
                "node " + node.id() + " has caught up or stopped",
                () -> !node.isUp() || CalmGroup.reports(node, status -> status.appliedIndex() >= index));
    }

    void loseAddition() {
        SimNode leader = group.leader();
        SimNode spare = group.startSpare(chance.chance(0.3));
        group.isolate(leader);
        group.call(leader, 0, node -> node.changeMembership(MembershipChange.of(addition(spare)), group.duration(1)));
        group.afterNanos(
                group.nanos(3) + TWO_QUERIES_NANOS,
                () -> add(spare, () -> {
                    long index = group.world().checks().committed();
                    group.await(
                            "node " + spare.id() + " has caught up",
                            () -> CalmGroup.reports(
                                    spare, status -> status.raft().commitIndex() >= index));
                }));
    }

    /** The commands decide whether the uncommitted membership has a higher index than the removal. */
    void removeDisconnectedLeader() {
        SimNode leader = group.leader();
        group.isolate(leader);
        for (int left = chance.below(400); left > 0; left--) {
            group.clients().propose(group.processOf(leader));
        }
        NodeId any = chance.pick(group.founders()).id();
        MembershipStep step = chance.chance(0.5) ? new MembershipStep.Demote(any) : new MembershipStep.Remove(any);
        group.call(leader, MILLI, node -> node.changeMembership(MembershipChange.of(step), group.duration(1)));
        group.await(
                "another node leads",
                () -> group.leader().leads() && group.leader() != leader,
                () -> remove(leader, () -> {
                    group.after(group.between(0, 6), group.network()::heal);
                    group.await(
                            "node " + leader.id() + " reports its removal",
                            () -> CalmGroup.reports(leader, NodeStatus::removed));
                }));
    }

    private MemberInfo infoOf(SimNode node) {
        return group.world().roster().describe(node.id(), "");
    }

    private MembershipStep addition(SimNode node) {
        return chance.chance(0.5)
                ? new MembershipStep.AddLearner(node.id(), infoOf(node))
                : new MembershipStep.AddVoter(node.id(), infoOf(node));
    }

    private void add(SimNode node, Runnable next) {
        group.change(addition(node), membership -> membership.isMember(node.id()), next);
    }

    private void remove(SimNode node, Runnable next) {
        group.change(new MembershipStep.Remove(node.id()), membership -> !membership.isMember(node.id()), next);
    }

    private void replace(SimNode leaving, SimNode joining, Runnable next) {
        MembershipStep step = new MembershipStep.Replace(joining.id(), infoOf(joining), leaving.id());
        group.change(step, membership -> membership.isVoter(joining.id()), next);
    }
}
