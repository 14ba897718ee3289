package io.jangada.transport;

import io.jangada.api.ClusterId;
import io.jangada.core.model.NodeId;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/** Addresses and configurations of small clusters on this machine. */
final class Net {
    static final ClusterId CLUSTER = new ClusterId(0xC1);
    static final NodeId N1 = NodeId.of(1);
    static final NodeId N2 = NodeId.of(2);
    static final NodeId N3 = NodeId.of(3);

    /** Short enough for tests, and long enough for a busy machine. */
    static final TransportTiming TIMING = TransportTiming.ofMillis(2_000, 10, 100, 2_000);

    private Net() {}

    static InetSocketAddress at(int port) {
        return InetSocketAddress.createUnresolved("127.0.0.1", port);
    }

    static Map<NodeId, InetSocketAddress> freeAddresses(NodeId... nodes) throws IOException {
        Map<NodeId, InetSocketAddress> addresses = new HashMap<>();
        for (NodeId node : nodes) {
            addresses.put(node, at(freePort()));
        }
        return addresses;
    }

    static int freePort() throws IOException {
        try (ServerSocket socket = reserve()) {
            return socket.getLocalPort();
        }
    }

    static TransportConfig config(NodeId self, Map<NodeId, InetSocketAddress> addresses) {
        InetSocketAddress listen = addresses.getOrDefault(self, at(0));
        return TransportConfig.of(CLUSTER, self, listen, addresses).withTiming(TIMING);
    }

    /**
     * Opens a free port below those that the system gives to outgoing connections. Otherwise, one of them could take
     * the port before its server starts.
     */
    private static ServerSocket reserve() throws IOException {
        while (true) {
            try {
                int port = ThreadLocalRandom.current().nextInt(10_000, 32_768);
                return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
            } catch (BindException e) {
                // Another program uses this port.
            }
        }
    }
}
