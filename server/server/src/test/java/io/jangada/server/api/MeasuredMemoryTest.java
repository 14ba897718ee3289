package io.jangada.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.net.ClientBudget;
import io.jangada.server.net.ClientBudget.Use;
import io.jangada.server.net.Http2Frames;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Measures the memory of this JVM, so no other test may run at the same time. */
@Isolated
class MeasuredMemoryTest {
    @Test
    void aLongQueryUsesNoMoreThanItsCharge() throws IOException {
        try (TestPort port = new TestPort(new ClientBudget(1 << 30));
                FrameClient client = new FrameClient(port)) {
            client.send(new Http2Frames().beginPost(client.newStream(), "/v3/watch"));
            client.awaitServer();
            long before = usedHeap();
            for (int i = 0; i < 200; i++) {
                client.send(new Http2Frames().beginPost(client.newStream(), "/v3/watch?" + "%".repeat(60_000)));
            }
            client.awaitServer();
            long charged = port.memory().usedBytes(Use.REQUESTS);
            assertThat(charged).isGreaterThan(200 * 60_000);
            assertThat(usedHeap() - before).isLessThan(charged * 3 / 2);
        }
    }

    private static long usedHeap() {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        memory.gc();
        return memory.getHeapMemoryUsage().getUsed();
    }
}
