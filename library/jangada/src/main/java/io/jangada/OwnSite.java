package io.jangada;

import io.jangada.api.GroupId;
import io.jangada.api.Protection;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.Storage;
import io.jangada.api.spi.Transport;
import io.jangada.node.LocalNode;
import io.jangada.node.WorkerPool;
import io.jangada.transport.AddressReader;
import io.jangada.transport.TcpTransport;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The site of a node that has its own transport.
 *
 * @param executor runs the workers; null for a thread for each worker
 */
record OwnSite(PeerSettings endpoint, @Nullable Executor executor) implements Site {
    @Override
    public StoreOwner owner() {
        return new StoreOwner(endpoint.cluster, endpoint.self(), GroupId.FIRST);
    }

    @Override
    public AddressReader addressReader() {
        return endpoint.addressReader;
    }

    @Override
    public Protection protection() {
        return endpoint.protection;
    }

    @Override
    public Clock clock() {
        return Clock.SYSTEM;
    }

    @Override
    public long newSeed() {
        return new SecureRandom().nextLong();
    }

    @Override
    public Connection connect(NodeSettings settings, Storage log) throws IOException {
        Transport transport = endpoint.open(settings, log.incarnation());
        return new Connection(transport, log.incarnation(), transport);
    }

    @Override
    public void start(LocalNode<?> node, Transport transport, Resources opened) {
        if (transport instanceof TcpTransport tcp) {
            tcp.reportMembersOf(node);
        }
        if (executor != null) {
            WorkerPool pool = WorkerPool.on("jangada-" + endpoint.self(), executor);
            opened.add(pool::close);
            node.start(pool);
        } else if (!endpoint.isCustom() && transport instanceof TcpTransport tcp) {
            node.startWithLoopOn(tcp.executor());
        } else {
            node.start();
        }
    }

    @Override
    public List<String> listenAddresses() {
        return Stream.concat(Stream.ofNullable(endpoint.listen), endpoint.alsoListen.stream())
                .map(PeerSettings::normalized)
                .toList();
    }
}
