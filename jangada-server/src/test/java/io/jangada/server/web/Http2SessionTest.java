package io.jangada.server.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class Http2SessionTest {
    /** Netty logs a warning for each exception that no handler takes. */
    @Test
    void aResetConnectionEndsWithoutAWarning() {
        EmbeddedChannel channel = new EmbeddedChannel();
        InetAddress address = InetAddress.getLoopbackAddress();
        PacedInput input = new FloodControl(10, () -> 0).connected(address, channel.eventLoop());
        ClientConnection client = new ClientConnection(
                exchange -> Exchange.Listener.NONE,
                new Sessions(),
                new CallMemory(new AddressShares(1 << 20), address),
                input,
                Duration.ofMinutes(1));
        channel.pipeline().addLast(input, Http2Session.create(client));

        channel.pipeline().fireExceptionCaught(new IOException("Connection reset by peer"));
        assertThatCode(channel::checkException).doesNotThrowAnyException();
        assertThat(channel.isOpen()).isFalse();
        channel.finishAndReleaseAll();
    }
}
