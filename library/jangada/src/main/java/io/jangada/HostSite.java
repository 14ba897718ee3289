package io.jangada;

import io.jangada.api.GroupId;
import io.jangada.api.Protection;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.Storage;
import io.jangada.api.spi.Transport;
import io.jangada.core.internal.ReplicaIncarnation;
import io.jangada.node.BlockingCalls;
import io.jangada.node.LocalNode;
import io.jangada.node.NodeConfig;
import io.jangada.transport.AddressReader;
import java.io.IOException;

/** The site of a group on a host. */
record HostSite(HostParts host, GroupId group) implements Site {
    @Override
    public StoreOwner owner() {
        return new StoreOwner(host.cluster(), host.self(), group);
    }

    @Override
    public AddressReader addressReader() {
        return host.addressReader();
    }

    @Override
    public Protection protection() {
        return host.protection();
    }

    @Override
    public Clock clock() {
        return host.environment().clock();
    }

    @Override
    public BlockingCalls blockingCalls() {
        return host.environment().blockingCalls();
    }

    @Override
    public long newSeed() {
        return host.environment().newSeed();
    }

    /** Returns whether the host has started this replica before. Rejects the log of another replica. */
    boolean hasRunWith(Storage log) throws IOException {
        host.catalog().requireSameLog(group, log.incarnation());
        if (host.catalog().isRemoved(group) && InitialMembers.hasState(log.recovered())) {
            throw new IOException("Cannot start group " + group + ": its custom store still has the log of the replica"
                    + " that was removed from this host. Delete that log and its snapshots first");
        }
        return host.catalog().contains(group);
    }

    @Override
    public Connection connect(NodeSettings settings, Storage log) {
        long incarnation = ReplicaIncarnation.of(
                host.catalog().incarnation(), host.catalog().removals(group));
        return new Connection(host.transport().forGroup(group), incarnation, host.carrier());
    }

    @Override
    public LocalNode.Ports portsOf(NodeConfig config, LocalNode.Ports ports) throws IOException {
        return host.environment().portsOf(config, ports);
    }

    @Override
    public void start(LocalNode<?> node, Transport transport, Resources opened) {
        host.environment().start(node);
    }
}
