package io.jangada.transport;

import static io.jangada.transport.Net.N1;
import static io.jangada.transport.Net.N2;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.ExtensionCodec;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.HostHeartbeat;
import io.jangada.core.message.Message;
import io.jangada.core.model.Entry;
import io.jangada.transport.wire.OutgoingFrame;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class QueueMemoryTest {
    private static final long LIMIT_BYTES = 16 << 20;
    private static final byte[] COMMAND = new byte[10_000];
    private static final OutgoingFrame APPEND =
            frame(new AppendRequest(N1, N2, 1, 0, 0, List.of(Entry.command(1, 1, COMMAND)), 0));

    private final QueueMemory memory = new QueueMemory();

    @BeforeEach
    void limit() {
        memory.limitTo(LIMIT_BYTES);
    }

    private static OutgoingFrame frame(Message message) {
        return OutgoingFrame.of(GroupId.FIRST, ExtensionCodec.encode(message));
    }

    private QueueMemory.Share stalled() {
        QueueMemory.Share share = memory.open(2 * LIMIT_BYTES);
        assertThat(share.tryAdd(APPEND)).isTrue();
        while (share.tryAdd(APPEND)) {
            assertThat(share.isEmpty()).isFalse();
        }
        return share;
    }

    @Test
    void aStalledPeerTakesHalfUntilItsConnectionEnds() {
        QueueMemory.Share share = stalled();
        assertThat(memory.usedBytes()).isBetween(LIMIT_BYTES / 2 - 20_000, LIMIT_BYTES / 2 + 20_000);
        share.close();
        assertThat(memory.usedBytes()).isZero();
    }

    @Test
    void manyStalledPeersExceedTheLimitOnlyByTheirMinimum() {
        for (int peer = 0; peer < 100; peer++) {
            stalled();
        }
        assertThat(memory.usedBytes()).isLessThan(LIMIT_BYTES + 100L * ((64 << 10) + COMMAND.length));
    }

    @Test
    void aFullQueueStillTakesHeartbeatsAndForwardedCommands() {
        QueueMemory.Share share = stalled();
        assertThat(share.tryAdd(frame(new ForwardRequest(N1, N2, 1, 7, COMMAND))))
                .isTrue();
        assertThat(share.tryAdd(frame(new HostHeartbeat(N1, N2, 1, 1, null)))).isTrue();
        assertThat(share.tryAdd(frame(new AppendRequest(N1, N2, 1, 0, 0, List.of(), 0))))
                .isTrue();
    }
}
