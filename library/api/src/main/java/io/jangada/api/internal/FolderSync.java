package io.jangada.api.internal;

import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;

/** The only code that syncs folders. Modules that may use the storage module call it through {@code RealDisk}. */
public final class FolderSync {
    public static final boolean WINDOWS =
            System.getProperty("os.name", "").toLowerCase(Locale.ROOT).startsWith("windows");

    private FolderSync() {}

    /** Makes the names in a folder durable. Ignores interrupts, and keeps the interrupt status. */
    public static void sync(Path folder) throws IOException {
        if (WINDOWS) {
            return; // Windows cannot open a folder, and its file system keeps the order of name changes.
        }
        // An interrupt would fail the sync of a FileChannel.
        try (AsynchronousFileChannel channel = AsynchronousFileChannel.open(folder, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
