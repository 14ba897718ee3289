package io.jangada.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.Timing;
import io.jangada.core.message.Message;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.node.SharedTransport;
import io.jangada.node.WorkerPool;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PeriodicWorkerTest {
    private static final NodeId SELF = NodeId.of(1);

    private final CountDownLatch sends = new CountDownLatch(2);

    private final Transport failsOnce = new Transport() {
        @Override
        public void register(GroupId group, MessageReceiver receiver) {}

        @Override
        public void send(GroupId group, Message message) {
            sends.countDown();
            if (sends.getCount() > 0) {
                throw new OutOfMemoryError("planted by the test");
            }
        }

        @Override
        public void members(GroupId group, Membership membership) {}

        @Override
        public void close() {}
    };

    @Test
    void theHeartbeatsOfAHostContinueAfterAnError() throws InterruptedException {
        Membership members =
                Membership.ofVoters(Map.of(SELF, MemberInfo.at("a:1"), NodeId.of(2), MemberInfo.at("b:1")));
        try (WorkerPool pool = WorkerPool.start("test", new WorkerPool.Sizes(1, 1, 1));
                SharedTransport host = SharedTransport.start(
                        SELF, failsOnce, Timing.DEFAULT, SharedTransport.Parts.NONE, pool, System::nanoTime)) {
            host.forGroup(GroupId.FIRST).members(GroupId.FIRST, members);

            assertThat(sends.await(60, TimeUnit.SECONDS)).isTrue();
        }
    }
}
