package io.jangada.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.message.ExtensionCodec;
import io.jangada.core.message.GroupRow;
import io.jangada.core.message.HostHeartbeat;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Host 1 shares group 1 with host 2 and group 2 with host 3, and has group 3 alone. */
class SharedRowsTest {
    private final VirtualHosts hosts = new VirtualHosts(1);
    private final Map<Long, GroupRow> sentToHost2 = new HashMap<>();

    SharedRowsTest() {
        hosts.lost = (group, message) -> {
            if (ExtensionCodec.decode(message) instanceof HostHeartbeat heartbeat
                    && message.to().value() == 2) {
                Map<Long, GroupRow> table = heartbeat.table();
                if (table != null) {
                    sentToHost2.clear();
                    sentToHost2.putAll(table);
                }
            }
            return false;
        };
        for (long group = 1; group <= 2; group++) {
            hosts.membership = Membership.ofVoters(NodeId.of(1), NodeId.of(group + 1));
            hosts.start(1, group);
            hosts.start(group + 1, group);
        }
        hosts.membership = Membership.ofVoters(NodeId.of(1));
        hosts.start(1, 3);
        hosts.pass(5_000);
    }

    @Test
    void aHostGetsTheCommonRowsAndTheNumberOfOtherLeaders() {
        assertThat(HostRow.takeFrom(sentToHost2).otherLeaders()).isEqualTo(hosts.leader(2) == 1 ? 2 : 1);
        assertThat(sentToHost2).containsOnlyKeys(1L);
    }

    @Test
    void aHostGetsTheRowOfAGroupThatItStartsAsAnOutsider() {
        hosts.membership = Membership.ofVoters(NodeId.of(1), NodeId.of(2));
        hosts.start(2, 3);
        hosts.pass(1_000);
        assertThat(sentToHost2).containsOnlyKeys(0L, 1L, 3L);
    }

    @Test
    void allHostsGetTheRowOfAReplicaWithoutALeader() {
        hosts.kill(3);
        hosts.pass(5_000);
        assertThat(sentToHost2).containsOnlyKeys(0L, 1L, 2L);
    }

    @Test
    void anOlderHostGetsAllRows() {
        hosts.kill(2);
        for (int i = 0; i < 5; i++) {
            hosts.deliver(0, new HostHeartbeat(NodeId.of(2), NodeId.of(1), 7, 0, Map.of()));
            hosts.pass(50);
        }
        assertThat(sentToHost2).containsOnlyKeys(0L, 1L, 2L, 3L);
    }
}
