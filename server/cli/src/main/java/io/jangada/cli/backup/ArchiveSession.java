package io.jangada.cli.backup;

import io.jangada.api.internal.FileErrors;
import io.jangada.api.internal.FolderLock;
import io.jangada.api.internal.FolderTree;
import io.jangada.backup.read.BackupArchive;
import io.jangada.backup.store.ArchiveException;
import io.jangada.cli.client.ClientException;
import io.jangada.kv.engine.EngineException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of the commands that replay an archive in a temporary folder, and their handling of errors. */
public final class ArchiveSession {
    private static final String PREFIX = "jangada-backup-";
    private static final String LOCK = "LOCK";

    @Mixin
    private ArchiveOptions options = new ArchiveOptions();

    @Option(
            names = "--temp-dir",
            paramLabel = "FOLDER",
            description = "Folder with room for a copy of the store. Default: that for temporary files.")
    private Path parent = Path.of(System.getProperty("java.io.tmpdir"));

    /** The work of a command. */
    @FunctionalInterface
    public interface Work {
        /** Returns the exit code. */
        int run(BackupArchive archive, ArchiveOptions options, Path folder) throws IOException;
    }

    /**
     * Runs the work. Its folder has keys and values, so it is private, and is also deleted after a signal. If the
     * process is killed, the next command deletes it.
     */
    public int run(String url, Work work) {
        try (BackupArchive archive = options.open(url)) {
            Path folder = Files.createTempDirectory(parent, PREFIX);
            Runtime.getRuntime().addShutdownHook(new Thread(() -> deleteAtExit(folder)));
            try (var _ = FolderLock.takeWithPid(folder.resolve(LOCK))) {
                deleteAbandoned(Files.getOwner(folder));
                return work.run(archive, options, folder);
            } finally {
                FolderTree.delete(folder);
            }
        } catch (ArchiveException e) {
            throw failure(e);
        } catch (IOException | EngineException e) {
            String message =
                    FileErrors.explained("cannot use a temporary store in " + parent + ": " + e.getMessage(), e);
            throw new ClientException(ClientException.Kind.FAILED, message + ". --temp-dir selects another folder.");
        }
    }

    private void deleteAbandoned(UserPrincipal user) throws IOException {
        for (Path folder : Files.isReadable(parent) ? FolderTree.list(parent) : List.<Path>of()) {
            if (String.valueOf(folder.getFileName()).matches(PREFIX + "\\d+") && isAbandoned(folder, user)) {
                FolderTree.deleteIfPossible(folder);
            }
        }
    }

    /** A command writes to its lock file only after it holds the lock, so an empty file proves nothing. */
    private static boolean isAbandoned(Path folder, UserPrincipal user) {
        Path lock = folder.resolve(LOCK);
        try {
            if (!Files.getOwner(folder, LinkOption.NOFOLLOW_LINKS).equals(user) || Files.size(lock) == 0) {
                return false;
            }
            FolderLock.takeShared(lock).close();
            return true;
        } catch (IOException e) {
            return false; // The command still runs, or the folder has no lock file.
        }
    }

    /** The store can still create files. */
    private static void deleteAtExit(Path folder) {
        for (int attempt = 0; attempt < 3 && Files.exists(folder); attempt++) {
            try {
                FolderTree.delete(folder);
            } catch (IOException e) {
                System.err.println("jangada: cannot delete " + folder + " yet");
            }
        }
    }

    static ClientException failure(IOException cause) {
        return new ClientException(ClientException.Kind.FAILED, cause.getMessage() + ".");
    }
}
