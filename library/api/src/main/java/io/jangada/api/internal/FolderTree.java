package io.jangada.api.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Lists and deletes the content of local folders. */
public final class FolderTree {
    private FolderTree() {}

    /** Returns the files and subfolders of a folder, sorted. */
    public static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> content = Files.list(folder)) {
            return content.sorted().toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Deletes a file or a folder with its content, if it exists. Follows neither symbolic links nor junctions. */
    public static void delete(Path tree) throws IOException {
        try {
            // Files.walk would enter a junction of Windows.
            Files.deleteIfExists(tree);
        } catch (DirectoryNotEmptyException e) {
            List<Path> content = list(tree);
            for (int i = content.size() - 1; i >= 0; i--) {
                delete(content.get(i));
            }
            Files.deleteIfExists(tree);
        }
    }

    /** Deletes files that only take space, and ignores a failure. */
    public static void deleteIfPossible(Path tree) {
        try {
            delete(tree);
        } catch (IOException e) {
            // Windows cannot delete a file that another program has open, or a loaded library.
        }
    }
}
