package io.jangada.bench.group;

import io.jangada.storage.device.ForwardingDisk;
import io.jangada.storage.device.ForwardingFile;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** A disk whose writes and syncs of files take a multiple of their real time. */
final class ScaledDisk extends ForwardingDisk {
    private final AtomicInteger factor;
    private final long minSyncNanos;

    ScaledDisk(Disk disk, AtomicInteger factor, long minSyncNanos) {
        super(disk);
        this.factor = factor;
        this.minSyncNanos = minSyncNanos;
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return new SlowFile(disk().open(name));
    }

    @Override
    public DiskFile openForBlocks(String name) throws IOException {
        return new SlowFile(disk().openForBlocks(name));
    }

    @Override
    public DiskFile create(String name) throws IOException {
        return new SlowFile(disk().create(name));
    }

    private final class SlowFile extends ForwardingFile {
        SlowFile(DiskFile file) {
            super(file);
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            long begin = System.nanoTime();
            super.write(source, position);
            delay(begin, 0);
        }

        @Override
        public void force(boolean metadata) throws IOException {
            long begin = System.nanoTime();
            super.force(metadata);
            delay(begin, minSyncNanos);
        }

        private void delay(long begin, long minNanos) {
            long end = begin + Math.max(minNanos, (System.nanoTime() - begin) * factor.get());
            boolean parked = false;
            for (long wait = end - System.nanoTime(); wait > 0; wait = end - System.nanoTime()) {
                LockSupport.parkNanos(wait);
                parked = true;
            }
            if (parked) {
                // The wait may have consumed a wake-up that the node has sent to its thread.
                LockSupport.unpark(Thread.currentThread());
            }
        }
    }
}
