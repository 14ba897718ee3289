package io.jangada;

import static java.util.Objects.requireNonNull;

import io.jangada.api.ClusterId;
import io.jangada.api.Protection;
import io.jangada.api.spi.Transport;
import io.jangada.core.model.NodeId;
import io.jangada.transport.AddressReader;
import io.jangada.transport.PeerTls;
import io.jangada.transport.TcpTransport;
import io.jangada.transport.TransportConfig;
import io.jangada.transport.address.AddressText;
import io.jangada.transport.address.HostAndPort;
import io.jangada.transport.address.SocketPath;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The settings for the identity and the connections of a node or a host. */
final class PeerSettings {
    private static final int FIRST_UNPRIVILEGED_PORT = 1024;

    ClusterId cluster = new ClusterId(1);

    @Nullable
    String listen;

    final List<String> alsoListen = new ArrayList<>();
    AddressReader addressReader = AddressReader.HOST_AND_PORT;
    Consumer<String> whenDisowned = reason -> {};

    @Nullable
    PeerTls tls;

    Protection protection = Protection.DEFAULT;

    private @Nullable NodeId self;
    private String address = "";
    private TransportFactory factory = this::openTcp;
    private boolean custom;
    private boolean local;

    /** The list of members, if there is one. The start then waits until the name of this node leads to it. */
    @Nullable
    Collection<String> listed;

    void identify(NodeId id, String ownAddress) {
        self = checked(id);
        address = checked(ownAddress);
    }

    NodeId self() {
        if (self == null) {
            throw new IllegalStateException(
                    "The identity of this node is missing. Set it with self(id, \"host:port\")");
        }
        return self;
    }

    String address() {
        return address;
    }

    void readAddressesWith(Function<String, @Nullable String> reader) {
        addressReader = new AddressList(reader);
    }

    void use(LocalNetwork network) {
        factory = config -> network.connect(config.self(), config.incarnation(), normalized(address));
        local = true;
    }

    void use(TransportFactory transport) {
        factory = transport;
        custom = true;
    }

    /** Returns whether the user supplies the transport, and so can close it while the node runs. */
    boolean isCustom() {
        return custom;
    }

    /** Takes the protection, and fails if a setting would have no effect. */
    void check(Conflicts conflicts, Protection chosen) {
        protection = chosen;
        conflicts.disables(
                local && !chosen.equals(Protection.DEFAULT), "network()", "secret(), insecure() or acceptPlainText()");
        conflicts.exclusive(local && custom, "network()", "transport()");
        conflicts.disables(local && tls != null, "network()", "tls()");
        conflicts.disables(local && listen != null, "network()", "listen()");
        conflicts.disables(
                (local || custom) && !alsoListen.isEmpty(), local ? "network()" : "transport()", "alsoListen()");
        conflicts.refuse(
                custom && tls != null,
                "Cannot combine tls() with transport(): a custom transport opens its own connections. Configure TLS in"
                        + " that transport, and remove tls()");
    }

    /** Opens a transport with the addresses and the limits of these settings. */
    Transport open(NodeSettings settings, long incarnation) throws IOException {
        Map<NodeId, InetSocketAddress> peers = new HashMap<>();
        settings.addresses.forEach((node, text) -> peers.put(node, parse(text)));
        InetSocketAddress reached = parse(address);
        TransportConfig config = TransportConfig.of(cluster, self(), listen == null ? reached : parse(listen), peers)
                .withLimits(settings.transportLimits())
                .withAddresses(addressReader)
                .withWhenDisowned(whenDisowned)
                .withProtection(protection)
                .withIncarnation(incarnation);
        Transport transport = requireNonNull(
                factory.open(listen == null ? config : config.withAdvertised(reached)),
                "The factory of transport() returned null");
        if (protection.secret() != null && !protection.acceptsPlainText() && !transport.peersProveCredential()) {
            transport.close();
            throw new IllegalStateException("Cannot combine secret() with this transport(): it does not check its"
                    + " peers. If it wraps a TcpTransport, forward peersProveCredential(). Otherwise remove secret(),"
                    + " and call it on the builder of each RemoteServer and AdminServer");
        }
        return transport;
    }

    private Transport openTcp(TransportConfig config) throws IOException {
        NamedListener named = new NamedListener(
                address,
                listed != null
                        ? listed
                        : config.peers().values().stream().map(AddressText::of).toList());
        TcpTransport transport = listed != null && OwnAddress.isName(address)
                ? named.await(() -> TcpTransport.start(config, tls), listen == null)
                : TcpTransport.start(config, tls);
        try {
            if (listen == null && alsoListen.isEmpty() && OwnAddress.isName(address)) {
                named.warnIfOnlyLocal(transport.localAddress());
            }
            for (String further : alsoListen) {
                transport.alsoListen(parse(further));
            }
            return transport;
        } catch (Throwable e) {
            transport.close();
            throw e;
        }
    }

    static NodeId checked(NodeId id) {
        if (requireNonNull(id, "id").isNone()) {
            throw new IllegalArgumentException("id is NodeId.NONE. Use an identity such as NodeId.of(1)");
        }
        return id;
    }

    static String checked(String address) {
        parse(requireNonNull(address, "address"));
        return address;
    }

    /** Returns the spelling of an address that instances report: in lower case, and with the brackets of IPv6. */
    static String normalized(String address) {
        return normalized(parse(address));
    }

    static String normalized(InetSocketAddress address) {
        String text = AddressText.of(address);
        return SocketPath.of(address) == null ? text.toLowerCase(Locale.ROOT) : text;
    }

    static InetSocketAddress parse(String address) {
        SocketPath socket = SocketPath.parse(address);
        if (socket != null) {
            return socket.address();
        }
        HostAndPort parts = HostAndPort.split(address);
        if (AddressText.isLiteral(address) && address.contains(":") && (parts == null || !endsWithPort(parts))) {
            throw new IllegalArgumentException("The IPv6 address \"" + address
                    + "\" has no port. Write it in brackets before the port, as in [fd00::1]:7000");
        }
        // Rejects slashes because users often write a URL.
        if (parts == null || !parts.isPrintable() || address.contains("/")) {
            throw new IllegalArgumentException(
                    "\"" + address + "\" is not an address. Write host:port, as in 10.0.0.1:7000");
        }
        return parts.unresolved();
    }

    /** Without brackets, {@code fd00::1:7000} has a port, but {@code fd00::1:2} ends with a part of the IP address. */
    private static boolean endsWithPort(HostAndPort parts) {
        return AddressText.isLiteral(parts.host())
                && (parts.port() >= FIRST_UNPRIVILEGED_PORT
                        || Set.of(0, 80, 443).contains(parts.port()));
    }
}
