package io.jangada.storage.snapshot;

import io.jangada.api.DamagedStateException;
import io.jangada.api.StateFile;
import io.jangada.storage.CorruptSnapshotException;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.file.FileNames;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The state files of all snapshots. Each file is named after its content, so snapshots with the same content share it.
 * Thread-safe.
 *
 * <p>A file remains while a snapshot in the catalog needs it, or one that is being written or received ({@link #hold}).
 */
public final class PartStore {
    private final Disk disk;
    private final SnapshotCatalog catalog;
    /** For each file, the number of incomplete snapshots that need it. */
    private final Map<String, Integer> held = new HashMap<>();

    private final Set<String> damaged = new HashSet<>();

    public PartStore(Disk disk, SnapshotCatalog catalog) {
        this.disk = disk;
        this.catalog = catalog;
    }

    /**
     * Stores the files of a state, and holds them. Uses hard links if the disk supports them, and copies otherwise.
     * Does not read files again that the previous snapshot already contains.
     *
     * <p>The content is durable afterwards, but not the names.
     *
     * @param previous the manifest of the previous snapshot, or null
     * @param newBytes receives the size of each file that did not exist
     */
    public Manifest store(List<StateFile> files, @Nullable Manifest previous, int chunkBytes, LongConsumer newBytes)
            throws IOException {
        List<SnapshotPart> parts = new ArrayList<>();
        try {
            for (StateFile file : files) {
                requireUndamaged(file);
                SnapshotPart known = previous == null ? null : findLinked(file, previous);
                if (known == null) {
                    parts.add(store(file, chunkBytes));
                    newBytes.accept(file.sizeBytes());
                } else {
                    hold(known);
                    parts.add(known);
                }
            }
            return Manifest.of(parts, chunkBytes);
        } catch (IOException | RuntimeException | Error e) {
            parts.forEach(this::release);
            throw e;
        }
    }

    /** Returns the file of the previous snapshot to which this one is a hard link, or null. */
    private @Nullable SnapshotPart findLinked(StateFile file, Manifest previous) throws IOException {
        Path path = file.path().orElse(null);
        SnapshotPart part = previous.named(file.name());
        boolean same = path != null
                && part != null
                && part.sizeBytes() == file.sizeBytes()
                && disk.isLink(path, part.fileName());
        return same ? part : null;
    }

    /**
     * Requires that this file is not a hard link to a damaged one. A snapshot of it would look intact.
     *
     * @throws DamagedStateException if it is one
     */
    public void requireUndamaged(StateFile file) throws IOException {
        Path path = file.path().orElse(null);
        for (String name : damaged()) {
            if (path != null && disk.isLink(path, name)) {
                throw new DamagedStateException("cannot take a snapshot: the file " + path
                        + " of the state machine is damaged. It is the same file as " + name + " in "
                        + disk.location()
                        + ". Restart this node: it then restores its state from its log or from another member");
            }
        }
    }

    private SnapshotPart store(StateFile file, int chunkBytes) throws IOException {
        String staged = FileNames.PART_STAGED;
        deleteIfPresent(staged);
        Path path = file.path().orElse(null);
        boolean linked = path != null && disk.link(path, staged);
        SnapshotPart part;
        try (DiskFile target = linked ? disk.open(staged) : disk.create(staged)) {
            part = (linked ? hash(target, chunkBytes) : copy(file, target, chunkBytes)).finish(file.name());
            target.force(true);
        }
        hold(part);
        try {
            disk.rename(staged, part.fileName());
            // A rename has no effect if both names are hard links to the same file.
            deleteIfPresent(staged);
            clearDamage(part);
            return part;
        } catch (IOException | RuntimeException | Error e) {
            release(part);
            throw e;
        }
    }

    private static PartHasher hash(DiskFile file, int chunkBytes) throws IOException {
        PartHasher hasher = new PartHasher(chunkBytes);
        ByteBuffer chunk = ByteBuffer.allocate(chunkBytes);
        long size = file.size();
        for (long at = 0; at < size; at += chunkBytes) {
            chunk.clear().limit((int) Math.min(chunkBytes, size - at));
            file.read(chunk, at);
            hasher.add(chunk.flip());
        }
        return hasher;
    }

    private static PartHasher copy(StateFile file, DiskFile target, int chunkBytes) throws IOException {
        PartHasher hasher = new PartHasher(chunkBytes);
        try (InputStream in = file.open()) {
            long at = 0;
            for (byte[] chunk = in.readNBytes(chunkBytes); chunk.length > 0; chunk = in.readNBytes(chunkBytes)) {
                hasher.add(ByteBuffer.wrap(chunk));
                target.write(ByteBuffer.wrap(chunk), at);
                at += chunk.length;
            }
        }
        return hasher;
    }

    private void deleteIfPresent(String name) throws IOException {
        if (disk.list().contains(name)) {
            disk.delete(name);
        }
    }

    /** Gives a complete and durable file from another node its final name. */
    void adopt(String staged, SnapshotPart part) throws IOException {
        disk.rename(staged, part.fileName());
        clearDamage(part);
    }

    /** Reads the whole file, and returns whether it exists and is intact. */
    boolean isIntact(SnapshotPart part) throws IOException {
        if (!disk.list().contains(part.fileName())) {
            return false;
        }
        try (PartReader reader = new PartReader(disk, part)) {
            reader.verify();
            return true;
        } catch (CorruptSnapshotException e) {
            return false;
        }
    }

    /** Keeps the files of this manifest until the same number of calls of {@link #release}. */
    void hold(Manifest manifest) {
        manifest.parts().forEach(this::hold);
    }

    public void release(Manifest manifest) {
        manifest.parts().forEach(this::release);
    }

    private synchronized void hold(SnapshotPart part) {
        held.merge(part.fileName(), 1, Integer::sum);
    }

    private synchronized void release(SnapshotPart part) {
        held.computeIfPresent(part.fileName(), (name, count) -> count > 1 ? count - 1 : null);
    }

    /** Records that the file with this name is damaged. The state machine may still use it through a hard link. */
    public synchronized void addDamaged(String name) {
        damaged.add(name);
    }

    /** Returns the names of all damaged files. */
    public synchronized List<String> damaged() {
        return List.copyOf(damaged);
    }

    private synchronized void clearDamage(SnapshotPart part) {
        damaged.remove(part.fileName());
    }

    /**
     * Deletes the files that no snapshot needs, and returns their names. Deletes nothing while a damaged snapshot
     * exists: its manifest, and so the list of its files, may be unreadable.
     */
    public synchronized List<String> removeUnused() throws IOException {
        List<String> removed = new ArrayList<>();
        if (!catalog.damaged().isEmpty()) {
            return removed;
        }
        Set<String> used = catalog.partNames();
        for (String name : FileNames.partsIn(disk.list())) {
            if (!used.contains(name) && !held.containsKey(name)) {
                disk.delete(name);
                damaged.remove(name);
                removed.add(name);
            }
        }
        return removed;
    }
}
