package io.jangada.node.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.message.ForwardRequest;
import io.jangada.core.model.NodeId;
import org.junit.jupiter.api.Test;

/** The requests of many groups leave the memory for messages free. */
class GroupMemoryTest {
    @Test
    void requestsCountBeforeTheLoopsOfTheirGroupsRun() {
        HostMemory host = new HostMemory(8_000, 0, () -> 0);
        int admitted = 0;
        for (int group = 0; group < 20; group++) {
            admitted += new GroupMemory(host, () -> 0).admitsRequest(0, 1_000) ? 1 : 0;
        }
        assertThat(admitted).isEqualTo(6);
        assertThat(host.status().usedBytes()).isEqualTo(6_000);
        assertThat(new GroupMemory(host, () -> 0)
                        .admits(new ForwardRequest(NodeId.of(1), NodeId.of(2), 1, 1, new byte[1_000])))
                .isTrue();
    }
}
