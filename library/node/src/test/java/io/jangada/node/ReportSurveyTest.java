package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.model.NodeId;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests the reports that members exchange for their program. */
class ReportSurveyTest {
    private final Group group = new Group(Group.Setup.of(3));
    private final LocalNode<String> leader = group.elect();
    private final LocalNode<String> follower = group.followerOf(leader);
    private final AtomicInteger state = new AtomicInteger(1);

    @Test
    void eachCallGetsNewReportsAndOmitsSilentMembers() {
        NodeId reporting = Group.idOf(leader);
        leader.reportWith(() -> new byte[] {state.byteValue()});
        assertThat(answer(collect())).containsOnlyKeys(reporting).containsEntry(reporting, new byte[] {1});

        state.set(2);
        group.lost = message -> message.from().equals(reporting);
        assertThat(answer(collect())).isEmpty();

        CompletableFuture<Map<NodeId, byte[]>> repeated = collect();
        group.pass(100);
        group.lost = message -> false;
        assertThat(answer(repeated)).containsEntry(reporting, new byte[] {2});
    }

    private CompletableFuture<Map<NodeId, byte[]>> collect() {
        return follower.collectReports(Duration.ofSeconds(2));
    }

    private Map<NodeId, byte[]> answer(CompletableFuture<Map<NodeId, byte[]>> asked) {
        group.passUntil(asked::isDone);
        return asked.join();
    }
}
