package io.jangada.server.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class Http2SessionTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();

    private void serve(Routes routes) {
        Account account = Objects.requireNonNull(
                new ClientBudget(64 << 20).open(InetAddress.getLoopbackAddress(), channel.eventLoop(), 2));
        Input input = new Input(account, channel);
        ConnectionParts client = new ConnectionParts(routes, new HttpSessions(), account, input, Duration.ofHours(1));
        channel.pipeline().addLast(input, new RequestTimer(Duration.ofMinutes(1)), Http2Session.create(client));
    }

    private void send(Http2Frames frames) {
        channel.writeInbound(Unpooled.wrappedBuffer(frames.toByteArray()));
        while (channel.isOpen() && !channel.config().isAutoRead()) {
            channel.runPendingTasks();
        }
    }

    /** A timer would keep the stream in memory. Only the hourly check of the connection may remain. */
    @Test
    void noTimerRemainsForARequestThatEndsAfterItsResponse() {
        serve(exchange -> {
            exchange.respond(Response.text(404, ""));
            return Exchange.Listener.NONE;
        });
        send(new Http2Frames().begin().headers(1, "KV/Put"));
        send(new Http2Frames().request(1, new byte[0]));
        assertThat(Duration.ofNanos(channel.runScheduledPendingTasks())).isGreaterThan(Duration.ofMinutes(30));
        channel.finishAndReleaseAll();
    }

    @Test
    void aClientMayCancelAllItsCallsAtOnce() {
        serve(exchange -> Exchange.Listener.NONE);
        send(new Http2Frames().begin().headers(1, "KV/Put"));
        Http2Frames resets = new Http2Frames();
        for (int i = 0; i < 20_000; i++) {
            resets.headers(2 * i + 3, "KV/Put").cancel(2 * i + 3);
        }
        send(resets);
        assertThat(channel.isOpen()).isTrue();
        channel.finishAndReleaseAll();
    }

    /** Netty logs a warning for each exception that no handler takes. */
    @Test
    void aResetConnectionEndsWithoutAWarning() {
        serve(exchange -> Exchange.Listener.NONE);
        channel.pipeline().fireExceptionCaught(new IOException("Connection reset by peer"));
        assertThatCode(channel::checkException).doesNotThrowAnyException();
        assertThat(channel.isOpen()).isFalse();
        channel.finishAndReleaseAll();
    }
}
