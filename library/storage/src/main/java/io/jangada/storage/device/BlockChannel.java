package io.jangada.storage.device;

import io.jangada.api.internal.UninterruptibleChannel;
import io.jangada.storage.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens channels that bypass the file cache of the operating system ({@code O_DIRECT}). They transfer only whole
 * blocks, and not every file system supports them.
 */
final class BlockChannel {
    private static final Logger LOG = LoggerFactory.getLogger(BlockChannel.class);

    private BlockChannel() {}

    /**
     * Returns such a channel, or null if the file system does not support blocks of {@link Disk#BLOCK_BYTES}. An empty
     * file remains empty.
     */
    static @Nullable UninterruptibleChannel open(Path path, Disk disk) throws IOException {
        UninterruptibleChannel channel;
        try {
            channel = UninterruptibleChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE, direct());
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
            return none(path, e);
        }
        try {
            tryOut(channel, disk.allocate(Disk.BLOCK_BYTES));
            return channel;
        } catch (IOException e) {
            channel.close();
            return none(path, e);
        }
    }

    /**
     * Returns {@code ExtendedOpenOption.DIRECT} of the module {@code jdk.unsupported}. Looks it up by name, because
     * newer compilers warn about the class, and warnings fail the build.
     */
    private static OpenOption direct() {
        try {
            Class<?> options = Class.forName("com.sun.nio.file.ExtendedOpenOption");
            return (OpenOption) options.getField("DIRECT").get(null);
        } catch (ReflectiveOperationException e) {
            throw new UnsupportedOperationException("this Java runtime cannot bypass the file cache", e);
        }
    }

    /** Transfers one block. Some file systems accept the option, but then reject each transfer. */
    private static void tryOut(UninterruptibleChannel channel, ByteBuffer block) throws IOException {
        if (channel.size() > 0) {
            channel.read(block, 0);
        } else {
            channel.write(block, 0);
            channel.truncate(0);
        }
    }

    private static @Nullable UninterruptibleChannel none(Path path, Exception why) {
        LOG.debug("{} is written through the file cache: {}", path, why.toString());
        return null;
    }
}
