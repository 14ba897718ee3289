package io.jangada;

import io.jangada.api.Protection;
import io.jangada.api.internal.Addresses;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.Storage;
import io.jangada.api.spi.Transport;
import io.jangada.node.BlockingCalls;
import io.jangada.node.LocalNode;
import io.jangada.node.NodeConfig;
import io.jangada.transport.AddressReader;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Provides the identity, the connections, the clock and the threads of a node. */
interface Site {
    /**
     * The transport of a node, and the incarnation that it reports to the peers.
     *
     * @param carrier the transport that has the connections. The groups of a host share it
     */
    record Connection(Transport transport, long incarnation, Transport carrier) {}

    StoreOwner owner();

    AddressReader addressReader();

    default Protection protection() {
        return Protection.DEFAULT;
    }

    /** Returns null for a text without an address. The transport reports those in a membership. */
    default @Nullable InetSocketAddress read(String text) {
        try {
            return text.isEmpty() ? null : addressReader().read(text);
        } catch (Throwable e) {
            return null;
        }
    }

    /** Returns the configured addresses to listen on, other than the one of {@code self}. */
    default List<String> listenAddresses() {
        return List.of();
    }

    /** Returns whether a further address in the text of a membership is one of this node. */
    default boolean hasOwnAlternative(String text, String self) {
        try {
            return addressReader().readAlternatives(text).stream()
                    .map(PeerSettings::normalized)
                    .anyMatch(address -> Addresses.same(address, self)
                            || Addresses.setOf(listenAddresses()).contains(address));
        } catch (Throwable e) {
            return false;
        }
    }

    /** Runs a task that can block for a long time. */
    default void runInBackground(Runnable task) {
        new Thread(task, "jangada-" + owner().node() + "-initial-state").start();
    }

    default BlockingCalls blockingCalls() {
        return BlockingCalls.SYSTEM;
    }

    Clock clock();

    /** Returns the seed for the random timeouts of a node that starts. */
    long newSeed();

    /** Connects the node that has this log. The node closes the transport. */
    Connection connect(NodeSettings settings, Storage log) throws IOException;

    /** Returns the ports that the node uses in place of these. */
    default LocalNode.Ports portsOf(NodeConfig config, LocalNode.Ports ports) throws IOException {
        return ports;
    }

    /** Starts the workers of the node. {@code opened} is closed after they have stopped. */
    void start(LocalNode<?> node, Transport transport, Resources opened);
}
