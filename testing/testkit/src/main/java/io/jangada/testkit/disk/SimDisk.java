package io.jangada.testkit.disk;

import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.disk.DiskLockedException;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A disk in memory that tracks written and durable bytes separately and simulates faults.
 *
 * <p>Deterministic: the same calls give the same bytes. After a power failure ({@link #crash}) or the end of a process
 * ({@link #kill}), open files and locks are invalid: open the disk again. Thread-safe.
 */
public final class SimDisk implements Disk {
    /** The size of a sector. A power failure can leave a sector partly written. */
    public static final int SECTOR_BYTES = 512;

    private final String location;
    private final TreeMap<String, SimFile> live = new TreeMap<>();
    private final TreeMap<String, SimFile> durable = new TreeMap<>();
    private final List<DirectoryChange> unsynced = new ArrayList<>();
    private final SectorWriter surface = new SectorWriter();

    private Faults faults = Faults.NONE;
    private FailedForce failedForce = FailedForce.KEEPS_PAGES;
    private Set<DiskOperation> hung = Set.of();
    private int hanging;
    private long capacityBytes = Long.MAX_VALUE;
    private long operations;
    private long closings;
    private long process;
    private boolean locked;

    /**
     * A change of the directory: {@code removed} no longer exists, {@code added} refers to {@code file}. A rename does
     * both.
     */
    private record DirectoryChange(
            @Nullable String removed,
            @Nullable String added,
            @Nullable SimFile file) {
        void applyTo(Map<String, SimFile> names) {
            if (removed != null) {
                names.remove(removed);
            }
            if (added != null && file != null) {
                names.put(added, file);
            }
        }
    }

    /** Creates an empty disk. The location appears in messages only. */
    public SimDisk(String location) {
        this.location = location;
    }

    /** Sets which operations fail from now on. */
    public synchronized void setFaults(Faults newFaults) {
        faults = newFaults;
    }

    /** Sets where synced sectors are written from now on. */
    public synchronized void setPlacement(Placement newPlacement) {
        surface.setPlacement(newPlacement);
    }

    /** Sets the effect of a failed force from now on. */
    public synchronized void setFailedForce(FailedForce how) {
        failedForce = how;
    }

    /** Sets which kinds of operations hang from now on. Hanging operations of other kinds continue. */
    public synchronized void setHung(Set<DiskOperation> kinds) {
        hung = Set.copyOf(kinds);
        notifyAll();
    }

    /** Waits until an operation hangs. */
    public synchronized void awaitHanging() throws InterruptedException {
        while (hanging == 0) {
            wait();
        }
    }

    /** Returns the methods that damage single sectors. */
    public Decay decay() {
        return new Decay(this);
    }

    /** Limits the total size of all files. Writes that would exceed it fail. */
    public synchronized void setCapacity(long bytes) {
        capacityBytes = bytes;
    }

    /** Returns the number of operations that have tried to change the disk. */
    public synchronized long operations() {
        return operations;
    }

    /** Returns the number of closed files. */
    public synchronized long closings() {
        return closings;
    }

    /** Simulates the end of the process: all written bytes survive, and hanging operations fail. */
    public synchronized void kill() {
        process++;
        locked = false;
        notifyAll();
    }

    /** Simulates a power failure. {@code survival} decides which unsynced changes survive. */
    public synchronized void crash(Survival survival) {
        kill();
        for (int i = 0; i < unsynced.size(); i++) {
            if (survival.keepsDirectoryChange(i)) {
                unsynced.get(i).applyTo(durable);
            }
        }
        unsynced.clear();
        durable.forEach((name, file) -> file.crash(name, survival));
        live.clear();
        live.putAll(durable);
    }

    /** Returns a copy with the same written and durable state, without open files, locks or faults. */
    public synchronized SimDisk copy() {
        SimDisk copy = new SimDisk(location);
        IdentityHashMap<SimFile, SimFile> copies = new IdentityHashMap<>();
        surface.copyTo(copy.surface, copies);
        live.forEach((name, file) -> copy.live.put(name, copies.computeIfAbsent(file, SimFile::copy)));
        durable.forEach((name, file) -> copy.durable.put(name, copies.computeIfAbsent(file, SimFile::copy)));
        for (DirectoryChange change : unsynced) {
            SimFile file = change.file();
            copy.unsynced.add(new DirectoryChange(
                    change.removed(),
                    change.added(),
                    file == null ? null : copies.computeIfAbsent(file, SimFile::copy)));
        }
        return copy;
    }

    /** Returns the content of the file, durable or not. */
    public synchronized byte[] contents(String name) throws IOException {
        return existing(name).content();
    }

    /** Replaces the content of the file durably, to simulate damage. */
    public synchronized void replace(String name, byte[] content) {
        SimFile file = new SimFile(content);
        live.put(name, file);
        durable.put(name, file);
    }

    /** Removes the file durably, to simulate damage. */
    public synchronized void remove(String name) {
        live.remove(name);
        durable.remove(name);
    }

    /** Returns the sectors that the disk has of the file. */
    public synchronized List<Sector> sectors(String name) throws IOException {
        List<Sector> sectors = new ArrayList<>();
        for (int number = 0; number < existing(name).sectorsOnDisk(); number++) {
            sectors.add(new Sector(name, (long) number * SECTOR_BYTES));
        }
        return sectors;
    }

    /**
     * Returns the sectors from the first to the last one that the latest sync of the file has covered, whether their
     * content had changed or not.
     */
    public synchronized List<Sector> lastForced(String name) throws IOException {
        SimFile file = existing(name);
        List<Sector> all = sectors(name);
        return all.subList(Math.min(file.forcedFrom(), all.size()), Math.min(file.forcedTo(), all.size()));
    }

    /** Returns the files with unsynced bytes. */
    public synchronized List<String> unsyncedFiles() {
        return live.entrySet().stream()
                .filter(entry -> entry.getValue().hasUnsynced())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the offset before which the whole file is synced, rounded down to a sector. */
    public synchronized long unsyncedFrom(String name) throws IOException {
        return existing(name).unsyncedFrom();
    }

    /** Returns the offset after which the whole file is synced, rounded up to a sector. */
    public synchronized long unsyncedTo(String name) throws IOException {
        return existing(name).unsyncedTo();
    }

    @Override
    public String location() {
        return location;
    }

    @Override
    public synchronized List<String> list() {
        return List.copyOf(live.keySet());
    }

    @Override
    public synchronized DiskFile open(String name) throws IOException {
        return new Handle(name, existing(name), process);
    }

    @Override
    public synchronized DiskFile create(String name) throws IOException {
        startOperation(DiskOperation.CREATE, name);
        if (live.containsKey(name)) {
            throw new IOException("cannot create " + name + " in " + location + ": it exists");
        }
        SimFile file = new SimFile();
        change(new DirectoryChange(null, name, file));
        return new Handle(name, file, process);
    }

    @Override
    public synchronized void delete(String name) throws IOException {
        startOperation(DiskOperation.DELETE, name);
        existing(name);
        change(new DirectoryChange(name, null, null));
    }

    @Override
    public synchronized void rename(String from, String to) throws IOException {
        startOperation(DiskOperation.RENAME, from);
        change(new DirectoryChange(from, to, existing(from)));
    }

    private void change(DirectoryChange change) {
        change.applyTo(live);
        unsynced.add(change);
    }

    @Override
    public synchronized void sync() throws IOException {
        startOperation(DiskOperation.SYNC_DIRECTORY, "");
        for (DirectoryChange change : unsynced) {
            change.applyTo(durable);
        }
        unsynced.clear();
    }

    @Override
    public synchronized Closeable lock(String name) throws IOException {
        if (locked) {
            throw new DiskLockedException(name + " in " + location + " is held by another opener");
        }
        if (!live.containsKey(name)) {
            create(name);
        }
        return acquireLock();
    }

    @Override
    public synchronized Closeable lockUnchanged(String name) throws IOException {
        if (locked) {
            throw new DiskLockedException(name + " in " + location + " is held by another opener");
        }
        return acquireLock();
    }

    private Closeable acquireLock() {
        locked = true;
        long taken = process;
        return () -> unlock(taken);
    }

    private synchronized void unlock(long taken) {
        if (taken == process) {
            locked = false;
        }
    }

    @Override
    public synchronized long usableBytes() {
        return capacityBytes == Long.MAX_VALUE ? Long.MAX_VALUE : Math.max(0, capacityBytes - used());
    }

    private long used() {
        long used = 0;
        for (SimFile each : live.values()) {
            used += each.size();
        }
        return used;
    }

    @Override
    public ByteBuffer allocate(int bytes) {
        return ByteBuffer.allocate(bytes);
    }

    private SimFile existing(String name) throws IOException {
        SimFile file = live.get(name);
        if (file == null) {
            throw new IOException("there is no file " + name + " in " + location);
        }
        return file;
    }

    private void startOperation(DiskOperation operation, String file) throws IOException {
        operations++;
        faults.before(operation, operations, file);
        if (hung.contains(operation)) {
            hang(operation, file);
        }
    }

    /** Waits without the monitor, so that other operations continue. */
    private void hang(DiskOperation operation, String file) throws IOException {
        long startedIn = process;
        hanging++;
        notifyAll();
        try {
            while (hung.contains(operation) && startedIn == process) {
                wait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(operation + " of " + file + " in " + location + " was interrupted");
        } finally {
            hanging--;
        }
        if (startedIn != process) {
            throw new IOException(operation + " of " + file + " in " + location + " hung until its process ended");
        }
    }

    /** Changes a sector that the disk has. */
    synchronized boolean damage(Sector sector, Predicate<SimFile> change) throws IOException {
        SimFile file = existing(sector.file());
        if (sector.number() >= file.sectorsOnDisk()) {
            throw new IllegalArgumentException(
                    "the disk has no " + sector + ": the file has " + file.sectorsOnDisk() + " sectors");
        }
        return change.test(file);
    }

    /** A partly written sector must be read first. Bytes after the end of the file do not count. */
    private void requireReadableEdges(String name, SimFile file, long position, int length) throws IOException {
        for (long edge : new long[] {position, position + length}) {
            boolean whole = edge % SECTOR_BYTES == 0 || (edge != position && edge >= file.size());
            int sector = whole ? -1 : file.unreadableIn(edge - edge % SECTOR_BYTES, 1);
            if (sector >= 0) {
                throw unreadable(sector, name);
            }
        }
    }

    private IOException unreadable(int sector, String name) {
        return new IOException("cannot read at offset " + (long) sector * SECTOR_BYTES + " of " + name + " in "
                + location + ": input/output error");
    }

    /** A failed write has written half of its new bytes, as on a full disk. */
    private void write(String name, SimFile file, ByteBuffer source, long position) throws IOException {
        int length = source.remaining();
        requireReadableEdges(name, file, position, length);
        try {
            startOperation(DiskOperation.WRITE, name);
            long growth = Math.max(0, position + length - file.size());
            if (growth > 0 && capacityBytes != Long.MAX_VALUE && used() + growth > capacityBytes) {
                throw new IOException("cannot write " + name + " in " + location + ": no space left on device");
            }
        } catch (IOException e) {
            int known = file.commonPrefix(source, position);
            file.write(source, known + (length - known) / 2, position);
            throw e;
        }
        file.write(source, length, position);
    }

    /** An open file. */
    private final class Handle implements DiskFile {
        private final String name;
        private final SimFile file;
        private final long openedIn;
        private boolean closed;

        Handle(String name, SimFile file, long openedIn) {
            this.name = name;
            this.file = file;
            this.openedIn = openedIn;
        }

        private SimFile usable() throws IOException {
            if (closed || openedIn != process) {
                throw new IOException(name + " in " + location
                        + (closed ? " is closed" : " was opened before the last crash or kill"));
            }
            return file;
        }

        @Override
        public long size() throws IOException {
            synchronized (SimDisk.this) {
                return usable().size();
            }
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            synchronized (SimDisk.this) {
                SimFile read = usable();
                int sector = read.unreadableIn(position, target.remaining());
                if (sector >= 0) {
                    throw unreadable(sector, name);
                }
                return read.read(target, position);
            }
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            synchronized (SimDisk.this) {
                SimDisk.this.write(name, usable(), source, position);
            }
        }

        @Override
        public void force(boolean metadata) throws IOException {
            synchronized (SimDisk.this) {
                SimFile forced = usable();
                try {
                    startOperation(DiskOperation.FORCE, name);
                } catch (IOException e) {
                    if (!(e instanceof PowerFailure)) {
                        forced.failForce(failedForce);
                    }
                    throw e;
                }
                surface.force(name, forced, live);
            }
        }

        @Override
        public void truncate(long size) throws IOException {
            synchronized (SimDisk.this) {
                SimFile shortened = usable();
                startOperation(DiskOperation.TRUNCATE, name);
                shortened.truncate(size);
            }
        }

        @Override
        public void close() throws IOException {
            synchronized (SimDisk.this) {
                if (!closed) {
                    closed = true;
                    closings++;
                    faults.closing(closings, name);
                }
            }
        }
    }
}
