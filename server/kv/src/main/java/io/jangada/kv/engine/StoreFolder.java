package io.jangada.kv.engine;

import io.jangada.api.StateFile;
import io.jangada.api.internal.DurableFiles;
import io.jangada.api.internal.FolderTree;
import io.jangada.api.internal.PrivateFiles;
import io.jangada.storage.device.RealDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The folder of a store. It contains:
 *
 * <ul>
 *   <li>{@code db-<number>}: a database. The one with the highest number is used.
 *   <li>{@code restoring}: the new database while a snapshot is restored. A start ignores it. The restore takes effect
 *       when the folder is renamed to the next number.
 *   <li>{@code captured}: links to the files of a snapshot while one is taken.
 * </ul>
 *
 * <p>If {@code restoring} or {@code captured} cannot be deleted, the next such folder gets a number:
 * {@code captured-2}.
 */
record StoreFolder(Path folder) {
    private static final Logger LOG = LoggerFactory.getLogger(StoreFolder.class);

    private static final String PREFIX = "db-";
    private static final String NUMBERED = PREFIX + "[0-9]{8}";
    private static final String RESTORING = "restoring";
    /** The folder in which the files of a snapshot are collected. A start ignores it. */
    private static final String CAPTURED = "captured";

    private static final String OPTIONAL_NUMBER = "(-[0-9]+)?";
    private static final String TEMPORARY = "(" + RESTORING + "|" + CAPTURED + ")" + OPTIONAL_NUMBER;

    /** The prefix of the folder from which the library of RocksDB is loaded. */
    private static final String LIBRARY = "library-";

    private static final String TABLE = ".sst";

    /** The name of the file that marks a damaged database, and the prefix of a database that was set aside. */
    private static final String DAMAGED = "damaged";

    private static final String OWN_NAMES =
            String.join("|", NUMBERED, TEMPORARY, LIBRARY + ".*", DAMAGED + "(-" + NUMBERED + ".*)?");

    /** Opens the folder and creates it if necessary. */
    static StoreFolder open(Path folder) throws IOException {
        if (Files.exists(folder) && !Files.isDirectory(folder)) {
            throw new IOException("cannot create the folder " + folder
                    + " of the key-value store: a file has this name. Move that file away,"
                    + " or choose another folder");
        }
        PrivateFiles.createFolders(folder);
        if (!Files.isWritable(folder)) {
            throw new IOException("cannot write to the folder " + folder
                    + " of the key-value store. Give this user write permission, or choose another folder");
        }
        PrivateFiles.restrictFolder(folder, name -> name.matches(OWN_NAMES));
        return new StoreFolder(folder);
    }

    Path database(long number) {
        // String.format would load locales, which delays the start.
        String digits = Long.toString(number);
        return folder.resolve(PREFIX + "0".repeat(Math.max(0, 8 - digits.length())) + digits);
    }

    /**
     * Gives the files of a database mode 600. RocksDB creates them with the umask of the process, and its Java API
     * cannot change that. Until this call, the mode of their folder protects them.
     */
    void restrictFiles(Path database) {
        try (Stream<Path> files = Files.list(database)) {
            files.forEach(PrivateFiles::restrict);
        } catch (IOException | UncheckedIOException e) {
            // The mode of the folder still protects them.
            return;
        }
    }

    /** Returns the highest number of a database; 1 in an empty folder. */
    long newest() throws IOException {
        long newest = 1;
        for (Path found : databases()) {
            newest = Math.max(
                    newest, Long.parseLong(found.getFileName().toString().substring(PREFIX.length())));
        }
        return newest;
    }

    private List<Path> databases() throws IOException {
        return named(NUMBERED);
    }

    private List<Path> named(String pattern) throws IOException {
        try (Stream<Path> found = Files.list(folder)) {
            return found.filter(path -> path.getFileName().toString().matches(pattern))
                    .toList();
        }
    }

    /** Gives the finished database this number, durably. The next start uses it. */
    void adopt(Path finished, long number) throws IOException {
        DurableFiles.rename(finished, database(number));
    }

    /** Records for the next start that this database is damaged. */
    void markDamaged(Path database, String reason) throws IOException {
        Path mark = folder.resolve(DAMAGED);
        PrivateFiles.write(mark, (database.getFileName() + "\n" + reason + "\n").getBytes(StandardCharsets.UTF_8));
        DurableFiles.syncFile(mark);
        RealDisk.syncFolder(folder);
    }

