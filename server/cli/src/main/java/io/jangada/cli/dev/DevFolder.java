package io.jangada.cli.dev;

import io.jangada.api.internal.FolderTree;
import io.jangada.api.internal.PrivateFiles;
import io.jangada.server.config.StartException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * The folder of a local cluster. A marker file identifies it. A folder with other files and without the marker is never
 * changed.
 */
final class DevFolder {
    private static final String MARKER = "JANGADA-DEV";
    private static final String MARKER_TEXT =
            "This folder belongs to './jangada dev'. './jangada dev --fresh' deletes everything in it.\n";

    private final Path folder;

    DevFolder(Path folder) {
        this.folder = folder;
    }

    /**
     * Creates the folder if it does not exist.
     *
     * @param fresh whether to delete the existing data
     * @throws StartException if the folder cannot be used or belongs to another program
     */
    void prepare(boolean fresh) {
        try {
            if (Files.exists(folder)) {
                requireOurs();
                if (fresh) {
                    deleteContent();
                }
            }
            PrivateFiles.createFolders(folder);
            if (!Files.exists(folder.resolve(MARKER))) {
                PrivateFiles.write(folder.resolve(MARKER), MARKER_TEXT.getBytes(StandardCharsets.UTF_8));
            }
            PrivateFiles.restrictFolder(folder, name -> true);
        } catch (IOException e) {
            throw new StartException(
                    "Cannot use the folder " + folder + ": " + e + ". Choose another one with --data-dir.", e);
        }
    }

    private void requireOurs() throws IOException {
        if (!Files.isDirectory(folder)) {
            throw new StartException(
                    "Cannot use " + folder + ": it is not a folder. Choose another one with --data-dir.");
        }
        if (Files.isRegularFile(folder.resolve(MARKER))) {
            return;
        }
        try (Stream<Path> content = Files.list(folder)) {
            if (content.findAny().isPresent()) {
                throw new StartException("Cannot use the folder " + folder.toAbsolutePath()
                        + ": it contains files, and 'jangada dev' did not create it (there is no file " + MARKER
                        + "). Nothing was changed. Choose another folder with --data-dir.");
            }
        }
    }

    /** Deletes everything but the marker, so that an interrupted deletion can be repeated. */
    private void deleteContent() throws IOException {
        for (Path content : FolderTree.list(folder)) {
            if (!content.endsWith(MARKER)) {
                FolderTree.delete(content);
            }
        }
    }
}
