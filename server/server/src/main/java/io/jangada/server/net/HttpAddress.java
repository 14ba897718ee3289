package io.jangada.server.net;

import io.netty.channel.ChannelPipeline;
import java.net.InetSocketAddress;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An address at which a server listens.
 *
 * @param tls adds TLS to a new connection; null if connections do not use it
 */
public record HttpAddress(
        InetSocketAddress address, @Nullable Consumer<ChannelPipeline> tls) {}
