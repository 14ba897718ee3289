package io.jangada.storage;

import io.jangada.api.GroupId;
import io.jangada.storage.file.FileNames;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The folder of a group on a host, for tools. The log of the group is in the folder {@code log} of the host.
 *
 * @param log the folder of the shared log
 */
record HostedFolder(Path path, GroupId group, Path log) {

    /** Returns null if this is not the folder {@code groups/<id>} of a host, or if it still has its own log. */
    static @Nullable HostedFolder at(Path folder) {
        Path path = folder.toAbsolutePath().normalize();
        Path groups = path.getParent();
        String name = String.valueOf(path.getFileName());
        if (groups == null || !groups.endsWith("groups") || !name.matches("[0-9a-f]{1,16}")) {
            return null;
        }
        Path log = groups.resolveSibling("log");
        // A power failure can lose the folder itself while it is empty.
        boolean hosted =
                !Files.exists(path.resolve(FileNames.IDENTITY)) && Files.isRegularFile(log.resolve(FileNames.IDENTITY));
        return hosted ? new HostedFolder(path, new GroupId(Long.parseUnsignedLong(name, 16)), log) : null;
    }

    StorageRefusedException notInLog() {
        return new StorageRefusedException(
                log.toString(),
                "no log of group " + group,
                "a group that has run on this host",
                "Name the folder of such a group.");
    }
}
