package io.jangada;

import io.jangada.api.GroupId;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.Timing;
import io.jangada.core.model.NodeId;
import io.jangada.node.BlockingCalls;
import io.jangada.node.LocalNode;
import io.jangada.node.NodeConfig;
import io.jangada.node.SharedTransport;
import io.jangada.storage.SharedLog;
import io.jangada.storage.disk.Disk;
import java.io.IOException;

/**
 * The disks, threads, clock and random numbers of a {@link RaftHost}. A simulator implements this interface to run a
 * host deterministically; other programs do not need it. See {@link HostBuilder#environment}.
 *
 * <p><b>Low-level API.</b> Most programs do not need this type.
 */
public interface HostEnvironment extends AutoCloseable {

    /** Opens the folder with the list of groups. */
    Disk openCatalog() throws IOException;

    /** Opens the folder of the log that the groups share. The default is the folder of the reserved group 0. */
    default Disk openLog() throws IOException {
        return open(SharedTransport.HOST_GROUP);
    }

    /** Called when the host has opened the log that its groups share. The host closes it. */
    default void opened(SharedLog log) {}

    /** Returns the ports that a starting node uses. A simulator can wrap the stores to observe them. */
    default LocalNode.Ports portsOf(NodeConfig config, LocalNode.Ports ports) throws IOException {
        return ports;
    }

    /** Opens the folder for the snapshots and members of a group, and creates it if it does not exist. */
    Disk open(GroupId group) throws IOException;

    /** Deletes the data folder of a group, if it exists. */
    void delete(GroupId group) throws IOException;

    /** Returns the clock of all nodes. */
    Clock clock();

    /** Returns the seed for a node that starts. It must differ between nodes and between runs. */
    long newSeed();

    /** Returns the incarnation for a new folder. It must differ from that of any lost folder, and is not 0. */
    long newIncarnation();

    /** Shares the transport of the host, and starts the heartbeats. Called once. */
    SharedTransport share(NodeId self, Transport transport, Timing timing, SharedTransport.Parts parts);

    /** Runs the workers of a node until it is closed. */
    void start(LocalNode<?> node);

    /** Returns the waits and threads of backups and rollbacks. */
    default BlockingCalls blockingCalls() {
        return BlockingCalls.SYSTEM;
    }

    /** Returns whether the calling thread runs workers or callbacks, and so must not wait for them. */
    boolean ownsCurrentThread();

    /** Ends the threads. The host calls this after it has closed its nodes. */
    @Override
    void close();
}
