package io.jangada.delays;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** The agent names private methods of the JDK and of Netty. These tests fail if a release renames one. */
class DelaysTest {
    private static final InetSocketAddress ANY = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private final Set<Thread> hooked = ConcurrentHashMap.newKeySet();

    @BeforeEach
    void recordTheThreads() {
        StartHook.set(() -> hooked.add(Thread.currentThread()));
    }

    @AfterEach
    void reset() {
        StartHook.set(() -> {});
    }

    @Test
    void aNewThreadRunsTheActionBeforeItsTask() throws InterruptedException {
        for (Thread.Builder builder : List.<Thread.Builder>of(Thread.ofPlatform(), Thread.ofVirtual())) {
            AtomicBoolean first = new AtomicBoolean();
            builder.start(() -> first.set(hooked.contains(Thread.currentThread())))
                    .join();

            assertThat(first).isTrue();
        }
    }

    @Test
    void dialingAndAcceptingRunTheAction() throws Exception {
        try (ServerSocketChannel server = ServerSocketChannel.open().bind(ANY);
                SocketChannel channel = SocketChannel.open();
                Socket socket = new Socket()) {
            channel.connect(server.getLocalAddress());
            assertThat(hooked.remove(Thread.currentThread())).isTrue();
            socket.connect(server.getLocalAddress());
            assertThat(hooked.remove(Thread.currentThread())).isTrue();
            server.accept().close();
            assertThat(hooked.remove(Thread.currentThread())).isTrue();
        }
    }

    @Test
    @EnabledIf("io.netty.channel.epoll.Epoll#isAvailable")
    void dialingAndAcceptingWithEpollRunTheAction() throws Exception {
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        try (ServerSocketChannel passive = ServerSocketChannel.open().bind(ANY)) {
            Thread thread = loop.submit(Thread::currentThread).get();
            CompletableFuture<Boolean> accepted = new CompletableFuture<>();
            Channel server = new EpollServerSocketChannel();
            server.pipeline().addLast(new ChannelInboundHandlerAdapter() {
                @Override
                public void channelRead(ChannelHandlerContext context, Object child) {
                    ((Channel) child).unsafe().closeForcibly();
                    accepted.complete(hooked.remove(thread));
                }
            });
            loop.register(server).sync();
            server.bind(ANY).sync();
            hooked.clear();
            SocketChannel.open(server.localAddress()).close();
            assertThat(accepted.get()).isTrue();

            Channel client = loop.register(new EpollSocketChannel()).sync().channel();
            client.connect(passive.getLocalAddress()).sync();
            assertThat(hooked).contains(thread);
        } finally {
            loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).sync();
        }
    }

    @Test
    void theSeedMakesTheActionSleep() {
        System.setProperty("jangada.test.delays", "1");
        new Delays().testPlanExecutionStarted(null);

        long start = System.nanoTime();
        for (int i = 0; i < 10; i++) {
            StartHook.action.run();
        }

        assertThat(System.nanoTime() - start).isGreaterThan(10_000_000);
    }
}
