package io.jangada.storage.device;

import io.jangada.api.internal.UninterruptibleChannel;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A file in the file system. */
final class RealFile implements DiskFile {
    private final Path path;
    private final UninterruptibleChannel channel;
    /** A channel to the same file that bypasses the file cache, for whole blocks. */
    private final @Nullable UninterruptibleChannel blocks;

    RealFile(Path path, UninterruptibleChannel channel, @Nullable UninterruptibleChannel blocks) {
        this.path = path;
        this.channel = channel;
        this.blocks = blocks;
    }

    @Override
    public long size() throws IOException {
        try {
            return channel.size();
        } catch (IOException e) {
            throw RealDisk.failure("get the length of", path, e);
        }
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        int total = 0;
        try {
            while (target.hasRemaining()) {
                int count = channelFor(target, position + total).read(target, position + total);
                if (count < 0) {
                    break;
                }
                total += count;
            }
        } catch (IOException e) {
            throw RealDisk.failure("read at offset " + (position + total) + " of", path, e);
        }
        return total;
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
        long at = position;
        try {
            while (source.hasRemaining()) {
                at += channelFor(source, at).write(source, at);
            }
        } catch (IOException e) {
            throw RealDisk.failure("write at offset " + at + " of", path, e);
        }
    }

    /** Returns the channel for a transfer of the remaining bytes at this offset. */
    private UninterruptibleChannel channelFor(ByteBuffer memory, long position) {
        boolean whole = position % Disk.BLOCK_BYTES == 0
                && memory.remaining() % Disk.BLOCK_BYTES == 0
                && memory.isDirect()
                && memory.alignmentOffset(memory.position(), Disk.BLOCK_BYTES) == 0;
        return whole && blocks != null ? blocks : channel;
    }

    @Override
    public void force(boolean metadata) throws IOException {
        try {
            channel.force(metadata);
        } catch (IOException e) {
            throw RealDisk.failure("sync", path, e);
        }
    }

    @Override
    public void truncate(long size) throws IOException {
        try {
            channel.truncate(size);
        } catch (IOException e) {
            throw RealDisk.failure("truncate to " + size + " bytes", path, e);
        }
    }

    @Override
    public void close() throws IOException {
        try {
            try {
                if (blocks != null) {
                    blocks.close();
                }
            } finally {
                channel.close();
            }
        } catch (IOException e) {
            throw RealDisk.failure("close", path, e);
        }
    }
}
