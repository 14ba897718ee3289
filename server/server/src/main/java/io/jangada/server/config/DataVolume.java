package io.jangada.server.config;

import java.io.File;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The file system of the data folder or of the log, whichever is smaller.
 *
 * @param bytes its size without the blocks that are reserved for root; {@link Long#MAX_VALUE} if it is unknown
 */
public record DataVolume(long bytes) {
    /** Two files of the log. The node raises a smaller reserve to this. */
    public static final long LEAST_RESERVE_BYTES = 128L << 20;

    private static final long SMALL_BYTES = 768L << 20;

    /** One file of the log, the native libraries and an empty store. No deletion frees them. */
    private static final long FIXED_BYTES = 96L << 20;

    /** The folders need not exist. */
    public static DataVolume of(Path dataDir, @Nullable Path walDir) {
        return new DataVolume(Math.min(sizeOf(dataDir), sizeOf(walDir == null ? dataDir : walDir)));
    }

    private static long sizeOf(Path path) {
        File folder = path.toAbsolutePath().toFile();
        while (!folder.exists() && folder.getParentFile() != null) {
            folder = folder.getParentFile();
        }
        long total = folder.getTotalSpace();
        return total <= 0 ? Long.MAX_VALUE : total - (folder.getFreeSpace() - folder.getUsableSpace());
    }

    /** Returns whether the default is the least reserve. */
    boolean isSmall() {
        return bytes < SMALL_BYTES;
    }

    /** Returns the size from which deletions can end a disk alarm, which needs a quarter more than the reserve. */
    public static long neededBytes(long reserveBytes) {
        return Math.max(reserveBytes, LEAST_RESERVE_BYTES) / 4 * 5 + FIXED_BYTES;
    }
}
