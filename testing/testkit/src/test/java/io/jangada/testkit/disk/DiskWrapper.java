package io.jangada.testkit.disk;

import io.jangada.storage.device.ForwardingDisk;
import io.jangada.storage.device.ForwardingFile;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import java.io.IOException;

/** Forwards all calls to a disk. Subclasses override methods to inject bugs between a log and its disk. */
class DiskWrapper extends ForwardingDisk {
    DiskWrapper(Disk real) {
        super(real);
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return new File(super.open(name));
    }

    @Override
    public DiskFile create(String name) throws IOException {
        return new File(super.create(name));
    }

    /** Forces a file. */
    void force(DiskFile file, boolean metadata) throws IOException {
        file.force(metadata);
    }

    private final class File extends ForwardingFile {
        File(DiskFile file) {
            super(file);
        }

        @Override
        public void force(boolean metadata) throws IOException {
            DiskWrapper.this.force(file(), metadata);
        }
    }
}
