package io.jangada.kv.engine;

import io.jangada.api.internal.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/**
 * A permanent copy of the native library of RocksDB, which saves each start from inflating 19 MB. The launcher creates
 * it with the class archive, and names its folder in the property {@value #PROPERTY}.
 */
public final class InstalledLibrary {
    static final String PROPERTY = "jangada.rocksdb.folder";

    private InstalledLibrary() {}

    /** Creates the copy. Does nothing without the property, or if no jar has a library for this platform. */
    public static void create() throws IOException {
        JarURLConnection source = source();
        if (source != null) {
            Files.createDirectories(folderFor(source));
            try (InputStream in = source.getInputStream()) {
                DurableFiles.replace(fileFor(source), in.readAllBytes());
            }
        }
    }

    /** Returns the folder of a complete copy of the library in the jar, or null. */
    static @Nullable Path find() throws IOException {
        JarURLConnection source = source();
        return source != null
                        && fileFor(source).toFile().length()
                                == source.getJarEntry().getSize()
                ? folderFor(source)
                : null;
    }

    private static @Nullable JarURLConnection source() throws IOException {
        URL url = System.getProperty(PROPERTY) == null
                ? null
                : RocksDB.class.getResource("/" + Environment.getJniLibraryFileName("rocksdb"));
        return url != null && url.openConnection() instanceof JarURLConnection jar ? jar : null;
    }

    /** The name is the checksum of the library, so that the jar of another version never uses this copy. */
    private static Path folderFor(JarURLConnection source) throws IOException {
        return Path.of(
                        System.getProperty(PROPERTY),
                        Long.toHexString(source.getJarEntry().getCrc()))
                .toAbsolutePath();
    }

    /** RocksDB expects another name in a folder than in its jar. */
    private static Path fileFor(JarURLConnection source) throws IOException {
        return folderFor(source).resolve(Environment.getJniLibraryFileName("rocksdbjni"));
    }
}
