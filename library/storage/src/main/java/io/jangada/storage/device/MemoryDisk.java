package io.jangada.storage.device;

import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.disk.DiskLockedException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/** A folder in memory, for nodes whose data need not survive them. Nothing is durable, so a sync has no effect. */
public final class MemoryDisk implements Disk {
    private static final String LOCATION = "memory";

    private final TreeMap<String, MemoryFile> files = new TreeMap<>();
    private final Set<String> locks = new HashSet<>();

    @Override
    public String location() {
        return LOCATION;
    }

    @Override
    public synchronized List<String> list() {
        return List.copyOf(files.keySet());
    }

    @Override
    public synchronized DiskFile open(String name) throws IOException {
        return existing(name);
    }

    private MemoryFile existing(String name) throws IOException {
        MemoryFile file = files.get(name);
        if (file == null) {
            throw new NoSuchFileException(name);
        }
        return file;
    }

    @Override
    public synchronized DiskFile create(String name) throws IOException {
        MemoryFile file = new MemoryFile();
        if (files.putIfAbsent(name, file) != null) {
            throw new FileAlreadyExistsException(name);
        }
        return file;
    }

    /** {@inheritDoc} Open files remain readable. */
    @Override
    public synchronized void delete(String name) throws IOException {
        existing(name);
        files.remove(name);
    }

    @Override
    public synchronized void rename(String from, String to) throws IOException {
        MemoryFile file = existing(from);
        files.remove(from);
        files.put(to, file);
    }

    @Override
    public void sync() {}

    @Override
    public synchronized Closeable lock(String name) throws IOException {
        if (!locks.add(name)) {
            throw new DiskLockedException(name + " in " + LOCATION + " is held by this process");
        }
        return () -> release(name);
    }

    private synchronized void release(String name) {
        locks.remove(name);
    }

    @Override
    public Closeable lockUnchanged(String name) throws IOException {
        return lock(name);
    }

    @Override
    public long usableBytes() {
        return Long.MAX_VALUE;
    }

    @Override
    public ByteBuffer allocate(int bytes) {
        return ByteBuffer.allocate(bytes);
    }
}
