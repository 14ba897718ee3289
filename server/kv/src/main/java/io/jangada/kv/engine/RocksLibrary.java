package io.jangada.kv.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/**
 * Loads the native library of RocksDB, which is a 15 MB file in a jar.
 *
 * <p>Operating systems load libraries only from files, so the library is extracted first. The copy is deleted right
 * after loading: the process keeps it mapped, and no file remains, however the process ends.
 */
final class RocksLibrary {
    /** The environment variable that RocksDB itself uses for this folder. */
    private static final String FOLDER_VARIABLE = "ROCKSDB_SHAREDLIB_DIR";

    private static boolean loaded;

    private RocksLibrary() {}

    /**
     * Loads the library unless this process has already done so. The copy goes to the first of these folders that
     * allows it: the one in the environment variable, the folder of the store, the folder for temporary files.
     */
    static void load(StoreFolder home) throws IOException {
        List<String> problems = tryLoad(List.of(home.folder()));
        if (problems.isEmpty()) {
            return;
        }
        throw new IOException("cannot load the library of RocksDB from any of these folders: "
                + String.join(", ", problems)
                + ". Set the environment variable " + FOLDER_VARIABLE
                + " to a folder that this user may write to and that is not mounted noexec");
    }

    /** Loads the library if a folder outside any store allows that. */
    static void preload() {
        tryLoad(List.of());
    }

    /** Returns the problem of each folder; an empty list if the library is loaded. */
    private static synchronized List<String> tryLoad(List<Path> storeFolders) {
        if (loaded) {
            return List.of();
        }
        List<String> problems = new ArrayList<>();
        for (Path folder : candidates(storeFolders)) {
            try {
                loadFrom(folder);
                loaded = true;
                return List.of();
            } catch (IOException | RuntimeException | UnsatisfiedLinkError e) {
                problems.add(folder + " (" + reason(e) + ")");
            }
        }
        return problems;
    }

    /** Returns the reason without the path of the file, which the linker's message repeats. */
    private static String reason(Throwable failure) {
        String text = String.valueOf(failure.getMessage());
        return failure instanceof UnsatisfiedLinkError
                ? text.substring(text.lastIndexOf(": ") + 1).strip()
                : failure.toString();
    }

    private static List<Path> candidates(List<Path> storeFolders) {
        List<Path> folders = new ArrayList<>();
        String named = System.getenv(FOLDER_VARIABLE);
        if (named != null && !named.isBlank()) {
            folders.add(Path.of(named));
        }
        folders.addAll(storeFolders);
        folders.add(Path.of(System.getProperty("java.io.tmpdir")));
        return folders;
    }

    private static void loadFrom(Path parent) throws IOException {
        Path folder = Files.createTempDirectory(parent, StoreFolder.LIBRARY);
        try {
            NativeLibraryLoader.getInstance()
                    .loadLibrary(folder.toAbsolutePath().toString());
            // This call finds the library loaded and marks it as such for the other classes of RocksDB.
            RocksDB.loadLibrary();
        } finally {
            StoreFolder.removeIfPossible(folder);
        }
    }
}
