package io.jangada.transport;

import static io.jangada.transport.Net.N1;
import static io.jangada.transport.Net.N2;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.CommitNotice;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.Message;
import io.jangada.core.model.NodeId;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A message is sent even if it is queued at the moment when the thread of the connection has emptied the queue.
 *
 * <p>Regression: the thread saw an empty queue and then a new message, took this for a full connection, and waited for
 * a wake-up that never came. The peer got no more messages.
 */
@Timeout(120)
class WakeUpTest {
    private static final int SENDERS = 3;
    private static final int MESSAGES_EACH = Boolean.getBoolean("jangada.long") ? 60_000 : 15_000;
    private static final int MAX_SPINS = 1_500;

    @Test
    void noMessageStaysInTheQueue() throws Exception {
        Map<NodeId, InetSocketAddress> addresses = Net.freeAddresses(N1, N2);
        Recorder at1 = new Recorder();
        Recorder at2 = new Recorder();
        try (TcpTransport t1 = TcpTransport.start(Net.config(N1, addresses));
                TcpTransport t2 = TcpTransport.start(Net.config(N2, addresses))) {
            t1.register(GroupId.FIRST, at1);
            t2.register(GroupId.FIRST, at2);
            assertThat(at1.nextConnected()).isEqualTo(N2);
            List<Thread> senders = new ArrayList<>();
            for (int sender = 0; sender < SENDERS; sender++) {
                SplittableRandom random = new SplittableRandom(sender);
                Thread thread = new Thread(() -> sendWithGaps(t1, random), "sender-" + sender);
                senders.add(thread);
                thread.start();
            }
            for (int i = 0; i < SENDERS * MESSAGES_EACH; i++) {
                assertThat(at2.nextMessage()).isInstanceOf(HeartbeatRequest.class);
            }
            for (Thread sender : senders) {
                sender.join();
            }
            assertThat(t1.stats().dropped()).isZero();
        }
    }

    @Test
    void aDelayedCommitNoticeIsSentWithoutAnotherMessage() throws Exception {
        Map<NodeId, InetSocketAddress> addresses = Net.freeAddresses(N1, N2);
        Recorder at1 = new Recorder();
        Recorder at2 = new Recorder();
        try (TcpTransport t2 = TcpTransport.start(Net.config(N2, addresses));
                TcpTransport t1 = TcpTransport.start(Net.config(N1, addresses))) {
            t1.register(GroupId.FIRST, at1);
            t2.register(GroupId.FIRST, at2);
            assertThat(at1.nextConnected()).isEqualTo(N2);
            Message notice = new CommitNotice(N1, N2, 1, 1);
            Message append = new AppendRequest(N1, N2, 1, 1, 1, List.of(), 1);
            for (int round = 0; round < 10; round++) {
                for (List<Message> together : List.of(List.of(notice, append), List.of(notice))) {
                    t1.executor().execute(() -> together.forEach(message -> t1.send(GroupId.FIRST, message)));
                    for (Message message : together) {
                        assertThat(at2.nextMessage()).isEqualTo(message);
                    }
                }
            }
        }
    }

    /** Sends with pauses that are about as long as the work for one message, so that the queue is often empty. */
    private static void sendWithGaps(TcpTransport transport, SplittableRandom random) {
        for (int i = 0; i < MESSAGES_EACH; i++) {
            transport.send(GroupId.FIRST, new HeartbeatRequest(N1, N2, 1, i, 0));
            for (int spins = random.nextInt(MAX_SPINS); spins > 0; spins--) {
                Thread.onSpinWait();
            }
        }
    }
}
