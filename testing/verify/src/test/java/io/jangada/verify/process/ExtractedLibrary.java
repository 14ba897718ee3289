package io.jangada.verify.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.rocksdb.util.Environment;

/** One copy of RocksDB's native library for the servers of all clusters, so that they need not extract it. */
public final class ExtractedLibrary {
    /** The Java option with which a server finds the copy. */
    public static final String OPTION = "-Djava.library.path=" + extract();

    private ExtractedLibrary() {}

    private static Path extract() {
        String name = Environment.getJniLibraryFileName("rocksdb");
        try (InputStream library = Environment.class.getResourceAsStream("/" + name)) {
            Path folder = Files.createDirectories(Path.of("target", "native").toAbsolutePath());
            // Servers of other test JVMs may load the file meanwhile.
            Path copy = folder.resolve(name + "." + ProcessHandle.current().pid());
            Files.copy(library, copy, StandardCopyOption.REPLACE_EXISTING);
            Files.move(copy, folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
            return folder;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
