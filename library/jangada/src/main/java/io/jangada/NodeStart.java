package io.jangada;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.GroupId;
import io.jangada.api.StateMachine;
import io.jangada.api.internal.GroupErrors;
import io.jangada.api.internal.GroupScope;
import io.jangada.api.spi.Clock;
import io.jangada.core.model.Membership;
import io.jangada.node.LocalNode;
import io.jangada.node.NodeConfig;
import io.jangada.node.bootstrap.InstanceSetup;
import io.jangada.node.bootstrap.InstanceTransport;
import io.jangada.session.SessionStateMachine;
import io.jangada.storage.CorruptLogException;
import io.jangada.storage.device.MemoryDisk;
import io.jangada.storage.disk.Disk;
import io.jangada.transport.TcpTransport;
import java.io.IOException;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the parts of a node and starts it. If a step fails, everything that was opened is closed. */
final class NodeStart {
    private static final Logger LOG = LoggerFactory.getLogger(Jangada.class);

    private NodeStart() {}

    static <R> RunningNode<R> run(StateMachine<R> stateMachine, NodeSettings settings, StoreSettings stores, Site site)
            throws IOException {
        GroupId group = site instanceof HostSite ? site.owner().group() : null;
        GroupScope scope = GroupScope.enter(group);
        try {
            return open(stateMachine, settings, stores, site);
        } catch (IOException e) {
            throw GroupErrors.named(group, e);
        } catch (RuntimeException e) {
            throw GroupErrors.named(group, e);
        } finally {
            scope.close();
        }
    }

    private static <R> RunningNode<R> open(
            StateMachine<R> stateMachine, NodeSettings settings, StoreSettings stores, Site site) throws IOException {
        Resources files = new Resources();
        Resources services = new Resources();
        Resources onFailure = new Resources();
        onFailure.add(files);
        onFailure.add(services);
        if (settings.closesStateMachine) {
            files.add(() -> close(stateMachine));
        }
        try {
            StoreSettings.Stores opened = stores.initialState == null || settings.list != null
                    ? openOrRejoin(stateMachine, settings, stores, site, files)
                    : InitialState.open(stores.initialState, settings, stores, site.owner(), stateMachine, files);
            InitialMembers members = new InitialMembers(settings, opened, site);
            Membership initial = members.resolve();
            Site.Connection connection = site.connect(settings, opened.log());
            services.add(connection.transport()::close);
            NodeConfig config = settings.nodeConfig(site.owner(), initial, connection.incarnation());
            LocalNode.Ports ports =
                    new LocalNode.Ports(opened.log(), opened.snapshots(), connection.transport(), site.clock());
            ports = site.portsOf(config, ports);
            InstanceSetup setup =
                    ListedStart.setupOf(ports, settings, stores.initialState, opened.folder(), site, stateMachine);
            ports = new LocalNode.Ports(
                    ports.storage(), ports.snapshots(), new InstanceTransport(ports.transport(), setup), ports.clock());
            LocalNode<R> node = LocalNode.assemble(config, ports, stateMachine, site.newSeed());
            onFailure.add(node::close);
            node.skipEntries(settings.skippedEntries);
            if (initial.voters().size() == 1
                    && !(opened.folder() instanceof MemoryDisk)
                    && site.clock().equals(Clock.SYSTEM)
                    && connection.carrier() instanceof TcpTransport tcp) {
                // An only voter has no peer to ask. If its group has grown, the other members connect to it.
                tcp.reportReachedBy(node::delayFounding);
                // A restore changes the ids. A restored node must still start while members of the lost group dial it.
                if (settings.list == null && node.status().raft().lastIndex() == 0) {
                    tcp.reportOtherGroup(node::preventFounding);
                }
            }
            members.warnOfIgnoredSettings(node.status().raft().membership());
            MemberAddresses reached =
                    new MemberAddresses(site.addressReader(), Set.copyOf(settings.addresses.keySet()));
            NodeBackups backups = new NodeBackups(node, opened.snapshots(), site.blockingCalls());
            RunningNode<R> running = new RunningNode<>(node, reached, site.protection(), backups, services, files);
            if (settings.stopsWhenRemoved) {
                running.closeWhenRemoved();
            }
            site.start(node, connection.transport(), services);
            return running;
        } catch (Throwable e) {
            onFailure.closeAfter(e);
            throw e;
        }
    }

    /** A list replaces a member through a quorum of the others. A durable state machine would keep the old state. */
    private static StoreSettings.Stores openOrRejoin(
            StateMachine<?> stateMachine, NodeSettings settings, StoreSettings stores, Site site, Resources files)
            throws IOException {
        try {
            return stores.open(site.owner(), stateMachine::lastApplied, files);
        } catch (CorruptLogException e) {
            MemberList list = settings.list;
            Disk folder = list == null ? null : stores.folder(site.owner());
            if (list == null
                    || folder == null
                    || list.listed.size() < 3
                    || stores.customLog != null
                    || stores.customSnapshots != null
                    || stateMachine.lastApplied() > 0) {
                throw e;
            }
            DamagedFolder damaged = new DamagedFolder(folder, site.owner().node());
            if (!damaged.hasOnlyOwnFiles()) {
                throw e;
            }
            damaged.setAside();
            LOG.error(
                    inGroup("Cannot open the log: {} in {} is damaged or missing. This instance joins as a new member,"
                            + " and has renamed its files to {}*. Check the disk, and delete them when it is ready"),
                    e.file(),
                    folder.location(),
                    damaged.prefix());
            settings.takeNewId.run();
            return stores.open(site.owner(), stateMachine::lastApplied, files);
        }
    }

    private static void close(StateMachine<?> stateMachine) throws IOException {
        StateMachine<?> own =
                stateMachine instanceof SessionStateMachine<?> sessions ? sessions.wrapped() : stateMachine;
        try {
            if (own instanceof AutoCloseable closeable) {
                closeable.close();
            }
        } catch (Exception e) {
            throw new IOException("Cannot close the state machine: " + e, e);
        }
    }
}
