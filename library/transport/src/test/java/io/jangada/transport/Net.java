package io.jangada.transport;

import io.jangada.api.ClusterId;
import io.jangada.core.model.NodeId;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/** Addresses and configurations of small clusters on this machine. */
final class Net {
    static final ClusterId CLUSTER = new ClusterId(0xC1);
    static final NodeId N1 = NodeId.of(1);
    static final NodeId N2 = NodeId.of(2);
    static final NodeId N3 = NodeId.of(3);

    /** Short pauses between attempts, and timeouts that a busy machine does not reach. */
    static final TransportTiming TIMING = TransportTiming.ofMillis(30_000, 10, 100, 30_000);

    /** A UDP socket claims each port until the JVM ends, so that no other test, in any process, gets it too. */
    private static final List<DatagramSocket> CLAIMS = new ArrayList<>();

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

    /** Returns a free port below those that the system gives to outgoing connections. */
    static synchronized int freePort() throws IOException {
        while (true) {
            int port = ThreadLocalRandom.current().nextInt(10_000, 32_768);
            try {
                CLAIMS.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
                new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
                return port;
            } catch (BindException e) {
                // Another test or program uses this port.
            }
        }
    }

    static TransportConfig config(NodeId self, Map<NodeId, InetSocketAddress> addresses) {
        InetSocketAddress listen = addresses.getOrDefault(self, at(0));
        return TransportConfig.of(CLUSTER, self, listen, addresses).withTiming(TIMING);
    }
}
