package io.jangada.transport;

import io.jangada.transport.address.SocketPath;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A connection to a Unix socket as a {@link Socket}, which blocking TLS needs. The JDK has only a channel for it. */
final class BlockingUnixSocket extends Socket {
    private final SocketChannel channel;

    private BlockingUnixSocket(SocketChannel channel) {
        this.channel = channel;
    }

    /** Connects. The channel has no timeouts, so the connection is closed after this time. */
    static Socket open(SocketPath socket, int lifetimeMillis) throws IOException {
        SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        CompletableFuture.delayedExecutor(lifetimeMillis, TimeUnit.MILLISECONDS, Runnable::run)
                .execute(() -> close(channel));
        try {
            channel.connect(UnixDomainSocketAddress.of(socket.path()));
            return new BlockingUnixSocket(channel);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw new IOException(TransportContext.describe(e), e);
        }
    }

    private static void close(SocketChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public boolean isConnected() {
        return true;
    }

    @Override
    public InputStream getInputStream() {
        return Channels.newInputStream(channel);
    }

    @Override
    public OutputStream getOutputStream() {
        return Channels.newOutputStream(channel);
    }

    @Override
    public void shutdownInput() throws IOException {
        channel.shutdownInput();
    }

    @Override
    public void shutdownOutput() throws IOException {
        channel.shutdownOutput();
    }

    @Override
    public synchronized void close() throws IOException {
        try (channel) {
            super.close();
        }
    }
}
