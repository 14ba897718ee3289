package io.jangada.admin;

import io.jangada.admin.AdminWire.Action;
import io.jangada.admin.AdminWire.Guard;
import io.jangada.admin.AdminWire.Request;
import io.jangada.api.StateComparison;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Replaces the replica of one member by a copy of the others. It deletes only the replica of a learner, and the member
 * stays in the group, so a repetition can follow any step.
 */
record ReplicaRebuild(AdminEnvironment environment, Supplier<GroupSurvey> surveys, NodeId host) {
    void run(boolean voter, boolean trustOthers, Duration timeout) {
        environment.repeat(GroupAdmin.BRIEFLY, () -> checkOthers(trustOthers));
        try {
            change(new MembershipStep.Demote(host), timeout);
            MembershipAt before = environment.repeat(GroupAdmin.BRIEFLY, this::replace);
            ReplicaCheck.awaitWorking(environment, surveys, host, 0, timeout);
            environment.repeat(timeout, () -> checkNew(before));
            if (voter) {
                change(new MembershipStep.Promote(host), timeout);
            }
        } catch (AdminException e) {
            throw new AdminException(
                    e.getMessage() + ". Member " + host + " may be a learner now. Repeat the rebuild with --as "
                            + (voter ? "voter" : "learner"),
                    e.safeToRetry());
        }
    }

    private void change(MembershipStep step, Duration timeout) {
        environment.repeat(timeout, () -> {
            GroupSurvey survey = surveys.get();
            MembershipAt at = survey.members();
            if (at.membership().isVoter(host) == step instanceof MembershipStep.Demote) {
                survey.askGroup(
                        Request.change(survey.group(), MembershipChange.of(step).ifAt(at.index())));
            }
            return at;
        });
    }

    private void require(boolean condition, boolean passes, String problem) {
        if (!condition) {
            throw new AdminException("Cannot rebuild the replica on host " + host + ": " + problem, passes);
        }
    }

    private static String roleOf(GroupSurvey survey, NodeId id) {
        return survey.replicaOn(id).map(HostReport.Replica::role).orElse("");
    }

    private static StateComparison compareAt(GroupSurvey survey, NodeId id) {
        return survey.calls()
                .call(survey.host(id).endpoint(), Request.of(Action.COMPARE, survey.group()))
                .as(StateComparison.class);
    }

    /** Rejects the rebuild, before anything changes, if the group may need this replica. */
    private StateComparison checkOthers(boolean trustOthers) {
        GroupSurvey survey = surveys.get();
        survey.host(host);
        require(!survey.isOfSingleNodes(), false, "it is a single node. Replace the member by one with empty folders");
        require(
                survey.holders().stream().anyMatch(other -> !other.id().equals(host)),
                false,
                "no other host has the group. Name all endpoints, or restore a backup");
        Membership members = survey.members().membership();
        require(
                members.isMember(host) && !members.infoOf(host).isWitness(),
                false,
                "it is a witness or no member. The members are " + members.members());
        // An interrupted rebuild leaves only a learner without a replica.
        if (members.isVoter(host) && survey.replicaOn(host).isEmpty()) {
            ReplicaCheck.requireWorking(survey, host, 0);
        }
        survey.requireSpace(survey.host(host));
        List<NodeId> others =
                members.voters().stream().filter(id -> !id.equals(host)).toList();
        List<NodeId> working = others.stream()
                .filter(id -> Set.of("LEADER", "FOLLOWER").contains(roleOf(survey, id)))
                .toList();
        Optional<NodeId> source =
                working.stream().filter(id -> !members.infoOf(id).isWitness()).findFirst();
        require(
                source.isPresent() && working.size() > others.size() / 2,
                true,
                "the group needs it for a quorum. The other voters are " + others + ", and only " + working
                        + " work. Repair the others first");
        StateComparison result = compareAt(survey, source.orElseThrow());
        Set<NodeId> wrong = new TreeSet<>(result.suspects());
        wrong.removeIf(
                id -> id.equals(host) || (!result.decided() && result.equal().contains(id)));
        require(
                wrong.isEmpty(),
                false,
                "the members " + wrong + " differ from " + (result.decided() ? "the majority" : result.equal())
                        + ". If they are wrong too, run "
                        + wrong.stream()
                                .map(id -> "'jangada group remove-member " + survey.group() + " " + id + "', ")
                                .collect(Collectors.joining())
                        + "repeat the rebuild with --trust-others, and add them again with 'add-member'."
                        + " If one of them is right, remove the members that differ from it instead");
        require(
                trustOthers || result.decided() || result.equal().contains(host),
                false,
                "no majority confirms the other replicas, so it may be the only right one. Check their data, and"
                        + " add --trust-others");
        return result;
    }

    private MembershipAt replace() {
        GroupSurvey survey = surveys.get();
        MembershipAt at = survey.members();
        require(
                at.membership().isLearner(host) && !at.membership().promotions().containsKey(host),
                true,
                "another change of this member is in progress. Finish or undo it");
        String endpoint = survey.host(host).endpoint();
        Request deletion = Request.of(Action.DELETE, survey.group(), List.of(), at.index());
        survey.calls()
                .call(endpoint, deletion.with(new Guard(0, 0, at.membership().identity())));
        survey.calls().call(endpoint, Request.of(Action.JOIN, survey.group()));
        return at;
    }

    /** Returns when the group has accepted the new replica, which has caught up and does not differ. */
    private StateComparison checkNew(MembershipAt before) {
        GroupSurvey survey = surveys.get();
        require(!roleOf(survey, host).equals("FAILED"), false, "the new replica has failed. Its log has the cause");
        require(
                roleOf(survey, host).equals("LEARNER")
                        && !survey.members()
                                .membership()
                                .infoOf(host)
                                .equals(before.membership().infoOf(host)),
                true,
                "the new replica has not caught up. Check its log and its disk space, or allow more time");
        StateComparison result = compareAt(survey, host);
        require(!result.suspects().contains(host), false, result.toString());
        return result;
    }
}
