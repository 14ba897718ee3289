package io.jangada.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.server.cluster.FakeNode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which changes of a member's status are events of the cluster. */
class TimelineTest {
    private static final NodeId SELF = NodeId.of(1);
    private static final NodeId OTHER = NodeId.of(2);

    private final FakeNode<String> node = new FakeNode<>(SELF, (index, term, command) -> "");
    private final Timeline timeline = new Timeline();

    @Test
    void aReplayAndALostConnectionAreNoEvents() {
        lead(NodeId.NONE, 3, true);
        node.become(Membership.ofVoters(SELF, OTHER));
        lead(OTHER, 3, true);
        lead(NodeId.NONE, 3, false);
        lead(OTHER, 3, false);
        assertThat(events()).containsExactly("by: member 2 is the leader of term 3");

        lead(NodeId.NONE, 4, false);
        lead(SELF, 4, false);
        node.become(Membership.ofVoters(SELF));
        lead(SELF, 4, false);
        assertThat(events())
                .containsExactly(
                        "by: member 2 is the leader of term 3",
                        "at: The leadership of member 2 in term 3 ends",
                        "at: member 1 is the leader of term 4",
                        "at: member 2 is removed");
    }

    private void lead(NodeId leader, long term, boolean replays) {
        node.lead(leader, term);
        timeline.changed(node.status(), replays);
    }

    private List<String> events() {
        return timeline.json().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .map(event -> (event.get("late").getAsBoolean() ? "by: " : "at: ")
                        + event.get("text").getAsString())
                .toList();
    }
}
