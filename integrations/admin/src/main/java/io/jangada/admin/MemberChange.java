package io.jangada.admin;

import io.jangada.admin.AdminWire.Request;
import io.jangada.admin.AdminWire.Step;
import io.jangada.core.model.ChangeRefusal;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** Carries out one change of the members, with the replicas that it adds and removes. */
record MemberChange(AdminEnvironment environment, Supplier<GroupSurvey> surveys, MembershipChange change) {
    MembershipAt run(Duration timeout) {
        AtomicBoolean sent = new AtomicBoolean();
        environment.repeat(GroupAdmin.BRIEFLY, () -> {
            GroupSurvey survey = surveys.get();
            MembershipAt at = survey.members();
            if (!hasBegun(at)) {
                send(survey, at, sent);
            } else if (!sent.get()) {
                requireKnown(survey, at);
            }
            return at;
        });
        Set<NodeId> renewed = new HashSet<>();
        MembershipAt result = environment.repeat(timeout, () -> finish(renewed));
        for (MembershipStep step : change.steps()) {
            boolean joins = Step.addedBy(step) != null || step instanceof MembershipStep.Promote;
            // A node that is added with its address need not be among the endpoints.
            if (joins && (!sent.get() || surveys.get().hosts().containsKey(step.node()))) {

                ReplicaCheck.awaitWorking(environment, surveys, step.node(), result.index(), timeout);
            }
        }
        change.steps().stream()
                .map(step -> step instanceof MembershipStep.Replace replace ? replace.leaving() : step.node())
                .filter(id -> !result.membership().isMember(id))
                .forEach(id -> GroupSurvey.deleteFormer(environment, surveys, id));
        return result;
    }

    /** The removal of a mistyped id must not look like a repetition. */
    private void requireKnown(GroupSurvey survey, MembershipAt at) {
        for (MembershipStep step : change.steps()) {
            if (!at.membership().isMember(step.node()) && !survey.hosts().containsKey(step.node())) {
                throw new AdminException(
                        "Group " + survey.group() + " has no member " + step.node() + ". Its members are "
                                + at.membership().members(),
                        false);
            }
        }
    }

    private void send(GroupSurvey survey, MembershipAt at, AtomicBoolean sent) {
        if (change.expectedIndex() != MembershipChange.ANY && change.expectedIndex() != at.index()) {
            throw new AdminException(
                    "Cannot change group " + survey.group() + ": " + ChangeRefusal.INDEX_MISMATCH.advice(), false);
        }
        List<MembershipStep> steps =
                change.steps().stream().map(step -> withAddress(step, survey)).toList();
        List<NodeId> added = steps.stream()
                .filter(step -> Step.addedBy(step) != null && !at.membership().isMember(step.node()))
                .map(MembershipStep::node)
                .filter(id -> survey.hosts().containsKey(id) && !survey.isOfSingleNodes())
                .toList();
        try {
            added.forEach(id -> survey.prepare(id, at));
            sent.set(true);
            survey.askGroup(Request.change(survey.group(), new MembershipChange(steps, at.index(), change.force())));
        } catch (AdminException e) {
            if (!e.safeToRetry()) {
                GroupSurvey later = surveys.get();
                added.forEach(id -> later.deleteUnused(id, later.members()));
            } else if (sent.get() && hasBegun(surveys.get().members())) {
                // The call ends before a new voter has caught up. That wait belongs to the timeout of the caller.
                return;
            }
            throw e;
        }
    }

    private static MembershipStep withAddress(MembershipStep step, GroupSurvey survey) {
        MemberInfo info = Step.addedBy(step);
        if (info == null || !info.address().isEmpty()) {
            return step;
        }
        String address = survey.host(step.node()).address();
        if (address.isEmpty()) {
            throw new AdminException("Node " + step.node() + " does not report its address. Name it", false);
        }
        Step named = Step.of(step);
        return new Step(named.kind(), step.node(), new MemberInfo(address, info.priority(), 0), named.leaving()).step();
    }

    private boolean hasBegun(MembershipAt at) {
        return change.steps().stream().allMatch(step -> hasBegun(step, at.membership()));
    }

    private static boolean hasBegun(MembershipStep step, Membership members) {
        NodeId node = step.node();
        if (step instanceof MembershipStep.Remove) {
            return !members.isMember(node);
        } else if (step instanceof MembershipStep.Describe describe) {
            return members.isMember(node)
                    && members.infoOf(node)
                            .withIncarnation(0)
                            .equals(describe.info().withIncarnation(0));
        } else if (step instanceof MembershipStep.AddLearner || step instanceof MembershipStep.Demote) {
            return members.isLearner(node);
        }
        boolean replaced = !(step instanceof MembershipStep.Replace replace && members.isMember(replace.leaving()));
        return members.promotions().containsKey(node) || (members.isVoter(node) && replaced);
    }

    /** Fails temporarily while a new learner catches up, and finally if its replica does not run. */
    private static void requireCaughtUp(GroupSurvey survey, MembershipAt at, NodeId id, Set<NodeId> renewed) {
        HostReport.Replica replica = survey.replicaOn(id).orElse(null);
        if (replica != null && replica.role().equals("FAILED") && !survey.isOfSingleNodes() && renewed.add(id)) {
            survey.renewLearner(id, at);
            throw new AdminException("The new replica on host " + id + " has started again. Allow more time", true);
        }
        ReplicaCheck.requireWorking(survey, id, at.index());
    }

    private MembershipAt finish(Set<NodeId> renewed) {
        GroupSurvey survey = surveys.get();
        MembershipAt at = survey.members();
        for (MembershipStep step : change.steps()) {
            if (Step.addedBy(step) != null
                    && at.membership().isLearner(step.node())
                    && survey.hosts().containsKey(step.node())) {
                requireCaughtUp(survey, at, step.node(), renewed);
            }
            boolean pending = at.membership().promotions().containsKey(step.node());
            if (pending || !hasBegun(step, at.membership())) {
                throw new AdminException(
                        "Member " + step.node() + " of group " + survey.group()
                                + " has not caught up, and is no voter. Check its address"
                                + " and its log. Then promote or remove it",
                        pending);
            }
        }
        return at;
    }
}
