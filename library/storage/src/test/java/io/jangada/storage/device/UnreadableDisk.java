package io.jangada.storage.device;

import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/** A disk on which one block or sector of a file is unreadable until it is written again. */
public final class UnreadableDisk extends ForwardingDisk {
    private final String name;
    private final long bad;
    private final int badBytes;
    private boolean written;

    /** Creates a disk with an unreadable block at this offset. */
    public UnreadableDisk(Disk disk, String name, long block) {
        this(disk, name, block, BLOCK_BYTES);
    }

    public UnreadableDisk(Disk disk, String name, long bad, int badBytes) {
        super(disk);
        this.name = name;
        this.bad = bad;
        this.badBytes = badBytes;
    }

    @Override
    public DiskFile open(String opened) throws IOException {
        DiskFile file = super.open(opened);
        return opened.equals(name) ? new Failing(file) : file;
    }

    private boolean touches(long from, long to) {
        return from < bad + badBytes && to > bad;
    }

    /** The file with the unreadable bytes. */
    private final class Failing extends ForwardingFile {
        Failing(DiskFile file) {
            super(file);
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            if (!written && touches(position, position + target.remaining())) {
                throw new IOException("cannot read at offset " + position + " of " + name + ": Input/output error");
            }
            return super.read(target, position);
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            written |= touches(position, position + source.remaining());
            super.write(source, position);
        }
    }
}
