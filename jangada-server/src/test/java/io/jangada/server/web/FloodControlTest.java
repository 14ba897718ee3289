package io.jangada.server.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.MockTicker;
import io.netty.util.concurrent.Ticker;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the pacing of floods in virtual time. Each request has 32 bytes, and reading it takes 10 µs. */
class FloodControlTest {
    private static final int REQUEST_BYTES = 32;

    private final MockTicker clock = Ticker.newMockTicker();
    private final EmbeddedChannel eventLoop =
            EmbeddedChannel.builder().ticker(clock).build();
    private int backlog;
    private FloodControl control = new FloodControl(10, () -> backlog);

    private final class Client extends SimpleChannelInboundHandler<ByteBuf> {
        final PacedInput input;
        final EmbeddedChannel channel = EmbeddedChannel.builder().ticker(clock).build();
        int sent;
        int read;

        Client(int host) throws UnknownHostException {
            input = control.connected(
                    InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) host}), eventLoop.eventLoop());
            channel.pipeline().addLast(input, this);
        }

        /** Sends requests together, and returns the number of unread ones. */
        int send(int requests) {
            ByteBuf bytes = Unpooled.buffer();
            for (int i = 0; i < requests; i++) {
                bytes.writeInt(sent++).writeZero(REQUEST_BYTES - Integer.BYTES);
            }
            channel.writeInbound(bytes);
            return sent - read;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
            while (bytes.isReadable()) {
                assertThat(bytes.readSlice(REQUEST_BYTES).readInt()).isEqualTo(read);
                read++;
                input.countRequest();
                clock.advance(10, TimeUnit.MICROSECONDS);
            }
        }
    }

    private Client flood() throws UnknownHostException {
        Client client = new Client(1);
        assertThat(client.send(500)).isZero();
        return client;
    }

    private void run(int millis) {
        long end = clock.nanoTime() + millis * 1_000_000L;
        while (clock.nanoTime() < end) {
            clock.advance(10, TimeUnit.MICROSECONDS);
            eventLoop.runPendingTasks();
        }
    }

    @Test
    void floodsDivideTheirShareWhileAnOrdinaryClientIsActive() throws UnknownHostException {
        Client first = flood();
        Client second = flood();
        Client ordinary = new Client(1);
        for (int i = 0; i < 10; i++) {
            ordinary.send(1);
        }
        assertThat(first.send(1_000) + second.send(1_000)).isEqualTo(2_000);

        run(100);
        assertThat(first.sent - first.read).isBetween(480, 520);
        assertThat(second.sent - second.read).isBetween(480, 520);
        assertThat(first.channel.config().isAutoRead()).isFalse();
        assertThat(ordinary.send(1)).isZero();

        run(110);
        assertThat(first.read).isEqualTo(first.sent);
        assertThat(first.channel.config().isAutoRead()).isTrue();
    }

    @Test
    void withoutActiveOrdinaryClientsAFloodIsReadAtOnce() throws UnknownHostException {
        new Client(2).send(1);
        run(1_001);
        assertThat(flood().send(1_000)).isZero();
    }

    @Test
    void aClientIsNotPacedForItsOwnRequests() throws UnknownHostException {
        Client client = new Client(1);
        for (int i = 0; i < 10; i++) {
            client.send(1);
        }
        client.send(500);
        assertThat(client.send(1_000)).isZero();
        new Client(2).send(1);
        assertThat(client.send(1)).isOne();
    }

    @Test
    void anOccasionalRequestDelaysABusyClientOnlyBriefly() throws UnknownHostException {
        Client busy = flood();
        new Client(2).send(1);
        assertThat(busy.send(1_000)).isPositive();

        run(35);

        assertThat(busy.send(1_000)).isZero();
    }

    @Test
    void aLongQueueExtendsThePacingUpToASecond() throws UnknownHostException {
        backlog = 100_000;
        new Client(2).send(1);

        run(900);
        assertThat(flood().send(1)).isOne();
        run(100);
        assertThat(flood().send(1)).isZero();
    }

    @Test
    void theWholeShareDisablesThePacing() throws UnknownHostException {
        control = new FloodControl(100, () -> 0);
        new Client(2).send(1);
        assertThat(flood().send(1_000)).isZero();
    }

    @Test
    void aConnectionIsOrdinaryAgainASecondAfterItsFlood() throws UnknownHostException {
        Client client = flood();
        run(1_001);
        new Client(2).send(1);
        assertThat(client.send(1)).isZero();
    }

    @Test
    void manyConnectionsOfAnAddressAreOneFlood() throws UnknownHostException {
        for (int i = 0; i < 200; i++) {
            new Client(1).send(1);
        }
        assertThat(new Client(2).send(1)).isZero();
        assertThat(new Client(1).send(1)).isOne();
    }

    @Test
    void aSuspendedConnectionStaysSuspendedAfterItsTurn() throws UnknownHostException {
        new Client(2).send(1);
        Client client = flood();
        client.send(1);
        client.input.setSuspended(true);
        run(1);
        assertThat(client.read).isEqualTo(client.sent);
        assertThat(client.channel.config().isAutoRead()).isFalse();
    }

    @Test
    void aClosedConnectionReleasesItsBytes() throws UnknownHostException {
        new Client(2).send(1);
        Client client = flood();
        ByteBuf bytes = Unpooled.buffer().writeZero(REQUEST_BYTES);
        client.channel.writeInbound(bytes);
        assertThat(bytes.refCnt()).isOne();
        client.channel.finish();
        assertThat(bytes.refCnt()).isZero();
    }
}
