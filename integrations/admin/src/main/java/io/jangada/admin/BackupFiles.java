package io.jangada.admin;

import static java.util.Objects.requireNonNull;

import io.jangada.api.GroupId;
import io.jangada.api.internal.DurableFiles;
import io.jangada.api.internal.FileErrors;
import io.jangada.api.internal.FirstIdentity;
import io.jangada.api.internal.PrivateFiles;
import io.jangada.api.spi.Backup;
import io.jangada.core.model.NodeId;
import io.jangada.storage.PortableSnapshot;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;

/** Verifies and stores exported snapshots on the side of the caller. */
final class BackupFiles {
    private static final int PIECE_BYTES = 256 << 10;

    private BackupFiles() {}

    /** Reads a whole backup and returns its size. */
    static long verify(Path file) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            Backup content = PortableSnapshot.asBackup(in);
            while (content.next(PIECE_BYTES) != null) {
                // Each piece is checked while it is read.
            }
        }
        return Files.size(file);
    }

    static long sizeOfIntact(Path file) {
        try {
            return verify(file);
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

    /** Gives the file its name only when it is complete and durable. */
    static void store(InputStream backup, Path file) {
        Path part = Path.of(file + ".part");
        try {
            try (OutputStream out = PrivateFiles.replace(part)) {
                backup.transferTo(out);
            }
            verify(part);
            DurableFiles.syncFile(part);
            Files.move(part, file);
            DurableFiles.syncFolder(requireNonNull(file.toAbsolutePath().getParent()));
        } catch (IOException e) {
            boolean unused = part.toFile().delete();
            throw failure("Cannot download the backup to " + file, e);
        }
    }

    static AdminException failure(String task, IOException cause) {
        return new AdminException(FileErrors.explained(task + ": " + cause.getMessage(), cause), false);
    }
}
