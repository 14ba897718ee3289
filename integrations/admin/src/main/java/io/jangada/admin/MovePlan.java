package io.jangada.admin;

import static java.util.Objects.requireNonNull;

import io.jangada.admin.HostReport.Replica;
import io.jangada.api.GroupId;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Plans moves from the reports of the hosts. A plan begins with the rest of interrupted moves. */
final class MovePlan {
    private final GroupSurvey survey;
    private final List<ReplicaMove> moves = new ArrayList<>();

    /** The groups of each host after the moves so far, without witnesses. */
    private final Map<NodeId, Set<GroupId>> placed = new TreeMap<>();

    /** The members of each group after the moves so far. */
    private final Map<GroupId, Set<NodeId>> members = new HashMap<>();

    /** The size of each group's largest snapshot, and the space that each host has after the moves so far. */
    private final Map<GroupId, Long> stateBytes = new HashMap<>();

    private final Map<NodeId, Long> usableBytes = new HashMap<>();

    /** The hosts that lack the replica of a member. The others refuse a host with a new disk while it is a member. */
    private final Set<NodeId> incomplete = new HashSet<>();

    MovePlan(GroupSurvey survey) {
        this.survey = survey;
        Map<GroupId, MembershipAt> latest = new TreeMap<>(Comparator.comparingLong(GroupId::value));
        for (HostReport host : survey.hosts().values()) {
            placed.put(host.id(), new LinkedHashSet<>());
            usableBytes.put(host.id(), host.usableBytes());
            for (Replica replica : host.replicas()) {
                stateBytes.merge(replica.group(), replica.snapshotBytes(), Math::max);
                if (!replica.members().membership().isNone()) {
                    latest.merge(
                            replica.group(),
                            replica.members(),
                            (one, other) -> one.index() >= other.index() ? one : other);
                }
            }
        }
        latest.forEach((group, at) -> place(group, at.membership().leaveJoint()));
        for (HostReport host : survey.hosts().values()) {
            Set<GroupId> held = host.replicas().stream().map(Replica::group).collect(Collectors.toSet());
            if (!held.containsAll(groupsOf(host.id()))) {
                incomplete.add(host.id());
            }
            for (Replica replica : host.replicas()) {
                MembershipAt at = latest.get(replica.group());
                if (at != null && !at.membership().leaveJoint().isMember(host.id())) {
                    moves.add(new ReplicaMove(replica.group(), host.id(), NodeId.NONE));
                }
            }
        }
    }

    private void place(GroupId group, Membership membership) {
        members.put(group, new HashSet<>(membership.members()));
        membership.members().stream()
                .filter(id -> !membership.infoOf(id).isWitness())
                .forEach(id -> groupsOf(id).add(group));
        membership.promotions().forEach((learner, leaving) -> {
            if (membership.isMember(leaving)) {
                add(new ReplicaMove(group, leaving, learner));
            }
        });
    }

    private Set<GroupId> groupsOf(NodeId host) {
        return placed.computeIfAbsent(host, id -> new LinkedHashSet<>());
    }

    private Set<NodeId> membersOf(GroupId group) {
        return requireNonNull(members.get(group));
    }

    private long neededBytes(GroupId group) {
        return GroupSurvey.COPIES * stateBytes.getOrDefault(group, 0L);
    }

    private boolean canTake(NodeId host, GroupId group) {
        return !membersOf(group).contains(host) && usableBytes.getOrDefault(host, 0L) > neededBytes(group);
    }

    private void add(ReplicaMove move) {
        usableBytes.merge(move.to(), -neededBytes(move.group()), Long::sum);
        moves.add(move);
        groupsOf(move.from()).remove(move.group());
        groupsOf(move.to()).add(move.group());
        membersOf(move.group()).remove(move.from());
        membersOf(move.group()).add(move.to());
    }

    /** Returns the hosts that can take replicas, those with the fewest first. */
    private List<NodeId> targets() {
        return survey.hosts().values().stream()
                .filter(host -> !host.draining() && !incomplete.contains(host.id()))
                .map(HostReport::id)
                .sorted(Comparator.comparingInt(id -> groupsOf(id).size()))
                .toList();
    }

    List<ReplicaMove> evacuating(NodeId host, Consumer<AdminException> skipped) {
        if (!placed.containsKey(host)) {
            throw survey.missing("No endpoint and no group has host " + host);
        }
        for (Replica replica :
                survey.hosts().containsKey(host) ? survey.host(host).replicas() : List.<Replica>of()) {
            if (!members.containsKey(replica.group())) {
                skipped.accept(new AdminException(
                        "Cannot move group " + replica.group() + ": no running replica knows its members."
                                + " Start it, name the endpoints of its other hosts, or remove it",
                        false));
            }
        }
        for (GroupId group : List.copyOf(groupsOf(host))) {
            targets().stream()
                    .filter(id -> canTake(id, group))
                    .findFirst()
                    .ifPresentOrElse(
                            target -> add(new ReplicaMove(group, host, target)),
                            () -> skipped.accept(new AdminException(
                                    "No host can take group " + group + ": all others are members, drain, or lack"
                                            + " space or replicas. Add a host, and name its endpoint",
                                    false)));
        }
        return List.copyOf(moves);
    }

    List<ReplicaMove> balancing() {
        for (Optional<ReplicaMove> next = nextToBalance(); next.isPresent(); next = nextToBalance()) {
            add(next.get());
        }
        return List.copyOf(moves);
    }

    /** Returns a move to the emptiest host that can take a group of a host with at least two more. */
    private Optional<ReplicaMove> nextToBalance() {
        List<NodeId> hosts = targets();
        for (NodeId to : hosts) {
            for (int i = hosts.size() - 1;
                    groupsOf(hosts.get(i)).size() > groupsOf(to).size() + 1;
                    i--) {
                for (GroupId group : groupsOf(hosts.get(i))) {
                    if (canTake(to, group)) {
                        return Optional.of(new ReplicaMove(group, hosts.get(i), to));
                    }
                }
            }
        }
        return Optional.empty();
    }
}
