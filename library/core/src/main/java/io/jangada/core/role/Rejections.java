package io.jangada.core.role;

import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.ChangeRequest;
import io.jangada.core.message.ChangeResponse;
import io.jangada.core.message.ForwardOutcome;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.ForwardResponse;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.Message;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.PreVoteResponse;
import io.jangada.core.message.ReadIndexRequest;
import io.jangada.core.message.ReadIndexResponse;
import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.message.SnapshotResponse;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.message.VoteResponse;
import io.jangada.core.model.NodeId;

/**
 * Negative responses to requests of other nodes. Each one contains the current term, so it waits until that is durable.
 */
final class Rejections {
    private static final long NO_ROUND = 0;

    private Rejections() {}

    /**
     * Rejects a request. Has no effect for other messages.
     *
     * <p>A forwarded request gets a response only if this node has certainly not appended it. Otherwise the outcome is
     * unknown.
     */
    static void reject(Context context, Message message) {
        NodeId self = context.self();
        NodeId sender = message.from();
        long term = context.term();
        if (message instanceof VoteRequest) {
            context.sendAfterTerm(new VoteResponse(self, sender, term, false));
        } else if (message instanceof PreVoteRequest) {
            context.sendAfterTerm(new PreVoteResponse(self, sender, message.term(), term, false));
        } else if (message instanceof AppendRequest) {
            // Without an index: if the sender now leads the current term, this must not look like a mismatch of the
            // logs.
            context.sendAfterTerm(AppendResponse.refused(self, sender, term, 0, 0, 0));
        } else if (message instanceof HeartbeatRequest) {
            // Without a round number: if the sender now leads the current term, its rounds have new numbers.
            context.sendAfterTerm(new HeartbeatResponse(self, sender, term, NO_ROUND, context.log.lastIndex()));
        } else if (message instanceof ReadIndexRequest request) {
            context.sendAfterTerm(new ReadIndexResponse(self, sender, term, request.requestId(), false, 0));
        } else if (message instanceof SnapshotRequest request) {
            long index = request.snapshot().index();
            long fingerprint = request.snapshot().fingerprint();
            context.sendAfterTerm(
                    new SnapshotResponse(self, sender, term, index, fingerprint, SnapshotOutcome.NOT_NEEDED, 0));
        } else if (message instanceof ForwardRequest request) {
            long id = request.requestId();
            if (context.forwarded.neverAppended(request, id)) {
                context.sendAfterTerm(new ForwardResponse(self, sender, term, id, ForwardOutcome.NOT_LEADER, 0, 0));
            }
        } else if (message instanceof ChangeRequest request) {
            long id = request.requestId();
            if (context.forwarded.neverAppended(request, id)) {
                context.sendAfterTerm(new ChangeResponse(self, sender, term, id, ForwardOutcome.NOT_LEADER, null, 0));
            }
        }
    }
}
