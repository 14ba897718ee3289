package io.jangada.core.replication;

import io.jangada.core.message.ForwardOutcome;
import io.jangada.core.model.NodeId;
import java.util.Collections;
import java.util.List;

/**
 * A request to a leader with {@link io.jangada.core.model.PeerFeature#ORDERED_COMMANDS}, or its answer. Each travels in
 * a {@code ForwardRequest} of term 0, which all transports carry and older nodes ignore. See {@link ForwardedCodec}.
 */
public sealed interface Forwarded {
    /**
     * Commands with consecutive ids of one run. The leader appends each only if it has appended the previous one.
     *
     * @param afterId the command that the first one must follow; 0 if there is none
     */
    record Commands(long term, long firstId, long afterId, List<byte[]> commands) implements Forwarded {
        /** Returns a request that makes the leader reject these commands unless it has appended them. */
        public static Commands query(long term, long firstId, int count) {
            return new Commands(term, firstId, firstId, Collections.nCopies(count, new byte[0]));
        }

        public boolean isQuery() {
            return afterId == firstId;
        }
    }

    /** The same outcome for consecutive commands. If they are appended, their indexes are consecutive too. */
    record Answers(long term, long firstId, int count, ForwardOutcome outcome, long firstIndex) implements Forwarded {}

    /** Asks the leader of this term for a leadership transfer. It has no answer. */
    record Transfer(long term, NodeId target) implements Forwarded {}

    /** Asks whether the leader of this term has the feature, or confirms it. For transports that report no features. */
    record Support(long term, boolean asks) implements Forwarded {}
}
