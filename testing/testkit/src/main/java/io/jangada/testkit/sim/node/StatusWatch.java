package io.jangada.testkit.sim.node;

import io.jangada.api.NodeStatus;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.check.Digest;
import io.jangada.testkit.sim.Deed;
import io.jangada.testkit.sim.Harm;
import io.jangada.testkit.sim.world.SimWorld;
import org.jspecify.annotations.Nullable;

/** Passes the status reports of one node to the checkers, the statistics and the trace. */
final class StatusWatch {
    private final NodeId id;
    private final SimWorld world;
    private @Nullable RaftStatus last;
    private boolean removed;

    StatusWatch(NodeId id, SimWorld world) {
        this.id = id;
        this.world = world;
    }

    /** Returns the latest report of the current process; null if there is none. */
    @Nullable
    RaftStatus last() {
        return last;
    }

    /** Records that the process has stopped. */
    void stopped() {
        world.reads().stopped(id);
        last = null;
        removed = false;
    }

    /** Records a report of the running node. Returns whether the node was elected or has a new membership. */
    boolean observe(NodeStatus status) {
        RaftStatus now = status.raft();
        world.checks().observed(now, status.appliedIndex());
        world.checks().check(() -> world.reads().observed(now));
        if (now.damage().isNone() && world.damagedNodes().repaired(id, now.firstIndex() - 1)) {
            world.stats().harm(Harm.REPAIRED, 1);
            world.trace().on(id, 8, () -> "REPAIRED");
        }
        if (status.removed() && !removed) {
            reportsRemoval(now);
        }
        removed = status.removed();
        RaftStatus before = last;
        last = now;
        if (before == null
                || before.role() != now.role()
                || before.term() != now.term()
                || before.commitIndex() != now.commitIndex()
                || before.membership().index() != now.membership().index()) {
            trace(now);
        }
        boolean elected = now.leads() && (before == null || !before.leads());
        if (elected) {
            countElection(now.currentMembership().infoOf(id));
        }
        boolean changed = before != null && !before.membership().equals(now.membership());
        if (changed && !now.currentMembership().isNone() && world.roster().isWitness(id)) {
            countWitness(before, now);
        }
        return elected || changed;
    }

    private void reportsRemoval(RaftStatus now) {
        world.trace().on(id, 21, () -> "REMOVED");
        world.checks().reportsRemoval(id);
        if (now.currentMembership().isMember(id)) {
            world.stats().deed(Deed.LATE_REMOVAL);
        }
    }

    private void countElection(MemberInfo leader) {
        if (leader.isWitness()) {
            world.stats().deed(Deed.WITNESS_ELECTED);
        } else if (leader.priority() == MemberInfo.NEVER_LEADS) {
            world.stats().deed(Deed.NEVER_LEADS_ELECTED);
        }
    }

    private void countWitness(@Nullable RaftStatus before, RaftStatus now) {
        if (before != null
                && !before.currentMembership().isVoter(id)
                && now.currentMembership().isVoter(id)) {
            world.stats().deed(Deed.WITNESS_PROMOTED);
        }
    }

    private void trace(RaftStatus now) {
        long fingerprint = Digest.mix(
                Digest.mix(now.term(), now.commitIndex()), Digest.of(now.role().name()));
        world.trace()
                .on(
                        id,
                        fingerprint,
                        () -> now.role() + " t" + now.term() + " commit " + now.commitIndex() + "/"
                                + now.persistedIndex() + "/" + now.lastIndex() + " " + describe(now));
    }

    private static String describe(RaftStatus status) {
        Membership now = status.currentMembership();
        return "m" + status.membership().index() + now.voters()
                + (now.isJoint() ? " from " + now.outgoing() : "")
                + (now.learners().isEmpty() ? "" : " learn " + now.learners())
                + (now.promotions().isEmpty() ? "" : " promote " + now.promotions());
    }
}
