package io.jangada.node;

import io.jangada.api.spi.Clock;
import io.jangada.core.RaftStatus;
import io.jangada.core.message.ChangeRequest;
import io.jangada.core.message.ChangeResponse;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.ForwardResponse;
import io.jangada.core.message.Message;
import io.jangada.core.message.ReadIndexRequest;
import io.jangada.core.model.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Repeats the requests and answers that were lost because there was no connection. The protocol repeats all other
 * messages.
 *
 * <ul>
 *   <li>A request that never left this node had no effect. It is held until there is a connection to the leader.
 *   <li>A command that was sent on a broken connection may have arrived. It is sent again with the same id, because the
 *       leader accepts each id at most once in its term.
 *   <li>An answer to another node that was not sent is kept for the next connection.
 * </ul>
 *
 * A part of the {@link NodeLoop}; only its thread uses this, except for {@link #isRequestOrAnswer}.
 */
final class Redelivery<R> {
    private static final int MAX_ANSWERS = 10_000;

    private final EffectExecutor<R> executor;
    private final RequestIntake<R> intake;
    private final Clock clock;
    private final NodeLoop<R> loop;
    /** The answers that were not sent, in order. If there are too many, the oldest are dropped. */
    private final Deque<Message> answers = new ArrayDeque<>();

    Redelivery(EffectExecutor<R> executor, RequestIntake<R> intake, Clock clock, NodeLoop<R> loop) {
        this.executor = executor;
        this.intake = intake;
        this.clock = clock;
        this.loop = loop;
    }

    /** Returns whether this class handles the loss of a message. Thread-safe. */
    static boolean isRequestOrAnswer(Message message) {
        return message instanceof ForwardRequest
                || message instanceof ChangeRequest
                || message instanceof ReadIndexRequest
                || isAnswer(message);
    }

    private static boolean isAnswer(Message message) {
        return message instanceof ForwardResponse || message instanceof ChangeResponse;
    }

    /** Handles a report about connections; ignores others. */
    void take(Inbox.Report report) {
        if (report instanceof Inbox.Connected connected) {
            connected(connected.peer());
        } else if (report instanceof Inbox.NotSent notSent) {
            notSent(notSent.message());
        }
    }

    private void notSent(Message message) {
        if (message instanceof ForwardRequest request) {
            executor.requests().notSent(request.requestId(), clock.nanoTime());
        } else if (message instanceof ChangeRequest request) {
            executor.requests().notSent(request.requestId(), clock.nanoTime());
        } else if (message instanceof ReadIndexRequest request) {
            executor.requests().notSent(request.requestId(), clock.nanoTime());
        } else if (isAnswer(message)) {
            if (answers.size() >= MAX_ANSWERS) {
                answers.remove();
            }
            answers.add(message);
        }
    }

    private void connected(NodeId peer) {
        List<Message> again = new ArrayList<>();
        answers.removeIf(answer -> answer.to().equals(peer) && again.add(answer));
        RaftStatus status = loop.raftStatus();
        boolean toLeader = !status.leads() && status.leader().equals(peer);
        if (toLeader) {
            for (Request.Propose<R> command : executor.requests().proposals().repeatUnanswered()) {
                again.add(new ForwardRequest(status.self(), peer, command.term, command.id, command.command()));
            }
        }
        again.forEach(executor::send);
        if (toLeader) {
            // Submits the held requests, as for a new leader.
            intake.submit(executor.requests().leadershipChanged(status));
        }
    }
}
