package io.jangada.bench.parts;

import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.Message;
import io.jangada.node.request.Inbox;
import org.openjdk.jmh.annotations.Benchmark;

/** Passes messages through the inbox on one thread. */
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
