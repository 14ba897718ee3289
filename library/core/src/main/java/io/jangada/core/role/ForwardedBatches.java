package io.jangada.core.role;

import io.jangada.core.message.ForwardOutcome;
import io.jangada.core.message.ForwardResponse;
import io.jangada.core.message.Message;
import io.jangada.core.model.NodeId;
import io.jangada.core.notice.Notice;
import io.jangada.core.replication.ForwardWindow;
import io.jangada.core.replication.Notices;
import org.jspecify.annotations.Nullable;

/**
 * Handles {@linkplain Notice.Commands batches} of forwarded commands and their answers. They change no term.
 *
 * <p>A leader appends a command only at the first sight of its id, after its predecessor, and before all later ids. So
 * a rejection is final, and the sender can propose the command again without changing the order.
 */
final class ForwardedBatches {
    private static final int OUTCOMES = ForwardOutcome.values().length;

    private final Context context;
    private final Transitions transitions;
    private final SenderFilter filter;

    ForwardedBatches(Context context, Transitions transitions) {
        this.context = context;
        this.transitions = transitions;
        this.filter = new SenderFilter(context);
    }

    /** Returns whether the message needs no further handling. */
    boolean receive(Message message) {
        Class<? extends Notice> type = Notices.typeIn(message);
        if (type != Notice.Commands.class && type != Notice.Answers.class) {
            return type != null; // A duty of the node decodes the other notices.
        }
        Notice content = Notices.decode(message);
        if (content instanceof Notice.Commands batch && filter.accepts(message, false)) {
            receive(message.from(), batch);
        } else if (content instanceof Notice.Answers answers
                && answers.outcome() >= 0
                && answers.outcome() < OUTCOMES
                && filter.accepts(response(message.from(), context.self(), answers, 0), false)) {
            for (int i = 0; i < answers.count(); i++) {
                transitions.role().onForwardResponse(response(message.from(), context.self(), answers, i));
            }
        }
        return content != null;
    }

    private void receive(NodeId from, Notice.Commands batch) {
        ForwardWindow.Seen run = context.forwarded.runOf(from, batch.term(), batch.firstId());
        if (run == null) {
            return;
        }
        // A leader knows only the runs of its own term.
        LeaderProposals leader =
                transitions.role() instanceof Leader role && !batch.isQuery() ? role.openProposals() : null;
        boolean inOrder = batch.afterId() == 0 || hasReached(from, batch.term(), batch.afterId());
        Notice.Answers answers = null;
        for (int i = 0; i < batch.commands().size(); i++) {
            long id = batch.firstId() + i;
            if (run.hasReached(id)) {
                continue;
            }
            byte[] command = batch.commands().get(i);
            ForwardOutcome outcome = ForwardOutcome.NOT_LEADER;
            long index = 0;
            if (run.firstTime(id) && leader != null) {
                ForwardOutcome allowed = leader.outcomeOf(command);
                if (allowed != ForwardOutcome.APPENDED) {
                    outcome = allowed;
                } else if (inOrder) {
                    outcome = allowed;
                    index = leader.appendForwarded(from, run, id, command);
                }
            }
            inOrder = index != 0;
            if (answers != null && answers.outcome() == outcome.code()) {
                answers = new Notice.Answers(
                        batch.term(), answers.firstId(), answers.count() + 1, outcome.code(), answers.firstIndex());
            } else {
                send(from, answers);
                answers = new Notice.Answers(batch.term(), id, 1, outcome.code(), index);
            }
        }
        send(from, answers);
    }

    private boolean hasReached(NodeId from, long term, long requestId) {
        ForwardWindow.Seen run = context.forwarded.runOf(from, term, requestId);
        return run != null && run.hasReached(requestId);
    }

    private void send(NodeId to, Notice.@Nullable Answers answers) {
        if (answers != null) {
            context.out()
                    .send(
                            answers.count() == 1
                                    ? response(context.self(), to, answers, 0)
                                    : Notices.encode(context.self(), to, answers));
        }
    }

    private static ForwardResponse response(NodeId from, NodeId to, Notice.Answers answers, int offset) {
        ForwardOutcome outcome = ForwardOutcome.ofCode(answers.outcome());
        boolean appended = outcome == ForwardOutcome.APPENDED;
        return new ForwardResponse(
                from,
                to,
                answers.term(),
                answers.firstId() + offset,
                outcome,
                appended ? answers.firstIndex() + offset : 0,
                appended ? answers.term() : 0);
    }
}
