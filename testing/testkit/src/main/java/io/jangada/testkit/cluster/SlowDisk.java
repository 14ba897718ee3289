package io.jangada.testkit.cluster;

import io.jangada.storage.device.ForwardingDisk;
import io.jangada.storage.device.ForwardingFile;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.TimeUnit;

/** A disk on which each sync of a file takes some time longer. */
final class SlowDisk extends ForwardingDisk {
    private long delayNanos;
    private boolean released;

    SlowDisk(Disk disk, long delayNanos) {
        super(disk);
        this.delayNanos = delayNanos;
    }

    /** Sets the delay, also for the syncs that wait already. */
    synchronized void setDelay(long nanos) {
        delayNanos = nanos;
        notifyAll();
    }

    /** Ends all delays, so that the node can stop. */
    synchronized void release() {
        released = true;
        notifyAll();
    }

    private synchronized void delay() throws IOException {
        long startNanos = System.nanoTime();
        try {
            long leftNanos = delayNanos;
            while (!released && leftNanos > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
                leftNanos = delayNanos - (System.nanoTime() - startNanos);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("a delayed sync was interrupted");
        }
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return new SlowFile(super.open(name));
    }

    @Override
    public DiskFile create(String name) throws IOException {
        return new SlowFile(super.create(name));
    }

    private final class SlowFile extends ForwardingFile {
        SlowFile(DiskFile file) {
            super(file);
        }

        @Override
        public void force(boolean metadata) throws IOException {
            delay();
            super.force(metadata);
        }
    }
}
