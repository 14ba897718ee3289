package io.jangada.node.life;

import io.jangada.core.model.NodeId;
import io.jangada.node.bootstrap.BootstrapRules;
import io.jangada.node.bootstrap.Contacts;
import io.jangada.node.bootstrap.InstanceReport;
import io.jangada.node.bootstrap.SplitBrain;
import io.jangada.node.duty.Turn;
import io.jangada.node.folder.FolderMarks;
import io.jangada.node.folder.FolderMarks.Mark;
import io.jangada.node.request.GroupOperation;
import io.jangada.node.request.RequestFuture;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Exchanges single reports with other instances, and acts on those of {@linkplain Contacts mutual contacts}: a second
 * group, a recovery, or a request for a change. Only for the thread of the loop, except for {@link #answer}.
 */
final class PeerQuestions {
    private final Contacts contacts = new Contacts();
    private final PeerSurvey survey;
    private final OwnReport report;
    private final PeerSurvey.Parts parts;

    PeerQuestions(PeerSurvey survey, OwnReport report, PeerSurvey.Parts parts) {
        this.survey = survey;
        this.report = report;
        this.parts = parts;
    }

    boolean isMutual(InstanceReport other) {
        return contacts.isMutual(other);
    }

    /** The future completes on any thread, after the loop has judged the answer. */
    CompletableFuture<InstanceReport> ask(String address, InstanceReport own) {
        return parts.connections()
                .ask(address, own.encode())
                .thenApply(InstanceReport::decode)
                .thenCompose(other -> onLoop(turn -> {
                    if (other.isAt(address)) {
                        contacts.record(other, true, turn.nowNanos());
                        judge(report.current(), other, turn);
                    }
                    return other;
                }));
    }

    private <T> CompletableFuture<T> onLoop(Function<Turn, T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        survey.onLoop(turn -> result.completeAsync(() -> work.apply(turn), Runnable::run));
        return result;
    }

    private void probe(String address, InstanceReport own) {
        if (contacts.mayProbe(address, parts.clock().nanoTime())) {
            CompletableFuture<?> unused = ask(address, own);
        }
    }

    /** Answers the report of another instance with that of this one. Thread-safe. */
    CompletableFuture<byte[]> answer(byte[] question) {
        return onLoop(turn -> {
            InstanceReport asker = InstanceReport.decode(question);
            InstanceReport own = report.current();
            contacts.record(asker, false, parts.clock().nanoTime());
            survey.askedBy(own, asker);
            if (SplitBrain.yields(asker, own)) {
                asker.joinedAddresses().forEach(address -> probe(address, own));
            } else if (SplitBrain.speaksAgainst(own, asker) || SplitBrain.speaksAgainst(asker, own)) {
                probe(asker.address(), own);
                judge(own, asker, turn);
            } else if (own.settings().listed() && asker.settings().listed()) {
                serve(own, asker, turn);
            }
            return own.encode();
        });
    }

    private void judge(InstanceReport own, InstanceReport other, Turn turn) {
        if (SplitBrain.yields(own, other)) {
            if (contacts.isMutual(other) || (contacts.hasLostItsName(own) && !own.isAt(other.address()))) {
                yieldTo(other.address(), turn);
            } else {
                probe(own.address(), own);
            }
        } else if (contacts.isMutual(other) && mayServe(own)) {
            String split = SplitBrain.reasonToStop(own, other);
            if (split != null) {
                PeerSurvey.stop(turn, split);
            }
        }
    }

    /** The core keeps a node that has only an initial state apart from its members, and names that cause. */
    private boolean mayServe(InstanceReport own) {
        return !own.leader().isNone()
                || (parts.standing().life().isStarting()
                        && (own.lineage().latest().index() > 0
                                || !own.outsiders().isEmpty()));
    }

    void yieldTo(String successor, Turn turn) {
        FolderMarks marks = parts.marks();
        parts.standing().life().successorAnswered();
        marks.set(Mark.REPLACED, true);
        marks.afterwards(() -> PeerSurvey.stop(
                turn,
                "Cannot run "
                        + report.setup().settings().address() + ": an operator has recovered the group"
                        + " without it, and " + successor
                        + " continues. Nothing was deleted, and this data folder can have"
                        + " commands that the recovery has lost. Move it away, and "
                        + (report.setup().settings().listed() ? "start the instance again" : "add a new member")
                        + ". To undo the recovery instead, stop that group and delete "
                        + marks.describe(Mark.REPLACED)));
    }

    private void serve(InstanceReport own, InstanceReport asker, Turn turn) {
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
            List<NodeId> unheard = survey.unheard(turn);
            survey.change(BootstrapRules.stepsFor(asker, own, node -> !unheard.contains(node)), own);
        } else if (hidesLeader) {
            long nanos = PeerSurvey.INTERVAL_NANOS;
            parts.inbox()
                    .offer(new GroupOperation.Transfer(
                            own.id(), true, nanos, parts.clock().nanoTime() + nanos, new RequestFuture<>()));
        }
    }
}
