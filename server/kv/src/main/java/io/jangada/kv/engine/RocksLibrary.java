package io.jangada.kv.engine;

import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/**
 * Loads the native library of RocksDB, which is a 15 MB file in a jar.
 *
 * <p>Operating systems load libraries only from files, so the library is extracted first. The copy is deleted right
 * after loading: the process keeps it mapped, and no file remains, however the process ends. Only {@link #preload}
 * keeps it.
 */
final class RocksLibrary {
    /** The environment variable that RocksDB itself uses for this folder. */
    private static final String FOLDER_VARIABLE = "ROCKSDB_SHAREDLIB_DIR";

    private static boolean loaded;

    static {
        GlibcDetection.report();
    }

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

    /** Loads the library from a copy that stays for later processes, if possible. */
    static synchronized void preload() {
        if (loaded) {
            return;
        }
        try {
            URL library = RocksDB.class.getResource("/" + Environment.getJniLibraryFileName("rocksdb"));
            if (library != null) {
                // RocksDB expects another name in a folder than in its jar.
                String name = Environment.getJniLibraryFileName("rocksdbjni");
                Path folder = LibraryCache.folderWith(
                        library, name, candidates(List.of()).get(0));
                RocksDB.loadLibrary(List.of(folder.toAbsolutePath().toString()));
                loaded = true;
            }
        } catch (IOException | RuntimeException | UnsatisfiedLinkError e) {
            List<String> unused = tryLoad(List.of());
        }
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
