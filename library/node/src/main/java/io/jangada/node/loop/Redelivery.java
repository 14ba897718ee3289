package io.jangada.node.loop;

import io.jangada.api.spi.Clock;
import io.jangada.core.RaftStatus;
import io.jangada.core.message.ChangeRequest;
import io.jangada.core.message.ChangeResponse;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.ForwardResponse;
import io.jangada.core.message.Message;
import io.jangada.core.message.ReadIndexRequest;
import io.jangada.core.model.NodeId;
import io.jangada.node.request.OpenRequests;
import io.jangada.node.request.Request;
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

    private final NodeLoop<R> loop;
    private final RequestSubmitter<R> submitter;
    private final OpenRequests<R> requests;
    private final EffectExecutor<R> executor;
    private final Clock clock;
    /** The answers that were not sent, in order. If there are too many, the oldest are dropped. */
    private final Deque<Message> answers = new ArrayDeque<>();

    Redelivery(
            NodeLoop<R> loop,
            RequestSubmitter<R> submitter,
            OpenRequests<R> requests,
            EffectExecutor<R> executor,
            Clock clock) {
        this.loop = loop;
        this.submitter = submitter;
        this.requests = requests;
        this.executor = executor;
        this.clock = clock;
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

    /** Handles a message that the transport has dropped. */
    void notSent(Message message) {
        if (message instanceof ForwardRequest request) {
            requests.notSent(request.requestId(), clock.nanoTime());
        } else if (message instanceof ChangeRequest request) {
            requests.notSent(request.requestId(), clock.nanoTime());
        } else if (message instanceof ReadIndexRequest request) {
            requests.notSent(request.requestId(), clock.nanoTime());
        } else if (isAnswer(message)) {
            if (answers.size() >= MAX_ANSWERS) {
                answers.remove();
            }
            answers.add(message);
        }
    }

    /** Repeats what was lost while there was no connection to this peer. */
    void connected(NodeId peer) {
        List<Message> again = new ArrayList<>();
        answers.removeIf(answer -> answer.to().equals(peer) && again.add(answer));
        RaftStatus status = loop.raftStatus();
        boolean toLeader = !status.leads() && status.leader().equals(peer);
        if (toLeader) {
            for (Request.Propose<R> command : requests.proposals().repeatUnanswered(status.term())) {
                again.add(new ForwardRequest(status.self(), peer, command.term, command.id, command.command()));
            }
        }
        again.forEach(executor::send);
        if (toLeader) {
            // Submits the held requests, as for a new leader.
            submitter.submit(requests.leadershipChanged(status));
        }
    }
}
