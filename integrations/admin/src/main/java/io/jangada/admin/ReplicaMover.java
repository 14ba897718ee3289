package io.jangada.admin;

import io.jangada.admin.AdminWire.Request;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries out one move. It stores nothing: the committed members and the replicas on the hosts show how far an earlier
 * attempt has come. Each change names the index of the members that it relies on, so a late one has no effect.
 */
final class ReplicaMover {
    private final AdminEnvironment environment;
    private final Supplier<GroupSurvey> surveys;
    private final ReplicaMove move;
    private final NodeId from;
    private final NodeId to;
    private boolean renewed;

    ReplicaMover(AdminEnvironment environment, Supplier<GroupSurvey> surveys, ReplicaMove move) {
        this.environment = environment;
        this.surveys = surveys;
        this.move = move;
        this.from = move.from();
        this.to = move.to();
    }

    void run(Duration timeout) {
        if (!to.isNone()) {
            changeMembers(timeout);
            try {
                long index = environment
                        .repeat(GroupAdmin.BRIEFLY, () -> surveys.get().members())
                        .index();
                ReplicaCheck.awaitWorking(environment, surveys, to, index, timeout);
            } catch (AdminException e) {
                throw new AdminException(
                        "Cannot " + move + ": the members have changed, but the old replica is not deleted. "
                                + e.getMessage(),
                        e.safeToRetry());
            }
        }
        GroupSurvey.deleteFormer(environment, surveys, from);
    }

    private void changeMembers(Duration timeout) {
        if (!environment.repeat(GroupAdmin.BRIEFLY, this::isNeeded)) {
            return;
        }
        try {
            environment.repeat(timeout, this::advance);
        } catch (AdminException cause) {
            String outcome = "The move is undone";
            try {
                if (environment.repeat(GroupAdmin.BRIEFLY, this::undo)) {
                    return;
                }
            } catch (AdminException e) {
                outcome = "Repeat the move to finish or undo it";
            }
            throw new AdminException(
                    "Cannot " + move + ": " + cause.getMessage() + ". " + outcome, cause.safeToRetry());
        }
    }

    /** Rejects a wrong move before anything changes. Returns false if the members are as wanted. */
    private boolean isNeeded() {
        GroupSurvey survey = surveys.get();
        Membership members = survey.members().membership();
        if (hasMoved(members)) {
            // A mistyped id must not look like a repetition.
            survey.host(from);
            return false;
        }
        String problem = problemOf(members);
        if (survey.isOfSingleNodes() || problem != null) {
            throw new AdminException(
                    "Cannot " + move + ": "
                            + (problem != null ? problem : "these are single nodes. Add and remove members instead"),
                    false);
        }
        if (!members.isMember(to)) {
            survey.host(to);
        }
        return true;
    }

    private boolean hasMoved(Membership members) {
        return !members.isMember(from)
                && members.isMember(to)
                && !members.promotions().containsKey(to);
    }

    private @Nullable String problemOf(Membership members) {
        if (!members.isMember(from)) {
            return "host " + from + " is no member. The members are " + members.members();
        } else if (members.isVoter(to) || (members.isMember(to) && !members.isVoter(from)) || from.equals(to)) {
            return "host " + to + " is a member already. Choose another host";
        } else if (members.infoOf(from).isWitness()) {
            return "the member is a witness. Move it with changeMembership";
        }
        NodeId other = members.promotions().entrySet().stream()
                .filter(each -> each.getValue().equals(from))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(to);
        return other.equals(to) ? null : "it is moving to host " + other + ". Repeat that move first";
    }

    /** Takes the next step. Returns only when the new replica has replaced the old one. */
    private boolean advance() {
        GroupSurvey survey = surveys.get();
        MembershipAt at = survey.members();
        Membership members = at.membership();
        if (hasMoved(members)) {
            return true;
        }
        String problem = problemOf(members);
        if (problem != null) {
            throw new AdminException(problem, false);
        }
        MemberInfo info =
                new MemberInfo(survey.host(to).address(), members.infoOf(from).priority(), 0);
        String role = survey.replicaOn(to).map(HostReport.Replica::role).orElse("");
        MembershipStep removal = new MembershipStep.Remove(from);
        if (!members.isMember(to)) {
            survey.prepare(to, at);
            change(
                    survey,
                    at,
                    members.isVoter(from)
                            ? MembershipChange.of(new MembershipStep.Replace(to, info, from))
                            : MembershipChange.of(new MembershipStep.AddLearner(to, info), removal));
        } else if (role.equals("FAILED") && !renewed) {
            renewed = true;
            survey.renewLearner(to, at);
        } else if (role.equals("FAILED") || role.equals("STOPPED")) {
            throw new AdminException(
                    "the new replica is " + role + ". The log of host " + to + " has the cause",
                    role.equals("STOPPED"));
        } else if (role.isEmpty()) {
            // The group accepts another replica of this host only as a new member.
            change(survey, at, MembershipChange.of(new MembershipStep.Remove(to)));
        } else if (!members.promotions().containsKey(to)) {
            change(survey, at, MembershipChange.of(new MembershipStep.Promote(to), removal));
        }
        throw new AdminException(
                "the new replica has not caught up in time. Check that the hosts reach " + info.address()
                        + ", or allow more time",
                true);
    }

    /** Removes the new replica, unless it has replaced the old one meanwhile. Returns whether it has. */
    private boolean undo() {
        GroupSurvey survey = surveys.get();
        MembershipAt at = survey.members();
        if (hasMoved(at.membership())) {
            return true;
        }
        if (at.membership().isLearner(to)) {
            change(survey, at, MembershipChange.of(new MembershipStep.Remove(to)));
            throw new AdminException("the new member is being removed", true);
        }
        survey.host(to);
        survey.deleteUnused(to, at);
        return false;
    }

    private void change(GroupSurvey survey, MembershipAt at, MembershipChange change) {
        survey.askGroup(Request.change(move.group(), change.ifAt(at.index())));
    }
}
