package io.jangada.admin;

import io.jangada.api.GroupId;
import io.jangada.api.internal.FileErrors;
import io.jangada.api.internal.FirstIdentity;
import io.jangada.core.model.NodeId;
import io.jangada.storage.PortableSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;

/** Verifies and stores exported snapshots on the side of the caller. */
final class BackupFiles {
    private BackupFiles() {}

    static long sizeOfIntact(Path file) {
        try {
            PortableSnapshot.verify(file);
            return Files.size(file);
        } catch (IOException e) {
            throw failure("Cannot use the backup " + file, e);
        }
    }

    static long identity(Path file, GroupId group, Collection<NodeId> members) {
        try (InputStream in = Files.newInputStream(file)) {
            return FirstIdentity.of(PortableSnapshot.open(in).meta(), group, members);
        } catch (IOException e) {
            throw failure("Cannot use the backup " + file, e);
        }
    }

    static void store(InputStream backup, Path file) {
        try {
            PortableSnapshot.save(backup, file);
        } catch (IOException e) {
            throw failure("Cannot download the backup to " + file, e);
        }
    }

    static AdminException failure(String task, IOException cause) {
        return new AdminException(FileErrors.explained(task + ": " + cause.getMessage(), cause), false);
    }
}
