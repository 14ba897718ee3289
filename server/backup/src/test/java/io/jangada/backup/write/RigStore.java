package io.jangada.backup.write;

import io.jangada.backup.store.ArchiveException;
import io.jangada.backup.store.ObjectContent;
import io.jangada.backup.store.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A member's access to a real store, which a test can break or block. */
final class RigStore implements ObjectStore {
    final AtomicInteger refusals = new AtomicInteger();
    final AtomicInteger blocked = new AtomicInteger();
    volatile boolean away;
    volatile boolean losesAnswers;
    volatile boolean isFull;

    /** Writes of objects with this text in their name wait until it changes. They ignore interrupts, as NFS does. */
    volatile String blocks = "\n";

    private final ObjectStore real;

    RigStore(ObjectStore real) {
        this.real = real;
    }

    private void requirePresent() throws IOException {
        if (away) {
            refusals.incrementAndGet();
            throw new ArchiveException("the store is away");
        }
    }

    @Override
    public boolean create(String name, ObjectContent content) throws IOException {
        requirePresent();
        if (name.contains(blocks)) {
            blocked.incrementAndGet();
            while (name.contains(blocks)) {
                boolean _ = Thread.interrupted();
                LockSupport.parkNanos(1_000_000);
            }
            requirePresent();
        }
        if (isFull) {
            throw new ArchiveException("the store is full");
        }
        boolean created = real.create(name, content);
        if (losesAnswers) {
            refusals.incrementAndGet();
            throw new ArchiveException("the answer is lost");
        }
        return created;
    }

    @Override
    public @Nullable InputStream read(String name) {
        throw new AssertionError("a server needs no permission to read " + name);
    }

    @Override
    public void list(String folder, String after, Visitor visitor) throws IOException {
        requirePresent();
        real.list(folder, after, visitor);
    }

    @Override
    public void delete(String name) throws IOException {
        requirePresent();
        real.delete(name);
        isFull = false;
    }

    @Override
    public void close() {}
}
