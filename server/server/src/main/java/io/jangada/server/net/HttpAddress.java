package io.jangada.server.net;

import io.netty.channel.ChannelPipeline;
import java.net.SocketAddress;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An address at which a server listens.
 *
 * @param address a TCP address, or a {@link java.net.UnixDomainSocketAddress}
 * @param tls adds TLS to a new connection; null if connections do not use it
 * @param maxStreams the calls of one HTTP/2 connection at the same time. Clients wait with further ones
 */
public record HttpAddress(SocketAddress address, @Nullable Consumer<ChannelPipeline> tls, Scope scope, int maxStreams) {
    /** The requests that an address serves. */
    public enum Scope {
        ALL,
        GRPC,
        /** All requests except gRPC calls. */
        HTTP,
        /** Metrics and health checks. */
        MONITORING
    }
}
