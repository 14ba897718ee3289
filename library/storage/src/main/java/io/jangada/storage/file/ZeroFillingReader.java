package io.jangada.storage.file;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads files that may have unreadable blocks. Each unreadable block reads as zeros, and zeros never form a valid
 * record.
 */
public final class ZeroFillingReader {
    private static final Logger LOG = LoggerFactory.getLogger(ZeroFillingReader.class);

    private ZeroFillingReader() {}

    /** Reads like {@link DiskFile#read}, but fills unreadable blocks with zeros. */
    public static int read(Disk disk, DiskFile file, ByteBuffer target, long position) throws IOException {
        return read(disk, file, target, position, new BitSet());
    }

    /**
     * Reads like {@link DiskFile#read}, but fills unreadable blocks with zeros.
     *
     * @param unreadable receives the number of each unreadable block
     */
    public static int read(Disk disk, DiskFile file, ByteBuffer target, long position, BitSet unreadable)
            throws IOException {
        int start = target.position();
        try {
            return file.read(target, position);
        } catch (IOException e) {
            target.position(start);
            return readBlocks(disk, file, target, position, unreadable, e);
        }
    }

    private static int readBlocks(
            Disk disk, DiskFile file, ByteBuffer target, long position, BitSet unreadable, IOException first)
            throws IOException {
        long size = file.size();
        int limit = target.limit();
        int wanted = (int) Math.max(0, Math.min(target.remaining(), size - position));
        int end = target.position() + wanted;
        int count = 0;
        while (target.position() < end) {
            int start = target.position();
            long at = position + wanted - (end - start);
            int inBlock = Blocks.BYTES - (int) (at % Blocks.BYTES);
            target.limit(Math.min(end, start + inBlock));
            try {
                file.read(target, at);
            } catch (IOException e) {
                target.position(start);
                Zeros.put(target, target.remaining());
                unreadable.set((int) (at / Blocks.BYTES));
                count++;
            }
            target.position(target.limit()).limit(limit);
        }
        if (count > 0) {
            LOG.warn(
                    inGroup("{} blocks at or after offset {} are unreadable in {}: {}"),
                    count,
                    position,
                    disk.location(),
                    first.getMessage());
        }
        return wanted;
    }
}
