package io.jangada.node.loop;

import io.jangada.core.model.NodeId;
import io.jangada.node.bootstrap.BootstrapRules;
import io.jangada.node.bootstrap.Contacts;
import io.jangada.node.bootstrap.InstanceReport;
import io.jangada.node.bootstrap.SplitBrain;
import io.jangada.node.compare.FolderMarks;
import io.jangada.node.compare.FolderMarks.Mark;
import io.jangada.node.request.GroupOperation;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Exchanges single reports with other instances, and acts on those of {@linkplain Contacts mutual contacts}: a second
 * group, a recovery, or a request for a change. Only for the thread of the loop, except for {@link #answer}.
 */
final class PeerQuestions {
    final Contacts contacts = new Contacts();
    private final PeerSurvey survey;
    private final NodeLoop<?> loop;

    PeerQuestions(PeerSurvey survey, NodeLoop<?> loop) {
        this.survey = survey;
        this.loop = loop;
    }

    /** The future completes on any thread, after the loop has judged the answer. */
    CompletableFuture<InstanceReport> ask(String address, InstanceReport own) {
        return loop.executor
                .transport
                .ask(loop.initialConfig.group(), address, own.encode())
                .thenApply(InstanceReport::decode)
                .thenApplyAsync(
                        other -> {
                            if (other.isAt(address)) {
                                contacts.record(other, true, loop.clock.nanoTime());
                                judge(survey.report(), other);
                            }
                            return other;
                        },
                        survey::onLoop);
    }

    private void probe(String address, InstanceReport own) {
        if (contacts.mayProbe(address, loop.clock.nanoTime())) {
            CompletableFuture<?> unused = ask(address, own);
        }
    }

    /** Answers the report of another instance with that of this one. Thread-safe. */
    CompletableFuture<byte[]> answer(byte[] question) {
        return CompletableFuture.supplyAsync(
                () -> {
                    InstanceReport asker = InstanceReport.decode(question);
                    InstanceReport own = survey.report();
                    contacts.record(asker, false, loop.clock.nanoTime());
                    survey.askedBy(own, asker);
                    if (SplitBrain.yields(asker, own)) {
                        asker.joinedAddresses().forEach(address -> probe(address, own));
                    } else if (SplitBrain.speaksAgainst(own, asker) || SplitBrain.speaksAgainst(asker, own)) {
                        probe(asker.address(), own);
                        judge(own, asker);
                    } else if (own.settings().listed() && asker.settings().listed()) {
                        serve(own, asker);
                    }
                    return own.encode();
                },
                survey::onLoop);
    }

    private void judge(InstanceReport own, InstanceReport other) {
        if (SplitBrain.yields(own, other)) {
            if (contacts.isMutual(other) || (contacts.hasLostItsName(own) && !own.isAt(other.address()))) {
                yieldTo(other.address());
            } else {
                probe(own.address(), own);
            }
        } else if (contacts.isMutual(other) && mayServe(own)) {
            String split = SplitBrain.reasonToStop(own, other);
            if (split != null) {
                survey.stop(split);
            }
        }
    }

    /** The core keeps a node that has only an initial state apart from its members, and names that cause. */
    private boolean mayServe(InstanceReport own) {
        return !own.leader().isNone()
                || (survey.life.isStarting()
                        && (own.lineage().latest().index() > 0
                                || !own.outsiders().isEmpty()));
    }

    void yieldTo(String successor) {
        FolderMarks marks = loop.executor.checks.marks();
        survey.life.successorAnswered();
        marks.set(Mark.REPLACED, true);
        marks.afterwards(() -> survey.stop("Cannot run "
                + survey.setup.settings().address() + ": an operator has recovered the group"
                + " without it, and " + successor + " continues. Nothing was deleted, and this data folder can have"
                + " commands that the recovery has lost. Move it away, and "
                + (survey.setup.settings().listed() ? "start the instance again" : "add a new member")
                + ". To undo the recovery instead, stop that group and delete " + marks.describe(Mark.REPLACED)));
    }

    private void serve(InstanceReport own, InstanceReport asker) {
        // A late request, or one for another group, names another membership.
        boolean requests = own.leads() && asker.request().equals(own.lineage().latest());
        // An instance that has taken over the name of the leader cannot reach it.
        boolean hidesLeader = !own.leads()
                && asker.lineage().isEmpty()
                && asker.settings().cluster() == own.settings().cluster()
                && own.membersAt(asker.address()).contains(own.leader());
        if ((requests || hidesLeader) && !own.members().isMember(asker.id()) && !contacts.isMutual(asker)) {
            probe(asker.address(), own);
        } else if (requests) {
            List<NodeId> unheard = survey.unheard(loop.clock.nanoTime());
            survey.change(BootstrapRules.stepsFor(asker, own, node -> !unheard.contains(node)), own);
        } else if (hidesLeader) {
            long nanos = PeerSurvey.INTERVAL_NANOS;
            loop.inbox.offer(new GroupOperation.Transfer(own.id(), true, nanos, loop.clock.nanoTime() + nanos));
        }
    }
}
