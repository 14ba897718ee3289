package io.jangada.node;

import io.jangada.bench.parts.PartBenchmark;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.Message;
import org.openjdk.jmh.annotations.Benchmark;

/**
 * Passes messages through the inbox on one thread. This class is in the node's package because the inbox is internal.
 */
public class InboxBenchmark extends PartBenchmark {
    private final Inbox<Boolean> inbox = new Inbox<>(4_096);
    private final Message message = AppendResponse.matched(FOLLOWER, LEADER, 1, 1);

    @Benchmark
    public int offerAndPoll() {
        for (int i = 0; i < BATCH; i++) {
            inbox.receive(message);
        }
        int taken = 0;
        while (inbox.pollMessage() != null) {
            taken++;
        }
        return taken;
    }
}
