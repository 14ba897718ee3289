package io.jangada.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.message.ExtensionCodec;
import io.jangada.core.message.GroupRow;
import io.jangada.core.message.HostHeartbeat;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.notice.Notice;
import io.jangada.core.replication.Notices;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Host 1 shares group 1 with host 2 and group 2 with host 3, and has group 3 alone. */
class SharedRowsTest {
    private final VirtualHosts hosts = new VirtualHosts(1);
    private final Map<Long, GroupRow> sentToHost2 = new HashMap<>();

    private int changedRows;

    SharedRowsTest() {
        hosts.lost = (group, message) -> {
            if (ExtensionCodec.decode(message) instanceof HostHeartbeat heartbeat
                    && message.to().value() == 2) {
                Map<Long, GroupRow> table = heartbeat.table();
                if (table != null) {
                    sentToHost2.clear();
                    sentToHost2.putAll(table);
                }
            } else if (Notices.decode(message) instanceof Notice.Rows changes
                    && message.to().value() == 2) {
                changedRows += changes.rows().size();
                sentToHost2.putAll(RowTable.changesIn(changes));
                sentToHost2.values().removeIf(RowTable.REMOVED::equals);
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
        Map<Long, GroupRow> table = new HashMap<>();
        new HostRow(LeaderPolicy.PASSIVE, 0, 0).addTo(table);
        replaceHost2(table);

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

    /** Replaces host 2 by heartbeats with this table. */
    private void replaceHost2(Map<Long, GroupRow> table) {
        hosts.kill(2);
        for (int i = 0; i < 5; i++) {
            hosts.deliver(0, new HostHeartbeat(NodeId.of(2), NodeId.of(1), -7, 0, table));
            hosts.pass(50);
        }
    }

    @Test
    void aHostGetsOnlyTheRowsThatHaveChanged() {
        hosts.membership = Membership.ofVoters(NodeId.of(1), NodeId.of(2));
        for (long group = 4; group <= 50; group++) {
            hosts.start(1, group);
            hosts.start(2, group);
        }
        hosts.pass(5_000);
        hosts.lost = hosts.lost.or((group, message) -> {
            assertThat(ExtensionCodec.decode(message) instanceof HostHeartbeat heartbeat ? heartbeat.table() : null)
                    .isNull();
            return false;
        });
        changedRows = 0;

        hosts.stop(1, 7);
        hosts.pass(200);

        assertThat(changedRows)
                .as("the group and the host, until they are acknowledged")
                .isBetween(2, 4);
        assertThat(sentToHost2).hasSize(48).doesNotContainKey(7L);
    }
}
