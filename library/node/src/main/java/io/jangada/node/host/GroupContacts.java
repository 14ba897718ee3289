package io.jangada.node.host;

import io.jangada.api.GroupId;
import io.jangada.core.RaftStatus;
import io.jangada.core.config.Timing;
import io.jangada.core.membership.GroupRelation;
import io.jangada.core.message.GroupRow;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.quorum.Quorum;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The row of one group, and the members whose hosts report the same term and leader. Only for the thread of the loop,
 * except for the methods that are marked as thread-safe.
 */
final class GroupContacts implements Predicate<NodeId> {
    private static final Logger LOG = LoggerFactory.getLogger(GroupContacts.class);

    private final GroupId group;
    private final HostedGroups groups;
    private final HostHeartbeats heartbeats;
    private final List<PeerHost> inContact = new ArrayList<>(2);
    /** For each member without contact, the number of its host's heartbeats when the wait for its row started. */
    private final Map<NodeId, Long> awaitedSince = new ConcurrentHashMap<>();
    /** The nodes that have left the group while this one ran. They may have missed their removal. */
    private final Set<NodeId> former = new TreeSet<>();

    private final AtomicBoolean warned = new AtomicBoolean();

    private volatile @Nullable GroupRow row;
    private volatile Membership membership = Membership.NONE;
    private List<NodeId> members = List.of();
    /** The latest identity that was committed. It stays valid if the node falls back to a membership without one. */
    private long committedIdentity;

    /** True if a row of this follower's leader has agreed. A row that differs is then newer, not outdated. */
    private boolean leaderConfirmed;

    private boolean anyWaiting;

    private Set<NodeId> absent = Set.of();

    /** True if the host of a member runs a group that was recovered from this one. */
    private boolean anySuccessor;

    /** True if a row of this group has changed on any host since the latest {@link #refresh}. */
    private volatile boolean outdated = true;
    /** The earliest of the times that the latest {@link #refresh} has passed on, or the time of that call. */
    private long oldestNanos;

    GroupContacts(GroupId group, HostedGroups groups, HostHeartbeats heartbeats) {
        this.group = group;
        this.groups = groups;
        this.heartbeats = heartbeats;
    }

    /** Returns null while the node does not run. Thread-safe. */
    @Nullable
    GroupRow row() {
        return row;
    }

    /** Returns the membership of the latest {@link #publish}. Thread-safe. */
    Membership membership() {
        return membership;
    }

    /** Removes the row until the next {@link #publish}. Thread-safe. */
    void withdraw() {
        if (row != null) {
            row = null;
            groups.rowChanged(group);
        }
    }

    /** Updates the row and the members. Returns whether one of them has changed. */
    boolean publish(RaftStatus status) {
        Membership current = status.currentMembership();
        boolean otherMembers = !current.equals(membership);
        if (otherMembers) {
            former.addAll(membership.members());
            current.members().forEach(former::remove);
            membership = current;
            // A removed node gets no heartbeats, so it must not count those of the hosts.
            members = current.isMember(status.self()) ? current.members() : List.of();
            inContact.removeIf(host -> !members.contains(host.id()));
            awaitedSince.keySet().retainAll(members);
            outdated = true;
            groups.rowChanged(group);
        }
        long identity = current.identity() != 0 ? current.identity() : committedIdentity;
        if (status.membership().index() <= status.commitIndex()) {
            committedIdentity = identity;
        }
        boolean committed = committedIdentity != 0 && committedIdentity == identity;
        GroupRow next = new GroupRow(identity, committed, status.term(), status.leader());
        if (next.equals(row)) {
            return otherMembers;
        }
        row = next;
        inContact.clear();
        awaitedSince.clear();
        leaderConfirmed = false;
        outdated = true;
        groups.rowChanged(group);
        return true;
    }

    boolean seesSuccessor() {
        return anySuccessor;
    }

    /** Records that another host has changed its row of this group. Thread-safe. */
    void rowChanged() {
        outdated = true;
    }

    /**
     * Passes each member with contact and the time of the contact to the action. On a leader, also former members. Does
     * nothing while the rows are the same and the known contacts are younger than half an election timeout.
     *
     * @return whether it has read the rows
     */
    boolean refresh(ObjLongConsumer<NodeId> action) {
        long nowNanos = heartbeats.nanoTime();
        if (!outdated && nowNanos - oldestNanos < timing().electionTimeoutMinNanos() / 2) {
            return false;
        }
        oldestNanos = nowNanos;
        if (!outdated && inContact.size() == members.size() - 1) {
            inContact.forEach(host -> pass(host.id(), host.heardAtNanos(), action));
            return false;
        }
        outdated = false;
        GroupRow own = row;
        anyWaiting = false;
        anySuccessor = false;
        List<NodeId> withoutRow = new ArrayList<>(0);
        for (int i = 0; i < members.size(); i++) {
            NodeId member = members.get(i);
            PeerHost host = heartbeats.peer(member);
            GroupRow other = host == null ? null : host.row(group);
            if (other == null && !member.equals(heartbeats.self())) {
                withoutRow.add(member);
            }
            boolean hadContact = inContact.removeIf(known -> known.id().equals(member));
            if (own == null || host == null) {
                continue;
            }
            boolean agrees = other != null && own.hasSameLeader(other);
            if (other != null) {
                GroupRelation relation = GroupRelation.between(own.identity(), other.identity());
                anyWaiting |= !agrees && (!own.isForeign(other) || relation == GroupRelation.PREDECESSOR);
                anySuccessor |= relation == GroupRelation.SUCCESSOR;
            }
            if (agrees) {
                inContact.add(host);
                awaitedSince.remove(member);
                leaderConfirmed |= member.equals(own.leader());
            }
            // On a slow link, the current row can wait after a large message, so its bytes count as contact.
            boolean rowMayWait = !agrees && !leaderConfirmed && awaitsRow(member, host);
            OptionalLong backlogAtNanos = rowMayWait ? host.arrivals().backlogAtNanos() : OptionalLong.empty();
            if (backlogAtNanos.isPresent()
                    && nowNanos - backlogAtNanos.getAsLong() < timing().electionTimeoutMinNanos()) {
                pass(member, backlogAtNanos.getAsLong(), action);
            }
            // The end of a contact wakes the loop, so that contact has lasted until the latest heartbeat.
            if (agrees || hadContact) {
                pass(member, host.heardAtNanos(), action);
            }
        }
        if (own != null && !former.isEmpty() && own.leader().equals(heartbeats.self())) {
            refreshFormer(own, action);
        }
        absent = Set.copyOf(withoutRow);
        return true;
    }

