package io.jangada.transport;

import io.jangada.api.ClusterId;
import io.jangada.api.Protection;
import io.jangada.core.model.NodeId;
import io.jangada.ports.FreePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;

/** Addresses and configurations of small clusters on this machine. */
final class Net {
    static final ClusterId CLUSTER = new ClusterId(0xC1);
    static final NodeId N1 = NodeId.of(1);
    static final NodeId N2 = NodeId.of(2);
    static final NodeId N3 = NodeId.of(3);

    /** Short pauses between attempts, and timeouts that a busy machine does not reach. */
    static final TransportTiming TIMING = TransportTiming.ofMillis(30_000, 10, 100, 30_000);

    private Net() {}

    static InetSocketAddress at(int port) {
        return InetSocketAddress.createUnresolved("127.0.0.1", port);
    }

    static Map<NodeId, InetSocketAddress> freeAddresses(NodeId... nodes) throws IOException {
        Map<NodeId, InetSocketAddress> addresses = new HashMap<>();
        for (NodeId node : nodes) {
            addresses.put(node, at(FreePorts.next()));
        }
        return addresses;
    }

    static TransportConfig config(NodeId self, Map<NodeId, InetSocketAddress> addresses) {
        InetSocketAddress listen = addresses.getOrDefault(self, at(0));
        return TransportConfig.of(CLUSTER, self, listen, addresses)
                .withTiming(TIMING)
                .withProtection(Protection.NONE);
    }

    /** Returns a configuration for a transport that gets certificates. */
    static TransportConfig forTls(NodeId self, Map<NodeId, InetSocketAddress> addresses) {
        return config(self, addresses).withProtection(Protection.DEFAULT);
    }
}
