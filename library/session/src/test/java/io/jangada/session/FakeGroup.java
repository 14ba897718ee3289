package io.jangada.session;

import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.core.model.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A group whose reactions to the next proposals a test chooses. By default it applies a command and replies at once.
 */
final class FakeGroup implements Proposer<String> {
    final Replica replica;
    private final Deque<Reaction> reactions = new ArrayDeque<>();
    private final List<byte[]> proposals = new ArrayList<>();

    /** The reaction to a proposal. */
    interface Reaction {
        CompletableFuture<SessionReply<String>> to(Supplier<SessionReply<String>> apply);
    }

    /** The command is not applied, and the node reports this. */
    static final Reaction NO_LEADER = apply -> CompletableFuture.failedFuture(new NotLeaderException(NodeId.NONE));

    /** The command is applied, but the reply is lost. */
    static final Reaction REPLY_LOST = apply -> {
        SessionReply<String> lost = apply.get();
        return CompletableFuture.failedFuture(new OutcomeUnknownException("lost " + lost));
    };

    /** The command is lost, and the node reports an unknown outcome. */
    static final Reaction LOST = apply -> CompletableFuture.failedFuture(new OutcomeUnknownException("lost"));

    /** The command is lost, and no reply arrives. */
    static final Reaction NO_REPLY = apply -> new CompletableFuture<>();

    static final Reaction APPLY = apply -> CompletableFuture.completedFuture(apply.get());

    /** The command is applied at once, and its reply waits for a signal. */
    static Reaction repliesAfter(CompletableFuture<?> signal) {
        return apply -> {
            SessionReply<String> reply = apply.get();
            return signal.thenApply(any -> reply);
        };
    }

    FakeGroup(SessionLimits limits) {
        replica = new Replica(limits).upgrade();
    }

    FakeGroup next(Reaction... coming) {
        reactions.addAll(List.of(coming));
        return this;
    }

    FakeGroup next(int times, Reaction coming) {
        for (int i = 0; i < times; i++) {
            reactions.add(coming);
        }
        return this;
    }

    void clearReactions() {
        reactions.clear();
    }

    int proposals() {
        return proposals.size();
    }

    @Override
    public CompletableFuture<SessionReply<String>> propose(byte[] command) {
        proposals.add(command);
        Reaction reaction = reactions.isEmpty() ? APPLY : reactions.remove();
        return reaction.to(() -> replica.apply(command));
    }
}
