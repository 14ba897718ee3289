package io.jangada.cli.backup;

import io.jangada.api.internal.FileErrors;
import io.jangada.api.internal.FolderTree;
import io.jangada.backup.read.BackupArchive;
import io.jangada.backup.store.ArchiveException;
import io.jangada.cli.client.ClientException;
import io.jangada.kv.engine.EngineException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of the commands that replay an archive in a temporary folder, and their handling of errors. */
public final class ArchiveSession {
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

    /** Runs the work. Its folder has keys and values, so it is private, and is also deleted after a signal. */
    public int run(String url, Work work) {
        try (BackupArchive archive = options.open(url)) {
            Path folder = Files.createTempDirectory(parent, "jangada-backup-");
            Runtime.getRuntime().addShutdownHook(new Thread(() -> deleteAtExit(folder)));
            try {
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
