package io.jangada.session;

import io.jangada.api.ForwardingNode;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.spi.CommandIntake;
import io.jangada.core.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A node that reports the failure of a command only after the whole timeout, as a node without a leader does. */
final class SlowNode extends ForwardingNode<SessionReply<String>> implements CommandIntake<SessionReply<String>> {
    private final FakeGroup group;
    private final VirtualClock clock;
    private final List<Duration> timeouts;

    SlowNode(FakeGroup group, VirtualClock clock, List<Duration> timeouts) {
        super(new ProposingNode(group));
        this.group = group;
        this.clock = clock;
        this.timeouts = timeouts;
    }

    @Override
    public CompletableFuture<SessionReply<String>> proposeOwned(byte[] command, Duration timeout) {
        timeouts.add(timeout);
        CompletableFuture<SessionReply<String>> decided = group.propose(command);
        if (!decided.isCompletedExceptionally()) {
            return decided;
        }
        CompletableFuture<SessionReply<String>> answer = new CompletableFuture<>();
        clock.after(timeout.toNanos(), () -> answer.completeExceptionally(new NotLeaderException(NodeId.NONE)));
        return answer;
    }
}
