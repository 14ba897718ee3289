package io.jangada.transport;

import io.jangada.api.ClusterId;
import io.jangada.api.Protection;
import io.jangada.core.model.NodeId;
import io.jangada.transport.address.AddressText;
import io.jangada.transport.address.SocketPath;
import io.jangada.transport.wire.Greeting;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a transport.
 *
 * @param cluster the cluster of this node; connections of nodes from other clusters are refused
 * @param self this node
 * @param listen the address on which peers reach this node; port 0 chooses a free port
 * @param peers the addresses of the other nodes. An entry for this node is ignored, so that all nodes can have the same
 *     map. Create the addresses with {@link InetSocketAddress#createUnresolved}: the transport then looks up a name
 *     again for each attempt to connect.
 * @param addresses finds the address for peers in the address text of a membership; if there is none, the address in
 *     {@code peers} is used
 * @param advertised the address that this node reports to peers that do not know it; null for its own entry in
 *     {@code peers} or, without one, the listen address. A peer replaces a wildcard address such as 0.0.0.0 with the
 *     source address of the connection.
 * @param incarnation the random number of this node's data folder, by which peers notice a wiped or replaced disk; 0
 *     for none
 * @param ioThreads the number of threads for all connections, from 1 to 64. More than 1 helps only if the traffic
 *     exceeds one core.
 * @param whenDisowned gets the explanation of a peer that refuses this node because of its incarnation. It is called on
 *     a thread of the transport.
 * @param protection how peers are checked, unless the transport is started with a {@link PeerTls}
 */
public record TransportConfig(
        ClusterId cluster,
        NodeId self,
        InetSocketAddress listen,
        Map<NodeId, InetSocketAddress> peers,
        TransportLimits limits,
        TransportTiming timing,
        AddressReader addresses,
        @Nullable InetSocketAddress advertised,
        long incarnation,
        int ioThreads,
        Consumer<String> whenDisowned,
        Protection protection) {

    /** The maximum length of a host name in DNS. */
    private static final int MAX_HOST_LENGTH = 255;

    public TransportConfig {
        if (self.isNone()) {
            throw new IllegalArgumentException("node id 0 is reserved for 'no node'; give this node another one");
        }
        if (peers.containsKey(NodeId.NONE)) {
            throw new IllegalArgumentException("peers contain node id 0, which is reserved for 'no node'");
        }
        if (ioThreads < 1 || ioThreads > 64) {
            throw new IllegalArgumentException("ioThreads is " + ioThreads + "; it must be from 1 to 64");
        }
        if (advertised != null && advertised.getHostString().length() > MAX_HOST_LENGTH) {
            throw new IllegalArgumentException("the advertised host name has "
                    + advertised.getHostString().length() + " characters; at most " + MAX_HOST_LENGTH
                    + " are allowed");
        }
        peers = Map.copyOf(peers);
        for (Map.Entry<NodeId, InetSocketAddress> peer : peers.entrySet()) {
            if (!peer.getKey().equals(self) && !AddressText.isDialable(peer.getValue())) {
                throw new IllegalArgumentException(
                        "peer " + peer.getKey() + " has port 0; use the port on which it listens");
            }
        }
    }

    /** Returns a configuration with default limits and timing, one thread, and no incarnation. */
    public static TransportConfig of(
            ClusterId cluster, NodeId self, InetSocketAddress listen, Map<NodeId, InetSocketAddress> peers) {
        return new TransportConfig(
                cluster,
                self,
                listen,
                peers,
                TransportLimits.DEFAULT,
                TransportTiming.DEFAULT,
                AddressReader.HOST_AND_PORT,
                null,
                0,
                1,
                why -> {},
                Protection.DEFAULT);
    }

    public TransportConfig withLimits(TransportLimits newLimits) {
        return copy(values -> values.limits = newLimits);
    }

    public TransportConfig withTiming(TransportTiming newTiming) {
        return copy(values -> values.timing = newTiming);
    }

    public TransportConfig withAddresses(AddressReader newAddresses) {
        return copy(values -> values.addresses = newAddresses);
    }

    public TransportConfig withAdvertised(InetSocketAddress newAdvertised) {
        return copy(values -> values.advertised = newAdvertised);
    }

    public TransportConfig withIncarnation(long newIncarnation) {
        return copy(values -> values.incarnation = newIncarnation);
    }

    public TransportConfig withIoThreads(int newIoThreads) {
        return copy(values -> values.ioThreads = newIoThreads);
    }

    public TransportConfig withWhenDisowned(Consumer<String> newWhenDisowned) {
        return copy(values -> values.whenDisowned = newWhenDisowned);
    }

    public TransportConfig withProtection(Protection newProtection) {
        return copy(values -> values.protection = newProtection);
    }

    /** Returns a copy in which this change is made to the optional values. */
    private TransportConfig copy(Consumer<OptionalValues> change) {
        OptionalValues values = new OptionalValues(this);
        change.accept(values);
        return new TransportConfig(
                cluster,
                self,
                listen,
                peers,
                values.limits,
                values.timing,
                values.addresses,
                values.advertised,
                values.incarnation,
                values.ioThreads,
                values.whenDisowned,
                values.protection);
    }

    /** The values that {@link #of} sets to defaults. */
    private static final class OptionalValues {
        private TransportLimits limits;
        private TransportTiming timing;
        private AddressReader addresses;
        private @Nullable InetSocketAddress advertised;
        private long incarnation;
        private int ioThreads;
        private Consumer<String> whenDisowned;
        private Protection protection;

        private OptionalValues(TransportConfig config) {
            limits = config.limits;
            timing = config.timing;
            addresses = config.addresses;
            advertised = config.advertised;
            incarnation = config.incarnation;
            ioThreads = config.ioThreads;
            whenDisowned = config.whenDisowned;
            protection = config.protection;
        }
    }

    private InetSocketAddress ownAddress() {
        return advertised == null ? peers.getOrDefault(self, listen) : advertised;
    }

    /** Returns whether peers reach this node without a network and without a name server. */
    boolean isReachedLocally() {
        InetSocketAddress address = ownAddress();
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(address.getHostString());
        return SocketPath.of(address) != null
                || (literal == null ? address.getHostString().equals("localhost") : literal.isLoopbackAddress());
    }

    /**
     * Returns the address that this node reports to its peers; empty if it is too long for a greeting.
     *
     * @param local the address on which this node listens
     */
    String addressForPeers(InetSocketAddress local) {
        InetSocketAddress address = ownAddress();
        String text = AddressText.of(address, address.getPort() == 0 ? local.getPort() : address.getPort());
        return text.getBytes(StandardCharsets.UTF_8).length <= Greeting.MAX_ADDRESS_BYTES ? text : "";
    }
}
