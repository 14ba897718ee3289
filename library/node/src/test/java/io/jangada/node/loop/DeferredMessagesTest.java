package io.jangada.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.message.Message;
import io.jangada.core.message.VoteResponse;
import io.jangada.core.model.NodeId;
import io.jangada.seeds.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class DeferredMessagesTest {
    private final List<Message> sent = new ArrayList<>();
    private final DeferredMessages queue = new DeferredMessages(sent::add);

    private static Message message(long number) {
        return new VoteResponse(NodeId.of(1), NodeId.of(2), number, true);
    }

    @Test
    void sendsAtOnceIfTheWriteIsDurable() {
        queue.add(message(1), 0);
        queue.persisted(4);
        queue.add(message(2), 4);
        assertThat(sent).containsExactly(message(1), message(2));
    }

    @Test
    void sendsAfterTheWriteAndInOrder() {
        queue.add(message(1), 3);
        queue.add(message(2), 2);
        queue.add(message(3), 2);
        queue.persisted(1);
        assertThat(sent).isEmpty();
        queue.persisted(2);
        assertThat(sent).containsExactly(message(2), message(3));
        queue.persisted(9);
        assertThat(sent).containsExactly(message(2), message(3), message(1));
    }

    @Test
    void aFailedNodeSendsNothing() {
        queue.add(message(1), 3);
        queue.clear();
        queue.persisted(3);
        assertThat(sent).isEmpty();
    }

    /** A hanging disk must not fill the memory while the leader repeats its messages. */
    @Test
    void isBounded() {
        for (int i = 0; i < DeferredMessages.MAX_WAITING + 100; i++) {
            queue.add(message(i), 1);
        }
        queue.persisted(1);
        assertThat(sent).hasSize(DeferredMessages.MAX_WAITING);
    }

    @Test
    void noMessageIsSentEarlyOrLostInRandomOrders() {
        for (long seed = 0; seed < Seeds.count(1_000); seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            List<Message> out = new ArrayList<>();
            DeferredMessages some = new DeferredMessages(out::add);
            long persisted = 0;
            long written = 0;
            int promised = 0;
            for (int step = 0; step < 50; step++) {
                written += random.nextInt(2);
                if (random.nextBoolean()) {
                    some.add(message(random.nextLong(written + 1)), written);
                    promised++;
                } else {
                    persisted = random.nextLong(persisted, written + 1);
                    some.persisted(persisted);
                }
                // The number of a message is at most that of the write it waits for.
                long limit = written;
                assertThat(out).allSatisfy(message -> assertThat(message.term()).isLessThanOrEqualTo(limit));
            }
            some.persisted(written);
            assertThat(out).as("seed %s", seed).hasSize(promised);
        }
    }
}
