package io.jangada.server.cluster;

import io.jangada.api.ClusterId;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The members of the cluster as this node currently knows them, and the identity of this node. Thread-safe. */
public final class ClusterView {
    private final ClusterId cluster;
    private final NodeId self;
    private final Supplier<MembershipAt> membership;
    private volatile ClusterSettings settings = new ClusterSettings(Membership.NONE);

    public ClusterView(ClusterId cluster, NodeId self, Supplier<MembershipAt> membership) {
        this.cluster = cluster;
        this.self = self;
        this.membership = membership;
    }

    public ClusterId cluster() {
        return cluster;
    }

    /** Returns the identity of this node. */
    public NodeId self() {
        return self;
    }

    /** Returns the membership that is in force on this node, committed or not. */
    public MembershipAt membership() {
        return membership.get();
    }

    /** Returns the membership in force, without the index of its entry. */
    public Membership currentMembership() {
        return membership().membership();
    }

    /** Returns the shared settings in the membership in force. */
    public ClusterSettings settings() {
        Membership now = currentMembership();
        ClusterSettings known = settings;
        if (!known.isOf(now)) {
            known = new ClusterSettings(now);
            settings = known;
        }
        return known;
    }

    /** Returns all members, ordered by identity. */
    public List<Member> members() {
        Membership now = currentMembership();
        return now.members().stream().map(id -> Member.of(id, now)).toList();
    }

    /** Returns the member with this identity. */
    public Optional<Member> find(NodeId id) {
        Membership now = currentMembership();
        return now.members().contains(id) ? Optional.of(Member.of(id, now)) : Optional.empty();
    }

    /** Returns the name of a member; its identity if the name is not known. */
    public String nameOf(NodeId id) {
        return find(id).map(Member::name).filter(name -> !name.isEmpty()).orElse(id.toString());
    }

    /** Returns whether this node has no vote, and will get none without a request. */
    public boolean staysLearner() {
        Membership now = currentMembership();
        return !now.isVoter(self) && !now.promotions().containsKey(self);
    }

    /** Returns whether this node has no vote: it is a learner or not yet a member. */
    public boolean isLearner() {
        return !currentMembership().isVoter(self);
    }
}
