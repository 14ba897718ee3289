package io.jangada.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.node.Group;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An applier that waits for an unreadable entry must wake at the deadlines of its requests. */
class WaitingApplierTest {
    @ParameterizedTest
    @ValueSource(ints = {30, 150, 270})
    void aCommittedCommandTimesOutAtItsDeadline(int millis) {
        VirtualHosts hosts = new VirtualHosts(1);
        hosts.membership = Membership.ofVoters(NodeId.of(1));
        hosts.start(1, 1);
        hosts.pass(2_000);
        hosts.stop(1, 1);
        hosts.storage(1, 1).failReads = true;
        hosts.start(1, 1);
        hosts.pass(2_000);

        CompletableFuture<String> command = hosts.node(1, 1).propose(Group.bytes("a"), Duration.ofMillis(millis));
        hosts.pass(millis);

        assertThat(command)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("cannot read an entry");
    }
}
