package io.jangada.core.replication;

import io.jangada.core.message.Message;
import io.jangada.core.model.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The requests that other nodes have forwarded to this node in the last term that it led.
 *
 * <p>It outlives the leader role. A message can arrive twice: the leader appends its command, and after it has stepped
 * down, the copy arrives. If the node then answered "not appended", the sender would repeat a command that is already
 * in the log. So it gives this answer only if it is certain. Without an answer, the sender reports an unknown outcome.
 */
public final class ForwardedRequests {
    private long term;
    private @Nullable ForwardWindow window;

    /** Creates the state of a node that starts in this term. It does not know what it appended in it before. */
    public ForwardedRequests(long startTerm) {
        this.term = startTerm;
    }

    /** Starts a new term that this node leads. */
    public void begin(long leaderTerm) {
        term = leaderTerm;
        window = new ForwardWindow();
    }

    /** Returns whether this is the first message of the request in the term that this node leads, and remembers it. */
    public boolean firstTime(Message request, long requestId) {
        return window != null && request.term() == term && window.firstTime(request.from(), requestId);
    }

    /**
     * Returns whether this node has certainly not appended this request, and never will. A request of a term that this
     * node does not remember leading shows that it has lost its data.
     */
    public boolean neverAppended(Message request, long requestId) {
        return firstTime(request, requestId);
    }

    /** Returns the run of a request to the leader of this term, or null if this node does not know its requests. */
    public ForwardWindow.@Nullable Seen runOf(NodeId from, long inTerm, long requestId) {
        return window != null && inTerm == term ? window.runOf(from, requestId) : null;
    }
}
