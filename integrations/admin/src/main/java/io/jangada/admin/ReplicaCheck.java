package io.jangada.admin;

import static java.util.Objects.requireNonNull;

import io.jangada.admin.HostReport.Replica;
import io.jangada.api.GroupId;
import io.jangada.core.membership.GroupRelation;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Compares the members of groups with the replicas that their hosts have. */
final class ReplicaCheck {
    private ReplicaCheck() {}

    /** Returns the problems of the wanted groups. Those that an election or a catch-up can end are safe to retry. */
    static List<AdminException> problems(GroupSurvey survey, Predicate<GroupId> wanted) {
        Map<GroupId, Map<NodeId, Replica>> groups = new TreeMap<>(Comparator.comparingLong(GroupId::value));
        survey.hosts()
                .forEach((id, host) -> host.replicas().stream()
                        .filter(each -> wanted.test(each.group()))
                        .forEach(each -> groups.computeIfAbsent(each.group(), key -> new TreeMap<>())
                                .put(id, each)));
        List<AdminException> problems = new ArrayList<>();
        Set<NodeId> unseen = new TreeSet<>();
        groups.forEach((group, replicas) -> {
            Membership members = replicas.values().stream()
                    .map(Replica::members)
                    .filter(at -> !at.membership().isNone())
                    .max(Comparator.comparingLong(MembershipAt::index))
                    .map(MembershipAt::membership)
                    .orElse(Membership.NONE);
            unrelated(group, replicas.values()).ifPresent(problems::add);
            for (NodeId id : members.isNone() ? replicas.keySet() : members.members()) {
                if (survey.hosts().containsKey(id)) {
                    problemOf(group, id, replicas.get(id))
                            .or(() -> joining(id, replicas.get(id)))
                            .ifPresent(problems::add);
                } else {
                    unseen.add(id);
                }
            }
        });
        unseen.forEach(id -> problems.add(new AdminException(
                "Cannot check host " + id + ": it is a member, but no endpoint answers for it."
                        + (survey.failures().isEmpty() ? " Name its endpoint." : " Check that it runs.")
                        + " If it is lost, evacuate it",
                false)));
        return problems;
    }

    private static Optional<AdminException> joining(NodeId id, @Nullable Replica replica) {
        return Optional.ofNullable(replica)
                .filter(each -> each.role().equals("JOINING"))
                .map(each -> new AdminException(
                        "Member " + id + " of group " + each.group() + " is JOINING: it has not received the state."
                                + " If that lasts, check its log and its disk space",
                        true));
    }

    static Optional<AdminException> unrelated(GroupId group, Collection<Replica> replicas) {
        List<Long> known = replicas.stream()
                .map(each -> each.members().membership().identity())
                .filter(identity -> identity != 0)
                .distinct()
                .toList();
        // A new replica of a recovered group replays the entries with the previous identity.
        long identities = known.stream()
                .filter(identity -> known.stream()
                        .noneMatch(later -> GroupRelation.between(identity, later) == GroupRelation.SUCCESSOR))
                .count();
        return identities <= 1
                ? Optional.empty()
                : Optional.of(new AdminException(
                        "The endpoints have unrelated groups with the id " + group + ". Correct the endpoints. If they"
                                + " are right, remove the wrong group with only the endpoints of its hosts",
                        false));
    }

    private static Optional<AdminException> problemOf(GroupId group, NodeId id, @Nullable Replica replica) {
        String member = "Member " + id + " of group " + group;
        String replace = "run 'jangada group remove-member " + group + " " + id + "', and then 'add-member'";
        String newDisk = ". If the host has a new disk, first remove it from all its groups";
        if (replica == null) {
            return Optional.of(new AdminException(
                    member + " has no replica. Repeat an unfinished creation or removal, or " + replace + newDisk,
                    false));
        } else if (replica.divergence() != null) {
            return Optional.of(new AdminException(
                    member + " is a suspect: " + replica.divergence() + " with 'jangada group rebuild'", false));
        } else if (replica.role().equals("FAILED") || replica.role().equals("STOPPED")) {
            return Optional.of(new AdminException(
                    member + " is " + replica.role() + ". Its log has the cause. Correct that and restart it, or "
                            + replace,
                    false));
        } else if (replica.leader().isNone() || replica.role().equals("REMOVED")) {
            return Optional.of(new AdminException(
                    member + " has no leader. Check its address, and that a majority runs."
                            + " If it has lost its data, " + replace + newDisk,
                    true));
        }
        return Optional.empty();
    }

    /** Waits until the replica of a member has a leader and has applied this index. */
    static void awaitWorking(
            AdminEnvironment environment, Supplier<GroupSurvey> surveys, NodeId id, long index, Duration timeout) {
        if (environment
                        .repeat(GroupAdmin.BRIEFLY, () -> requireWorking(surveys.get(), id, 0))
                        .appliedIndex()
                < index) {
            environment.repeat(timeout, () -> requireWorking(surveys.get(), id, index));
        }
    }

    static Replica requireWorking(GroupSurvey survey, NodeId id, long index) {
        Replica replica = survey.host(id).replica(survey.group()).orElse(null);
        problemOf(survey.group(), id, replica).ifPresent(problem -> {
            throw problem;
        });
        if (requireNonNull(replica).appliedIndex() < index) {
            throw new AdminException("Member " + id + " has not caught up in time. Allow more time", true);
        }
        return replica;
    }
}
