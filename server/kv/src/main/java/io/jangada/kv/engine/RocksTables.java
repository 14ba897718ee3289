package io.jangada.kv.engine;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.EnvOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileWriter;

/** Writes buffers as tables of RocksDB, and checks tables. */
final class RocksTables {
    /** RocksDB ignores files with such names in its folder. */
    private static final String PREFIX = "incoming-";

    /**
     * A section of this size gets a table of its own. If its keys are all new, RocksDB puts that table directly into
     * its last level.
     */
    private static final int LARGE_SECTION_BYTES = 256 << 10;

    private RocksTables() {}

    /** Adds the last change of each key to the database, atomically and durably. */
    static void add(WriteBuffer buffer, RocksDB db, Options options, Path folder) throws RocksDBException, IOException {
        removeUnfinished(folder);
        List<WriteBuffer.Section> sections = buffer.sections();
        List<String> files = new ArrayList<>();
        int first = 0;
        for (int next = 1; next <= sections.size(); next++) {
            if (next == sections.size() || needsOwnTable(sections.get(next - 1)) || needsOwnTable(sections.get(next))) {
                Path file = folder.resolve(PREFIX + files.size());
                write(buffer, sections.subList(first, next), options, file);
                // The writer removes the file from the cache of the operating system. Reading it brings it back.
                verify(file);
                files.add(file.toString());
                first = next;
            }
        }
        try (IngestExternalFileOptions how =
                new IngestExternalFileOptions().setMoveFiles(true).setWriteGlobalSeqno(false)) {
            db.ingestExternalFile(files, how);
        }
    }

    /** Freeing the space of deletions rewrites everything between the first and the last key of their table. */
    private static boolean needsOwnTable(WriteBuffer.Section section) {
        return section.bytes() >= LARGE_SECTION_BYTES || section.deletes();
    }

    /** Removes the remains of a crash. They can be links to tables in use, so they must never be overwritten. */
    static void removeUnfinished(Path folder) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
            for (Path file : files) {
                if (file.getFileName().toString().startsWith(PREFIX)) {
                    Files.delete(file);
                }
            }
        }
    }

    private static void write(WriteBuffer buffer, List<WriteBuffer.Section> sections, Options options, Path file)
            throws RocksDBException {
        try (EnvOptions defaults = new EnvOptions();
                SstFileWriter table = new SstFileWriter(defaults, options)) {
            table.open(file.toString());
            for (WriteBuffer.Section section : sections) {
                SortedRun run = section.index().sortAll();
                for (int position = 0; position < run.size(); position++) {
                    write(buffer, run, position, table);
                }
            }
            table.finish();
        }
    }

    private static void write(WriteBuffer buffer, SortedRun run, int position, SstFileWriter table)
            throws RocksDBException {
        if (run.isLastOfKey(position)) {
            int address = run.addressAt(position);
            if (buffer.isDeletion(address)) {
                table.delete(run.keyAt(position));
            } else {
                table.put(buffer.key(address), buffer.value(address));
            }
        }
    }

    /** Reads a table and compares its checksums. */
    static void verify(Path table) throws RocksDBException {
        try (Options few = new Options();
                SstFileReader reader = new SstFileReader(few)) {
            reader.open(table.toString());
            reader.verifyChecksum();
        }
    }
}
