package io.jangada.storage.snapshot;

import io.jangada.api.DamagedStateException;
import io.jangada.api.StateFile;
import io.jangada.storage.CorruptSnapshotException;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.file.FileNames;
import io.jangada.storage.log.LogFolder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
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
 * The state files of all snapshots. Each file is named after its identity, and snapshots share the files that they have
 * in common. Thread-safe.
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
     * Stores the files of a state, and holds them. Uses hard links if the disk supports them, and copies otherwise. A
     * file of an earlier snapshot keeps its identity and its checksums.
     *
     * <p>The content is durable afterwards, but not the names.
     *
     * @param newBytes receives the size of each file that did not exist
     */
    public Manifest store(List<StateFile> files, PartIdentities identities, int chunkBytes, LongConsumer newBytes)
            throws IOException {
        Map<String, Set<SnapshotPart>> earlier = holdEarlier();
        List<SnapshotPart> parts = new ArrayList<>();
        try {
            List<String> listed = disk.list();
            LogFolder.deleteIfPresent(disk, listed, List.of(FileNames.PART_STAGED));
            Set<String> present = new HashSet<>(listed);
            for (StateFile file : files) {
                requireUndamaged(file);
                SnapshotPart known = reuse(file, earlier.getOrDefault(file.name(), Set.of()), present, chunkBytes);
                SnapshotPart part = known == null ? stage(file, identities, chunkBytes) : known;
                hold(part);
                parts.add(part);
                if (known == null) {
                    adoptStaged(file, part);
                    newBytes.accept(part.sizeBytes());
                }
            }
            return Manifest.of(parts, chunkBytes);
        } catch (Throwable e) {
            parts.forEach(this::release);
            throw e;
        } finally {
            earlier.values().forEach(named -> named.forEach(this::release));
        }
    }

    /** Holds the files of all snapshots, because a snapshot that arrives meanwhile can replace these snapshots. */
    private synchronized Map<String, Set<SnapshotPart>> holdEarlier() {
        Map<String, Set<SnapshotPart>> earlier = catalog.partsByName();
        earlier.values().forEach(named -> named.forEach(this::hold));
        return earlier;
    }

    /**
     * Returns the earlier file that has the content of this one, or null. Only a hard link or equal bytes prove that:
     * different files can have the same name, size and checksums.
     */
    private @Nullable SnapshotPart reuse(StateFile file, Set<SnapshotPart> earlier, Set<String> present, int chunkBytes)
            throws IOException {
        long size = file.sizeBytes();
        List<SnapshotPart> candidates = earlier.stream()
                .filter(part -> present.contains(part.fileName()))
                .filter(part -> part.sizeBytes() == size && part.chunkBytes() == chunkBytes)
                .filter(part -> !file.needsDigest() || PartIdentities.isDigest(part.identity()))
                .toList();
        Path path = file.path().orElse(null);
        for (SnapshotPart part : candidates) {
            if (path != null && disk.isLink(path, part.fileName())) {
                return part;
            }
        }
        for (SnapshotPart part : candidates) {
            // An earlier release may have linked a file that the state machine does not share.
            if ((path != null || !disk.isShared(part.fileName())) && hasContentOf(part, file)) {
                // A link frees the space of the copy, and the next snapshot need not compare the files.
                if (stageLink(file)) {
                    try (DiskFile linked = disk.open(FileNames.PART_STAGED)) {
                        linked.force(true);
                    }
                    replaceCopy(file, part);
                }
                return part;
            }
        }
        return null;
    }

    private void replaceCopy(StateFile file, SnapshotPart part) throws IOException {
        try {
            adoptStaged(file, part);
        } catch (IOException e) {
            // Windows cannot replace a file that is being read. The copy has the same bytes, so it can stay.
            if (!(e.getCause() instanceof AccessDeniedException)) {
                throw e;
            }
            disk.delete(FileNames.PART_STAGED);
        }
    }

    /** Returns whether the stored file is intact and has the same bytes as the file of the state. */
    private boolean hasContentOf(SnapshotPart part, StateFile file) throws IOException {
        try (PartReader reader = new PartReader(disk, part);
                InputStream in = file.open()) {
            for (int chunk = 0; chunk < part.chunks(); chunk++) {
                if (!reader.chunk(chunk).equals(ByteBuffer.wrap(in.readNBytes(part.lengthOf(chunk))))) {
                    return false;
                }
            }
            reader.verifyLength();
            return in.read() < 0;
        } catch (CorruptSnapshotException e) {
            return false;
        }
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
                        + ". Restart this node to rebuild its state from another member."
                        + " An only replica needs a backup");
            }
        }
    }

    /** Links or copies the file to the temporary name, durably. Reads it once. */
    private SnapshotPart stage(StateFile file, PartIdentities identities, int chunkBytes) throws IOException {
        PartHasher hasher = file.needsDigest()
                ? PartHasher.withDigest(chunkBytes)
                : PartHasher.withIdentity(chunkBytes, identities.next());
        boolean linked = stageLink(file);
        try (DiskFile target = linked ? disk.open(FileNames.PART_STAGED) : disk.create(FileNames.PART_STAGED)) {
            if (linked) {
                hash(target, hasher, chunkBytes);
            } else {
                copy(file, target, hasher, chunkBytes);
            }
            target.force(true);
        }
        return hasher.finish(file.name());
    }

    /** Returns whether the file could be linked to the temporary name. */
    private boolean stageLink(StateFile file) throws IOException {
        Path path = file.path().orElse(null);
        return path != null && disk.link(path, FileNames.PART_STAGED);
    }

    private static void hash(DiskFile file, PartHasher hasher, int chunkBytes) throws IOException {
        ByteBuffer chunk = ByteBuffer.allocate(chunkBytes);
        long size = file.size();
        for (long at = 0; at < size; at += chunkBytes) {
            chunk.clear().limit((int) Math.min(chunkBytes, size - at));
            file.read(chunk, at);
            hasher.add(chunk.flip());
        }
    }

    private static void copy(StateFile file, DiskFile target, PartHasher hasher, int chunkBytes) throws IOException {
        try (InputStream in = file.open()) {
            long at = 0;
            for (byte[] chunk = in.readNBytes(chunkBytes); chunk.length > 0; chunk = in.readNBytes(chunkBytes)) {
                hasher.add(ByteBuffer.wrap(chunk));
                target.write(ByteBuffer.wrap(chunk), at);
                at += chunk.length;
            }
        }
    }

    private void adoptStaged(StateFile file, SnapshotPart part) throws IOException {
        adopt(FileNames.PART_STAGED, part);
        // A rename has no effect if both names are hard links to the same file.
        Path path = file.path().orElse(null);
        if (path != null && disk.isLink(path, FileNames.PART_STAGED)) {
            disk.delete(FileNames.PART_STAGED);
        }
    }

    /** Gives a complete and durable file its final name. */
    void adopt(String staged, SnapshotPart part) throws IOException {
        disk.rename(staged, part.fileName());
        clearDamage(part);
    }

    /** Reads the whole of an existing file, and returns whether it is intact. */
    boolean isIntact(SnapshotPart part) throws IOException {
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
