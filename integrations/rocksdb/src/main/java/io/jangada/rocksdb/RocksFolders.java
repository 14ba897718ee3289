package io.jangada.rocksdb;

import static java.util.Objects.requireNonNull;

import io.jangada.api.StateFile;
import io.jangada.storage.disk.RealDisk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The file operations that must survive a crash. */
final class RocksFolders {
    /** The end of the name of a folder that is incomplete or about to be deleted. */
    static final String TEMPORARY = ".tmp";

    private RocksFolders() {}

    static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> content = Files.list(folder)) {
            return content.sorted().toList();
        }
    }

    /** Renames a file or folder atomically and durably. */
    static void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        RealDisk.syncFolder(requireNonNull(to.getParent()));
    }

    /** Deletes a file or a folder with its content, if it exists. */
    static void delete(Path path) throws IOException {
        if (Files.exists(path)) {
            try (Stream<Path> all = Files.walk(path)) {
                for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(each);
                }
            }
        }
    }

    /** Puts a file of a snapshot into a folder. RocksDB never changes a table, so a link is enough for that. */
    static void place(StateFile file, Path folder) throws IOException {
        Path target = folder.resolve(file.name());
        Optional<Path> source = file.path();
        if (source.isEmpty() || !file.name().endsWith(".sst") || !tryLink(target, source.get())) {
            try (InputStream in = file.open()) {
                Files.copy(in, target);
            }
            try (FileChannel copy = FileChannel.open(target, StandardOpenOption.WRITE)) {
                copy.force(true);
            }
        }
    }

    private static boolean tryLink(Path target, Path source) {
        try {
            Files.createLink(target, source);
            return true;
        } catch (IOException | UnsupportedOperationException e) {
            return false; // The folders are on different file systems.
        }
    }
}
