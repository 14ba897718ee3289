package io.jangada.testkit.conformance;

import io.jangada.api.spi.Transport;
import io.jangada.transport.TransportConfig;
import java.io.IOException;

/** Starts the transports that a {@link ConformanceSuite} tests. */
@FunctionalInterface
public interface TransportFixture {
    /**
     * Starts the transport of one node. The suite closes it.
     *
     * @param config the identity and the incarnation of the node, and a free port on the loopback address. The suite
     *     names the peers with {@link Transport#members}, as {@code host:port}
     */
    Transport open(TransportConfig config) throws IOException;
}