    private void pass(NodeId member, long atNanos, ObjLongConsumer<NodeId> action) {
        oldestNanos = atNanos - oldestNanos < 0 ? atNanos : oldestNanos;
        action.accept(member, atNanos);
    }

    /**
     * Returns whether a different or missing row may only be outdated. The wait ends after the heartbeats of one
     * election timeout, so that the bytes of other groups cannot hide a stopped node.
     */
    private boolean awaitsRow(NodeId member, PeerHost host) {
        long arrived = host.arrivals().count();
        long waited = arrived - awaitedSince.computeIfAbsent(member, key -> arrived) - host.tableWaits();
        return waited * timing().heartbeatIntervalNanos() < timing().electionTimeoutMinNanos();
    }

    /**
     * On a leader, restarts the wait for the row of a sender, because that node may just have returned. Thread-safe.
     */
    void heard(NodeId sender) {
        GroupRow own = row;
        if (own != null && own.leader().equals(heartbeats.self())) {
            awaitedSince.remove(sender);
        }
    }

    private void refreshFormer(GroupRow own, ObjLongConsumer<NodeId> action) {
        for (NodeId node : former) {
            PeerHost host = heartbeats.peer(node);
            GroupRow other = host == null ? null : host.row(group);
            if (host != null && other != null && own.hasSameLeader(other)) {
                // The report to that node can be lost, so the contact must keep this leader from becoming idle.
                outdated = true;
                action.accept(node, host.heardAtNanos());
            }
        }
    }

    /**
     * Returns whether a sender can be in this group. The leader of an unrelated group with the same id would replace
     * the log, so a sender that is not a member must first report the same identity. Thread-safe.
     */
    boolean accepts(NodeId sender) {
        Membership current = membership;
        PeerHost host = heartbeats.peer(sender);
        GroupRow other = host == null ? null : host.row(group);
        boolean member = current.identity() == 0 || current.isMember(sender);
        if (other == null || other.identity() == 0) {
            return member;
        }
        GroupRow own = row;
        boolean foreign =
                !GroupRelation.between(current.identity(), other.identity()).isRelated()
                        && (!member || (own != null && own.isForeign(other)));
        if (foreign && warned.compareAndSet(false, true)) {
            LOG.warn(
                    "group {} ignores node {}: that node has another group with this id, because one of the two was"
                            + " started alone or with other peers. Remove the wrong group from its host",
                    group,
                    sender);
        }
        return !foreign;
    }

    Timing timing() {
        return heartbeats.timing();
    }

    /** Returns whether a member has contact. */
    @Override
    public boolean test(NodeId member) {
        for (int i = 0; i < inContact.size(); i++) {
            if (inContact.get(i).id().value() == member.value()) {
                return true;
            }
        }
        return false;
    }

    /** Returns the other members whose hosts are silent or do not run the group. */
    Set<NodeId> absent() {
        return absent;
    }

    /** Returns whether a member runs but has another term or leader. It needs heartbeats of the group. */
    boolean anyWaiting() {
        return anyWaiting;
    }

    /**
     * Returns the longest lag among the hosts of the voters that run without contact, or 0 if a majority has contact.
     * Any of these voters can be necessary, because a faster one may be unable to vote.
     */
    long awaitedLagNanos() {
        Membership current = membership;
        if (!anyWaiting || Quorum.isMajority(current, node -> node.equals(heartbeats.self()) || test(node))) {
            return 0;
        }
        long lagNanos = 0;
        for (int i = 0; i < members.size(); i++) {
            NodeId member = members.get(i);
            PeerHost host = heartbeats.peer(member);
            if (host != null && host.row(group) != null && current.isVoter(member) && !test(member)) {
                lagNanos = Math.max(lagNanos, host.lagNanos());
            }
        }
        return lagNanos;
    }

    /** Returns the time of the latest heartbeat of the leader's host, if that host confirms the leader. Thread-safe. */
    OptionalLong leaderHeardAtNanos() {
        GroupRow own = row;
        PeerHost host = own == null ? null : heartbeats.peer(own.leader());
        if (own == null || host == null) {
            return OptionalLong.empty();
        }
        GroupRow other = host.row(group);
        return other != null && own.hasSameLeader(other) ? OptionalLong.of(host.heardAtNanos()) : OptionalLong.empty();
    }
}
