package io.jangada.server.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.jangada.server.memory.Account;
import io.jangada.server.memory.Budget;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class Http2SessionTest {
    /** Netty logs a warning for each exception that no handler takes. */
    @Test
    void aResetConnectionEndsWithoutAWarning() {
        EmbeddedChannel channel = new EmbeddedChannel();
        InetAddress address = InetAddress.getLoopbackAddress();
        Account account = Objects.requireNonNull(new Budget(64 << 20).open(address, channel.eventLoop(), 2));
        Input input = new Input(account, channel);
        ClientConnection client = new ClientConnection(
                exchange -> Exchange.Listener.NONE, new Sessions(), account, input, Duration.ofMinutes(1));
        channel.pipeline().addLast(input, Http2Session.create(client));

        channel.pipeline().fireExceptionCaught(new IOException("Connection reset by peer"));
        assertThatCode(channel::checkException).doesNotThrowAnyException();
        assertThat(channel.isOpen()).isFalse();
        channel.finishAndReleaseAll();
    }
}
