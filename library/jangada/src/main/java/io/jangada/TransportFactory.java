package io.jangada;

import io.jangada.api.spi.Transport;
import io.jangada.transport.TransportConfig;
import java.io.IOException;

/** Opens a custom transport. */
@FunctionalInterface
public interface TransportFactory {
    /**
     * Opens the transport of a node that starts. The node closes the transport when it is closed, or if its start
     * fails.
     *
     * @param config the identity, the addresses and the limits of the node, and the incarnation that the transport must
     *     report to the peers
     */
    Transport open(TransportConfig config) throws IOException;
}
