package io.jangada;

import static java.util.Objects.requireNonNull;

import io.jangada.api.GroupId;
import io.jangada.api.internal.FileErrors;
import io.jangada.api.internal.FolderTree;
import io.jangada.api.internal.PrivateFiles;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.Timing;
import io.jangada.core.model.NodeId;
import io.jangada.node.LocalNode;
import io.jangada.node.SharedTransport;
import io.jangada.node.WorkerPool;
import io.jangada.storage.LogOptions;
import io.jangada.storage.device.ForwardingDisk;
import io.jangada.storage.device.MemoryDisk;
import io.jangada.storage.device.RealDisk;
import io.jangada.storage.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The environment of a host in production: a folder, a pool of threads and the clock of the system.
 *
 * @param path has the catalog in {@code host}, the shared log in {@code log}, and a folder for each group in
 *     {@code groups}; null if the data is in memory
 */
record SystemEnvironment(@Nullable Path path, Map<GroupId, Disk> inMemory, WorkerPool pool) implements HostEnvironment {
    @Override
    public Disk openCatalog() throws IOException {
        if (path == null) {
            return new MemoryDisk();
        }
        List<String> names = RealDisk.open(path).list();
        if (!names.contains("host") && !List.of("lost+found").containsAll(names)) {
            throw new IOException("Cannot use " + path + " for a host: it contains '" + names.get(0)
                    + "', but no folder 'host'. Use an empty folder, or the complete folder of this host");
        }
        Disk catalog = RealDisk.open(path.resolve("host"));
        RealDisk.open(path.resolve("groups")).sync(); // a killed process may have deleted a group without a sync
        RealDisk.syncFolder(path); // a killed process may have created the folders without a sync
        // The shared log reports if its files stay readable.
        PrivateFiles.restrictFolder(path, List.of("host", "log", "groups")::contains);
        PrivateFiles.restrictFolder(path.resolve("host"), name -> true);
        return catalog;
    }

    @Override
    public Disk openLog() throws IOException {
        return path == null ? new MemoryDisk() : RealDisk.open(path.resolve("log"));
    }

    @Override
    public Disk open(GroupId group) throws IOException {
        if (path == null) {
            return inMemory.computeIfAbsent(group, key -> new MemoryDisk());
        }
        if (!Files.exists(of(group))) {
            try {
                PrivateFiles.createFolders(of(group));
            } catch (IOException e) {
                throw new IOException(FileErrors.explained("Cannot create " + of(group) + ": " + e, e), e);
            }
        }
        // A crash may lose an empty folder, so its name becomes durable only with its first file.
        return new ForwardingDisk(RealDisk.open(of(group))) {
            private volatile boolean durable;

            @Override
            public void sync() throws IOException {
                if (!durable) {
                    RealDisk.syncFolder(requireNonNull(path).resolve("groups"));
                    durable = true;
                }
                super.sync();
            }
        };
    }

    @Override
    public void delete(GroupId group) throws IOException {
        inMemory.remove(group);
        if (path != null && Files.exists(of(group))) {
            FolderTree.delete(of(group));
            RealDisk.open(path.resolve("groups")).sync();
        }
    }

    private Path of(GroupId group) {
        return requireNonNull(path).resolve("groups").resolve(group.toString());
    }

    @Override
    public Clock clock() {
        return Clock.SYSTEM;
    }

    @Override
    public long newSeed() {
        return newIncarnation();
    }

    @Override
    public long newIncarnation() {
        return LogOptions.DEFAULT.folderIds().getAsLong();
    }

    @Override
    public SharedTransport share(NodeId self, Transport transport, Timing timing, SharedTransport.Parts parts) {
        return SharedTransport.start(self, transport, timing, parts, pool, clock());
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
