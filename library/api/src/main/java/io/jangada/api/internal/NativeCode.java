package io.jangada.api.internal;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Chooses the folder into which a native library is unpacked from its jar. The copy is deleted right after loading, so
 * a killed process leaves no file. Windows cannot delete a loaded library; there, a later process deletes it.
 */
public final class NativeCode {
    private static final String PREFIX = "library-jangada-";

    /** RocksDB itself uses this variable. It applies to all libraries, so that one setting is enough. */
    private static final String VARIABLE = "ROCKSDB_SHAREDLIB_DIR";

    /** Another process may still be loading a younger copy. */
    private static final long ABANDONED_MILLIS = 600_000;

    private static final Set<String> LOADED = new HashSet<>();

    /** Unpacks a library into an empty folder and loads it. */
    public interface Loader {
        void loadFrom(Path folder) throws IOException;
    }

    private NativeCode() {}

    /**
     * Loads a library once, from the first folder that allows it: that of the environment variable, the preferred ones,
     * the temporary folder, the home folder. The nearest existing parent stands for a missing preferred folder.
     */
    public static synchronized void load(String library, Loader loader, Path... preferred) throws IOException {
        if (LOADED.contains(library)) {
            return;
        }
        List<String> problems = new ArrayList<>();
        for (String parent : candidates(preferred)) {
            try {
                loadBelow(Path.of(parent).toAbsolutePath(), loader);
                LOADED.add(library);
                return;
            } catch (IOException | RuntimeException | LinkageError e) {
                // The linker repeats the path.
                String reason = e.toString().replaceFirst("^java.lang.UnsatisfiedLinkError.*: ", "");
                problems.add(parent + " (" + SafeText.escape(reason, 300) + ")");
            }
        }
        throw new IOException("cannot load the library of " + library + " from any of these folders: "
                + String.join(", ", problems) + ". Set the environment variable " + VARIABLE
                + " to a folder that this user may write to"
                + (DurableFiles.WINDOWS
                        ? ", or install the current Microsoft Visual C++ Redistributable"
                        : " and that is not mounted noexec"));
    }

    private static Set<String> candidates(Path... preferred) {
        String temporary = System.getProperty("java.io.tmpdir");
        Set<String> folders = new LinkedHashSet<>();
        folders.add(Objects.requireNonNullElse(System.getenv(VARIABLE), "").strip());
        if (DurableFiles.WINDOWS) {
            // A loaded library would prevent the deletion of a data folder.
            folders.add(temporary);
        }
        for (Path folder : preferred) {
            folders.add(FileErrors.nearestExisting(folder).toString());
        }
        folders.addAll(List.of(temporary, System.getProperty("user.home")));
        // A user without a name has the home folder "?".
        folders.removeAll(List.of("", "?"));
        return folders;
    }

    private static void loadBelow(Path parent, Loader loader) throws IOException {
        Path folder = Files.createTempDirectory(parent, PREFIX);
        try (DirectoryStream<Path> copies = Files.newDirectoryStream(parent, PREFIX + "*")) {
            for (Path copy : copies) {
                if (folder.toFile().lastModified()
                                        - Files.getLastModifiedTime(copy).toMillis()
                                > ABANDONED_MILLIS
                        && Files.getOwner(copy, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(folder))) {
                    FolderTree.deleteIfPossible(copy);
                }
            }
        } catch (IOException e) {
            // Another process has just deleted its copy.
        }
        try {
            loader.loadFrom(folder);
        } finally {
            FolderTree.deleteIfPossible(folder);
        }
    }
}
