package io.jangada.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Group;
import org.junit.jupiter.api.Test;

/** The groups of a host share one sync, so the host measures it for all of them. */
class SlowSharedLogTest {

    @Test
    void aLeaderWhoseHostSyncsSlowlyTransfers() {
        VirtualHosts hosts = new VirtualHosts(1);
        for (int host : VirtualHosts.ALL) {
            hosts.storage(host, 1).sharesSync = true;
            hosts.start(host, 1);
        }
        hosts.pass(5_000);
        long slow = hosts.leader(1);
        hosts.storage(slow, 1).onSync = () -> hosts.stepNanos = 200 * Group.MILLISECOND;
        for (int i = 0; i < 100; i++) {
            hosts.node(slow, 1).propose(Group.bytes("a"));
            hosts.pass(100);
        }
        assertThat(hosts.leader(1)).isNotEqualTo(slow);
    }
}