    /** Returns why this database is damaged, as far as that is known without opening it; null if no damage is known. */
    @Nullable
    String damageOf(long number) throws IOException {
        Path mark = folder.resolve(DAMAGED);
        Path database = database(number);
        if (Files.exists(mark)) {
            List<String> lines = Files.readAllLines(mark);
            if (Files.exists(database)
                    && !lines.isEmpty()
                    && lines.get(0).equals(String.valueOf(database.getFileName()))) {
                return String.join(" ", lines.subList(1, lines.size()));
            }
            // The marked database was set aside or replaced by a snapshot.
            Files.delete(mark);
        }
        Path current = database.resolve("CURRENT");
        if (!Files.exists(current)) {
            // Without this file, RocksDB would create an empty database in the folder and delete the tables.
            return Files.exists(database) && hasTables(database) ? "the file CURRENT is missing" : null;
        }
        // RocksDB reports a missing manifest as an I/O error, not as damage.
        String manifest = Files.readString(current, StandardCharsets.ISO_8859_1).strip();
        boolean missing = manifest.matches("MANIFEST-[0-9]+") && Files.notExists(database.resolve(manifest));
        return missing ? "the file " + manifest + " is missing" : null;
    }

    private static boolean hasTables(Path database) throws IOException {
        try (Stream<Path> files = Files.list(database)) {
            return files.anyMatch(file -> file.toString().endsWith(TABLE));
        }
    }

    /** Renames a damaged database so that no start uses it, and returns its new path. */
    Path setAside(long number) throws IOException {
        Path database = database(number);
        // The next start would otherwise open a previous database, which can be partly deleted.
        for (Path previous : databases()) {
            if (!previous.equals(database)) {
                DurableFiles.rename(previous, database.resolve(folder.relativize(previous)));
            }
        }
        Path aside = freePath(DAMAGED + "-" + database.getFileName());
        DurableFiles.rename(database, aside);
        return aside;
    }

    /** Removes the remains of a crash or a restore. */
    void removeAllBut(long number) throws IOException {
        named(LIBRARY + ".*").forEach(FolderTree::deleteIfPossible);
        removeOrWarn(named(String.join("|", TEMPORARY, NUMBERED)).stream()
                .filter(found -> !found.equals(database(number)))
                .toList());
    }

    /** Wine keeps a deleted link, and so its folder, while the database has the file open. */
    private static void removeOrWarn(List<Path> unused) {
        unused.forEach(FolderTree::deleteIfPossible);
        List<Path> remaining = unused.stream().filter(Files::exists).toList();
        if (!remaining.isEmpty()) {
            LOG.warn(
                    "cannot delete the unused folders {}: their files are open or protected. To free their space, stop"
                            + " the server and delete them",
                    remaining);
        }
    }

    /** Creates an empty folder for the files of a snapshot. */
    Path emptyCapture() throws IOException {
        return emptyFolder(CAPTURED);
    }

    private Path emptyFolder(String name) throws IOException {
        removeOrWarn(named(name + OPTIONAL_NUMBER));
        return PrivateFiles.createFolder(freePath(name));
    }

    private Path freePath(String name) {
        Path free = folder.resolve(name);
        for (int number = 2; Files.exists(free); number++) {
            free = folder.resolve(name + "-" + number);
        }
        return free;
    }

    /** Creates the unfinished database from these files, durably, and returns its folder. */
    Path createUnfinished(List<StateFile> files) throws IOException {
        Path target = emptyFolder(RESTORING);
        for (StateFile file : files) {
            Path copy = target.resolve(file.name());
            PrivateFiles.linkOrCopy(file, copy, isImmutable(file.name()));
            DurableFiles.syncFile(copy);
        }
        RealDisk.syncFolder(target);
        return target;
    }

    /** Returns whether RocksDB never modifies the file with this name: a table or a file of values. */
    static boolean isImmutable(String name) {
        return name.endsWith(TABLE) || name.endsWith(BlobFile.SUFFIX);
    }

    /** Removes an unused database. If that fails, the next start removes it or warns. */
    void removeIfPossible(long number) {
        FolderTree.deleteIfPossible(database(number));
    }
}
