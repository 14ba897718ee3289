package io.jangada;

import io.jangada.api.GroupId;
import io.jangada.api.internal.FolderTree;
import io.jangada.api.internal.PrivateFiles;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.MemoryDisk;
import io.jangada.storage.disk.RealDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The data of a host: the catalog in {@code host}, the shared log in {@code log}, and a folder for the snapshots and
 * members of each group in {@code groups}.
 */
sealed interface HostFolder {
    Disk openCatalog() throws IOException;

    Disk openLog() throws IOException;

    Disk open(GroupId group) throws IOException;

    /** Durably deletes the data of a group, if it has any. */
    void delete(GroupId group) throws IOException;

    record OnDisk(Path path) implements HostFolder {
        @Override
        public Disk openCatalog() throws IOException {
            List<String> names = RealDisk.open(path).list();
            if (!names.contains("host") && !List.of("lost+found").containsAll(names)) {
                throw new IOException("Cannot use " + path + " for a host: it contains '" + names.get(0)
                        + "', but no folder 'host'. Use an empty folder, or the complete folder of this host");
            }
            Disk catalog = RealDisk.open(path.resolve("host"));
            // The shared log reports if its files stay readable.
            PrivateFiles.restrictFolder(path, List.of("host", "log", "groups")::contains);
            PrivateFiles.restrictFolder(path.resolve("host"), name -> true);
            return catalog;
        }

        @Override
        public Disk openLog() throws IOException {
            return RealDisk.open(path.resolve("log"));
        }

        @Override
        public Disk open(GroupId group) throws IOException {
            return RealDisk.open(of(group));
        }

        @Override
        public void delete(GroupId group) throws IOException {
            if (Files.exists(of(group))) {
                FolderTree.delete(of(group));
                RealDisk.open(path.resolve("groups")).sync();
            }
        }

        private Path of(GroupId group) {
            return path.resolve("groups").resolve(group.toString());
        }
    }

    final class InMemory implements HostFolder {
        private final Map<GroupId, Disk> disks = new ConcurrentHashMap<>();

        @Override
        public Disk openCatalog() {
            return new MemoryDisk();
        }

        @Override
        public Disk openLog() {
            return new MemoryDisk();
        }

        @Override
        public Disk open(GroupId group) {
            return disks.computeIfAbsent(group, key -> new MemoryDisk());
        }

        @Override
        public void delete(GroupId group) {
            disks.remove(group);
        }
    }
}
