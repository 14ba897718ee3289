package io.jangada.admin;

import io.jangada.admin.AdminWire.Action;
import io.jangada.admin.AdminWire.Guard;
import io.jangada.admin.AdminWire.Request;
import io.jangada.admin.HostReport.Replica;
import io.jangada.api.GroupId;
import io.jangada.api.internal.FirstIdentity;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The reports of all endpoints at about one time, for one group or for all.
 *
 * @param failures those of the endpoints that have not answered
 */
record GroupSurvey(
        AdminCalls calls, GroupId group, SortedMap<NodeId, HostReport> hosts, List<AdminException> failures) {
    /** The snapshot and the state machine each have a copy of a state. */
    static final int COPIES = 2;

    /** Asks each endpoint. With a guard, each must answer. */
    static GroupSurvey take(AdminCalls calls, List<String> endpoints, GroupId group, Guard guard) {
        SortedMap<NodeId, HostReport> hosts = new TreeMap<>();
        List<AdminException> failures = new ArrayList<>();
        for (String endpoint : endpoints) {
            HostReport host;
            try {
                host = calls.call(endpoint, Request.of(Action.STATUS, group).with(guard))
                        .as(HostReport.class);
            } catch (AdminException e) {
                if (!guard.equals(Guard.NONE)) {
                    throw e;
                }
                failures.add(e);
                continue;
            }
            for (HostReport other : hosts.values()) {
                if (other.id().equals(host.id()) || !Objects.equals(other.cluster(), host.cluster())) {
                    throw new AdminException(
                            other.endpoint() + " and " + endpoint
                                    + " have the same id, or belong to different clusters."
                                    + " Name each host of one cluster once",
                            false);
                }
            }
            hosts.put(host.id(), copy(host, endpoint, host.replicas()));
        }
        return new GroupSurvey(calls, group, hosts, failures);
    }

    private static HostReport copy(HostReport host, String endpoint, List<Replica> replicas) {
        return new HostReport(
                endpoint, host.id(), host.address(), host.cluster(), host.draining(), host.usableBytes(), replicas);
    }

    /** Returns the reports in which each lag refers to the commit index of the whole group. */
    List<HostReport> withLags() {
        Map<GroupId, Long> committed = new HashMap<>();
        hosts.values()
                .forEach(host -> host.replicas()
                        .forEach(each -> committed.merge(each.group(), each.appliedIndex() + each.lag(), Math::max)));
        Function<Replica, Replica> lagging = each -> new Replica(
                each.group(),
                each.role(),
                each.leader(),
                each.term(),
                each.members(),
                each.appliedIndex(),
                committed.getOrDefault(each.group(), 0L) - each.appliedIndex(),
                each.snapshotBytes(),
                each.logEntries(),
                each.divergence());
        return hosts.values().stream()
                .map(host -> copy(
                        host,
                        host.endpoint(),
                        host.replicas().stream().map(lagging).toList()))
                .toList();
    }

    /** Returns an exception for something that is missing. An endpoint that has not answered may have it. */
    AdminException missing(String text) {
        if (failures.isEmpty()) {
            return new AdminException(
                    text + ". Check the id (hexadecimal), and name the endpoints of all hosts", false);
        }
        return combined(text, failures);
    }

    static AdminException combined(String text, List<AdminException> failures) {
        String causes = failures.stream().map(AdminException::getMessage).collect(Collectors.joining(". "));
        return new AdminException(text + ". " + causes, failures.stream().allMatch(AdminException::safeToRetry));
    }

    GroupSurvey requireAll() {
        if (!failures.isEmpty()) {
            throw missing("Each endpoint must answer. Omit that of a host only if it is lost");
        }
        return this;
    }

    HostReport host(NodeId id) {
        HostReport host = hosts.get(id);
        if (host == null) {
            throw missing("Host " + id + " is not among the hosts that answer, " + hosts.keySet());
        }
        return host;
    }

    Optional<Replica> replicaOn(NodeId id) {
        return Optional.ofNullable(hosts.get(id)).flatMap(host -> host.replica(group));
    }

    /** Returns the hosts that have the group. The leader is the first, if there is one. */
    List<HostReport> holders() {
        List<HostReport> holders = hosts.values().stream()
                .filter(host -> host.replica(group).isPresent())
                .sorted(Comparator.comparingLong(
                                (HostReport host) -> rank(host.replica(group).orElseThrow()))
                        .reversed())
                .toList();
        if (holders.isEmpty()) {
            throw missing("No host has group " + group);
        }
        return holders;
    }

    private static long rank(Replica replica) {
        return switch (replica.role()) {
            case "LEADER" -> 2 + replica.term();
            case "FOLLOWER" -> 1;
            default -> 0;
        };
    }

    /** Returns the leader, or else the replica that most likely reaches it. Never decides between unrelated groups. */
    HostReport contact() {
        ReplicaCheck.unrelated(
                        group,
                        holders().stream()
                                .map(host -> host.replica(group).orElseThrow())
                                .toList())
                .ifPresent(problem -> {
                    throw problem;
                });
        return holders().getFirst();
    }

    AdminWire.Reply askGroup(Request request) {
        return calls.call(contact().endpoint(), request);
    }

    /** Returns the committed members. */
    MembershipAt members() {
        return askGroup(Request.of(Action.MEMBERS, group)).as(MembershipAt.class);
    }

    /**
     * Requires that all replicas are from an earlier attempt to create this group. Returns the first members that lack
     * a replica; none if the members have changed since.
     *
     * @param identity that of a group from a backup; 0 for an empty group
     */
    List<HostReport> lacking(Collection<NodeId> ids, long identity) {
        Set<NodeId> first = new TreeSet<>(ids);
        boolean changed = false;
        String unusable = "";
        for (HostReport host : hosts.values()) {
            Replica replica = host.replica(group).orElse(null);
            Membership known =
                    replica == null ? Membership.NONE : replica.members().membership();
            boolean sameMembers = Set.copyOf(known.members()).equals(first);
            // An empty group gets its identity with an entry, so only a group from a backup has one before that.
            boolean firstKnown =
                    identity != 0 || (replica != null && replica.members().index() == 0);
            if (!known.isNone()
                    && ((identity == 0 && !sameMembers)
                            || (firstKnown && !FirstIdentity.continues(known.identity(), identity)))) {
                throw new AdminException(
                        "Cannot create group " + group + ": host " + host.id()
                                + " has a group with this id, on the hosts "
                                + known.members()
                                + ". Use another id, or 'jangada group rollback' with one of its own backups."
                                + " If the creation of that group is unfinished,"
                                + " repeat it with the same hosts and backup, or remove the group",
                        false);
            }
            changed |= !known.isNone() && !sameMembers;
            boolean joins = replica != null && replica.role().equals("JOINING") && !first.contains(host.id());
            if (replica != null && !joins && (known.isNone() || replica.role().equals("FAILED"))) {
                unusable = "its replica on host " + host.id() + " is " + replica.role();
            }
        }
        if (!changed && !unusable.isEmpty()) {
            throw new AdminException(
                    "Cannot create group " + group + ": " + unusable
                            + ". See the log of that host. Remove the group, or use another id",
                    false);
        }
        return changed
                ? List.of()
                : first.stream()
                        .filter(id -> replicaOn(id).isEmpty())
                        .map(this::host)
                        .toList();
    }

    /** Deletes the replica on a host if these committed members lack it. Also finishes a failed deletion. */
    void deleteUnused(NodeId id, MembershipAt members) {
        if (!members.membership().isMember(id) && hosts.containsKey(id) && !isOfSingleNodes()) {
            delete(id, members);
        }
    }

    private void delete(NodeId id, MembershipAt members) {
        Request deletion = Request.of(Action.DELETE, group, List.of(), members.index());
        calls.call(
                host(id).endpoint(),
                deletion.with(new Guard(0, 0, members.membership().identity())));
    }

    /** Deletes the replica of a previous member. If its host does not answer, says that the replica may remain. */
    static void deleteFormer(AdminEnvironment environment, Supplier<GroupSurvey> surveys, NodeId id) {
        try {
            environment.repeat(GroupAdmin.BRIEFLY, () -> {
                GroupSurvey survey = surveys.get();
                if (!survey.hosts.containsKey(id) && !survey.isOfSingleNodes()) {
                    survey.requireAll();
                }
                survey.deleteUnused(id, survey.members());
                return survey;
            });
        } catch (AdminException e) {
            throw new AdminException(
                    "Host " + id + " is no member, but its replica may remain: " + e.getMessage()
                            + ". Repeat this when the host runs",
                    e.safeToRetry());
        }
    }

    boolean isOfSingleNodes() {
        return hosts.values().stream().anyMatch(host -> host.cluster() == null);
    }

    /** Starts an empty replica on a host that is no member. */
    void prepare(NodeId id, MembershipAt members) {
        HostReport target = host(id);
        requireSpace(target);
        if (!replicaOn(id)
                .map(replica -> replica.role().equals("JOINING") && replica.term() == 0)
                .orElse(false)) {
            deleteUnused(id, members);
            calls.call(target.endpoint(), Request.of(Action.JOIN, group));
        }
    }

    /**
     * Replaces the failed replica of a learner by an empty one. On a host with a new disk, the first replica stops when
     * it reads its previous incarnation in the log. A returned replica does not (decisions.md).
     */
    void renewLearner(NodeId id, MembershipAt members) {
        delete(id, members);
        calls.call(host(id).endpoint(), Request.of(Action.JOIN, group));
    }

    void requireSpace(HostReport target) {
        long stateBytes = holders().stream()
                .mapToLong(host -> host.replica(group).orElseThrow().snapshotBytes())
                .max()
                .orElse(0);
        requireSpace(target.id(), target.usableBytes(), COPIES * stateBytes);
    }

    static void requireSpace(NodeId host, long usableBytes, long neededBytes) {
        if (usableBytes <= Math.max(0, neededBytes)) {
            throw new AdminException(
                    "Host " + host + " has too little space: " + usableBytes + " bytes above its disk reserve"
                            + (neededBytes > 0 ? ", and the replica needs " + neededBytes : "")
                            + ". Free space there, or choose another host",
                    false);
        }
    }
}
