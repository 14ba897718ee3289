package io.jangada.kv.engine;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.util.Environment;

/**
 * Reports to RocksDB that this process uses glibc. Otherwise, RocksDB starts a shell with {@code ldd} and {@code grep}
 * to choose its native library, which delays the start.
 */
final class GlibcDetection {
    private GlibcDetection() {}

    /** Returns whether RocksDB has the result. If not, it uses its own detection. */
    static boolean report() {
        try {
            String files = Files.readString(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1);
            // Before glibc 2.34, the name of the file contains the version.
            boolean glibc = files.contains("/libc.so.6") || files.contains("/libc-2.");
            if (!glibc || System.getenv("ROCKSDB_MUSL_LIBC") != null) {
                return false;
            }
            // The only setting for this is the environment variable, which a program cannot change.
            Field musl = Environment.class.getDeclaredField("MUSL_LIBC");
            musl.setAccessible(true);
            musl.set(null, false);
            return true;
        } catch (IOException | ReflectiveOperationException | RuntimeException e) {
            return false; // Not Linux, or another version of RocksDB.
        }
    }
}
