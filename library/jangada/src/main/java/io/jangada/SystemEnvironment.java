package io.jangada;

import io.jangada.api.GroupId;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.Timing;
import io.jangada.core.model.NodeId;
import io.jangada.node.LocalNode;
import io.jangada.node.SharedTransport;
import io.jangada.node.WorkerPool;
import io.jangada.storage.LogOptions;
import io.jangada.storage.disk.Disk;
import java.io.IOException;
import java.security.SecureRandom;

/** The environment of a host in production: a folder, a pool of threads and the clock of the system. */
record SystemEnvironment(HostFolder folder, WorkerPool pool) implements HostEnvironment {
    @Override
    public Disk openCatalog() throws IOException {
        return folder.openCatalog();
    }

    @Override
    public Disk openLog() throws IOException {
        return folder.openLog();
    }

    @Override
    public Disk open(GroupId group) throws IOException {
        return folder.open(group);
    }

    @Override
    public void delete(GroupId group) throws IOException {
        folder.delete(group);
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
    public long newIncarnation() {
        return LogOptions.DEFAULT.folderIds().getAsLong();
    }

    @Override
    public SharedTransport share(NodeId self, Transport transport, Timing timing) {
        return SharedTransport.start(self, transport, timing, pool, clock());
    }

    @Override
    public void start(LocalNode<?> node) {
        node.start(pool);
    }

    @Override
    public boolean ownsCurrentThread() {
        return pool.ownsCurrentThread();
    }

    @Override
    public void close() {
        pool.close();
    }
}
