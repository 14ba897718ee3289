package io.jangada.storage.snapshot;

import io.jangada.core.model.SnapshotMeta;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.file.FileNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots in the folder and their current readers. Determines which snapshots can be deleted, but accesses no
 * file. Thread-safe.
 *
 * <p>A transfer to a follower consists of many reads, perhaps over hours. So a snapshot whose transfer is unfinished
 * remains: the one that was read last in any case, and others while they are still being read. Followers that stop
 * during a transfer therefore cannot fill the disk.
 */
public final class SnapshotCatalog {
    private static final Comparator<StoredSnapshot> OLDEST_FIRST = Comparator.comparingLong(
                    (StoredSnapshot snapshot) -> snapshot.meta().index())
            .thenComparingLong(snapshot -> snapshot.meta().term());

    private static final int MIN_IDLE_ROUNDS = 4;
    private static final int MAX_IDLE_ROUNDS = 64;

    private final List<StoredSnapshot> snapshots = new ArrayList<>();
    private final Map<String, Integer> readers = new HashMap<>();
    private final TreeSet<String> damaged = new TreeSet<>();
    /** The unfinished transfers by file name, each with the number of new snapshots since its latest read. */
    private final Map<String, Integer> transfers = new HashMap<>();

    private @Nullable StoredSnapshot beingSent;
    /** A transfer counts as stopped if nothing is read while this many snapshots are taken. */
    private int idleRounds = MIN_IDLE_ROUNDS;

    public synchronized Optional<StoredSnapshot> newest() {
        return snapshots.isEmpty() ? Optional.empty() : Optional.of(snapshots.get(snapshots.size() - 1));
    }

    /** Returns the names of the state files in the second-newest snapshot. */
    private Set<String> previousParts() {
        int count = snapshots.size();
        Manifest previous = count < 2 ? null : snapshots.get(count - 2).manifest();
        return previous == null ? Set.of() : Set.copyOf(previous.fileNames());
    }

    /**
     * Returns the disk space that the newest snapshot needed: its own file and its new state files, except hard links
     * to files of the state machine.
     */
    public synchronized long diskSpaceOfNewest(Disk disk) {
        if (snapshots.isEmpty()) {
            return 0;
        }
        StoredSnapshot newest = snapshots.get(snapshots.size() - 1);
        long bytes = newest.contentBytes();
        Manifest manifest = newest.manifest();
        if (manifest != null) {
            Set<String> previous = previousParts();
            for (SnapshotPart part : manifest.parts()) {
                boolean isNew = !previous.contains(part.fileName()) && !disk.isShared(part.fileName());
                bytes += isNew ? part.sizeBytes() : 0;
            }
        }
        return bytes;
    }

    /** Returns the snapshot with this index and term, or null. There is only one committed state for an index. */
    public synchronized @Nullable StoredSnapshot find(long index, long term) {
        for (StoredSnapshot snapshot : snapshots) {
            if (snapshot.meta().index() == index && snapshot.meta().term() == term) {
                return snapshot;
            }
        }
        return null;
    }

    public synchronized boolean contains(SnapshotMeta meta) {
        return find(meta) != null;
    }

    private @Nullable StoredSnapshot find(SnapshotMeta meta) {
        for (StoredSnapshot snapshot : snapshots) {
            if (snapshot.meta().equals(meta)) {
                return snapshot;
            }
        }
        return null;
    }

    public synchronized void add(StoredSnapshot snapshot) {
        damaged.remove(snapshot.name());
        snapshots.removeIf(present -> present.name().equals(snapshot.name()));
        snapshots.add(snapshot);
        snapshots.sort(OLDEST_FIRST);
    }

    /** Adds a damaged file. It is deleted after the next new snapshot. */
    synchronized void addDamaged(String name) {
        damaged.add(name);
    }

    /** Treats this snapshot as damaged from now on. It is deleted after the next new snapshot. */
    public synchronized void markDamaged(StoredSnapshot snapshot) {
        if (snapshots.remove(snapshot)) {
            damaged.add(snapshot.name());
        }
        if (snapshot.equals(beingSent)) {
            beingSent = null;
        }
    }

    /** Returns the index of the newest damaged snapshot; 0 if there is none. */
    public synchronized long newestDamagedIndex() {
        return damaged.isEmpty() ? 0 : FileNames.indexOf(damaged.last());
    }

    synchronized List<String> damaged() {
        return List.copyOf(damaged);
    }

    /** Returns the names of the state files of all snapshots. */
    synchronized Set<String> partNames() {
        Set<String> names = new HashSet<>();
        for (StoredSnapshot snapshot : snapshots) {
            Manifest manifest = snapshot.manifest();
            if (manifest != null) {
                names.addAll(manifest.fileNames());
            }
        }
        return names;
    }

    /** Returns the state files of all snapshots by their names in the state, those of newer snapshots first. */
    synchronized Map<String, Set<SnapshotPart>> partsByName() {
        Map<String, Set<SnapshotPart>> parts = new HashMap<>();
        for (int number = snapshots.size() - 1; number >= 0; number--) {
            Manifest manifest = snapshots.get(number).manifest();
            if (manifest != null) {
                for (SnapshotPart part : manifest.parts()) {
                    parts.computeIfAbsent(part.name(), name -> new LinkedHashSet<>())
                            .add(part);
                }
            }
        }
        return parts;
    }

    /** Returns this snapshot, or null if it does not exist. It remains until {@link #release}. */
    public synchronized @Nullable StoredSnapshot acquire(SnapshotMeta meta) {
        StoredSnapshot found = find(meta);
        if (found != null) {
            readers.merge(found.name(), 1, Integer::sum);
        }
        return found;
    }

    public synchronized void release(StoredSnapshot snapshot) {
        readers.computeIfPresent(snapshot.name(), (name, count) -> count > 1 ? count - 1 : null);
    }

    /** Records that a piece of this snapshot was read for a transfer, perhaps the last one. */
    public synchronized void sent(StoredSnapshot snapshot, boolean wasLastPiece) {
        if (wasLastPiece) {
            transfers.remove(snapshot.name());
            beingSent = snapshot.equals(beingSent) ? null : beingSent;
            idleRounds = transfers.isEmpty() ? MIN_IDLE_ROUNDS : idleRounds;
        } else {
            transfers.put(snapshot.name(), 0);
            beingSent = snapshot;
        }
    }

    /**
     * Records that a transfer still needed a deleted snapshot. Later transfers get more time, because slow ones would
     * otherwise restart each other without end.
     */
    public synchronized void deletedTooEarly() {
        idleRounds = Math.min(2 * idleRounds, MAX_IDLE_ROUNDS);
    }

    /**
     * Removes the damaged snapshots and all but the newest ones, except those in use. Returns the names of the files to
     * delete.
     */
    public synchronized List<String> removeOld(int retained) {
        List<String> names = new ArrayList<>(damaged);
        names.removeIf(readers::containsKey);
        damaged.removeAll(names);
        transfers.replaceAll((name, rounds) -> rounds + 1);
        transfers.values().removeIf(rounds -> rounds > idleRounds);
        for (StoredSnapshot snapshot : List.copyOf(snapshots.subList(0, Math.max(0, snapshots.size() - retained)))) {
            if (!readers.containsKey(snapshot.name())
                    && !snapshot.equals(beingSent)
                    && !transfers.containsKey(snapshot.name())) {
                snapshots.remove(snapshot);
                names.add(snapshot.name());
            }
        }
        return names;
    }
}
