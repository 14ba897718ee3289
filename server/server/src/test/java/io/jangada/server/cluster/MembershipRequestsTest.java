package io.jangada.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.spi.Clock;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MembershipRequestsTest {
    private static final NodeId SELF = NodeId.of(1);
    private static final NodeId REPLACED = NodeId.of(2);
    private static final NodeId ADDED = NodeId.of(3);

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final FakeNode<String> node = new FakeNode<>(SELF, (index, term, command) -> "");
    private final MembershipRequests requests = new MembershipRequests(node, new LeaderWatch(node), Clock.SYSTEM);

    @AfterEach
    void stopTimer() {
        timer.shutdownNow();
    }

    /** A follower can learn that a joint membership is committed before it receives the entry that ends it. */
    @Test
    void theAnswerToAnAdditionOmitsAMemberThatTheSameChangeHasRemoved() throws Exception {
        node.failNextChange(new OutcomeUnknownException("the leader has changed"));
        MembershipRequests.Plan replace = now -> {
            node.become(new Membership(
                    List.of(SELF), List.of(ADDED), List.of(SELF, REPLACED), new TreeMap<>(), new TreeMap<>(), 0));
            return MembershipChange.of(new MembershipStep.Remove(REPLACED));
        };

        Membership answer = requests.add(ADDED, replace, System.nanoTime() + TimeUnit.MINUTES.toNanos(1), timer)
                .get(1, TimeUnit.MINUTES)
                .membership();

        assertThat(answer.members()).containsExactlyInAnyOrder(SELF, ADDED);
    }
}
