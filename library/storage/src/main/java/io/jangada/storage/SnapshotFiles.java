package io.jangada.storage;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.StateFile;
import io.jangada.api.StateSnapshot;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.file.FileNames;
import io.jangada.storage.format.FolderIdentity;
import io.jangada.storage.format.FolderKind;
import io.jangada.storage.log.LogFolder;
import io.jangada.storage.log.SpaceMonitor;
import io.jangada.storage.snapshot.HeldParts;
import io.jangada.storage.snapshot.IncomingSnapshot;
import io.jangada.storage.snapshot.Manifest;
import io.jangada.storage.snapshot.PartIdentities;
import io.jangada.storage.snapshot.PartStore;
import io.jangada.storage.snapshot.SnapshotCatalog;
import io.jangada.storage.snapshot.SnapshotFingerprint;
import io.jangada.storage.snapshot.SnapshotFormatException;
import io.jangada.storage.snapshot.SnapshotHeader;
import io.jangada.storage.snapshot.SnapshotRecovery;
import io.jangada.storage.snapshot.SnapshotStream;
import io.jangada.storage.snapshot.SnapshotWriter;
import io.jangada.storage.snapshot.StoredSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshots of a node, in the folder of its log. {@code docs/internals/formats/snapshot.md} describes the format.
 *
 * <p>Each snapshot has its own file. If the state machine provides files, they are stored next to it, and snapshots
 * with the same files share them. {@link SnapshotMeta#sizeBytes} and {@link SnapshotMeta#fingerprint} describe only the
 * content, without headers and checksums; so do the offsets of {@link #read} and {@link #stage}.
 *
 * <p>A snapshot that cannot be made durable is discarded, and the next attempt uses a new file. Needs memory for one
 * chunk for each reader and writer, and for the manifests.
 */
public final class SnapshotFiles implements SnapshotStore {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotFiles.class);
    private static final byte[] NOTHING = new byte[0];
    private static final long SMALL_BYTES = 512L << 20;

    private final Disk disk;
    private final FolderIdentity folder;
    private final LongSupplier random;
    private final SpaceMonitor space;
    private final SnapshotOptions options;
    private final SnapshotCatalog catalog;
    private final PartStore parts;
    private final SnapshotRecovery.@Nullable MissingSnapshot missing;
    private final Object taking = new Object();
    private final Object staging = new Object();
    /** Guarded by {@link #staging}. */
    private @Nullable IncomingSnapshot incoming;

    private volatile boolean closed;

    private SnapshotFiles(
            SnapshotHome home,
            SnapshotOptions options,
            SnapshotRecovery recovery,
            SnapshotCatalog catalog,
            PartStore parts)
            throws IOException {
        this.disk = home.disk();
        this.space = home.space();
        this.folder = home.folder();
        this.random = home.random();
        this.options = options;
        this.catalog = catalog;
        this.parts = parts;
        this.incoming = recovery.resume(catalog, parts);
        this.missing = recovery.missing();
        recovery.damagedFiles().forEach(parts::addDamaged);
        parts.removeUnused();
        space.setSnapshotBytes(catalog.diskSpaceOfNewest(disk));
    }

    /**
     * Opens the snapshots of this log. The lock of the log protects them, so close them before the log.
     *
     * <p>Verifies the newest snapshot completely, and ignores damaged ones with a warning. This also succeeds if the
     * log needs a snapshot that is damaged or missing. Callers that cannot continue without it must call
     * {@link #requireReach}.
     *
     * @throws IOException if the disk fails
     */
    public static SnapshotFiles open(SegmentedLog log, SnapshotOptions options) throws IOException {
        return open(log, options, SnapshotRecovery.Needed.ALWAYS);
    }

    /**
     * Opens the snapshots as {@link #open(SegmentedLog, SnapshotOptions)} does. A large snapshot is not verified if the
     * state machine does not need it, but when it is read.
     *
     * @param lastApplied the last entry whose effects the state machine has
     */
    public static SnapshotFiles open(SegmentedLog log, SnapshotOptions options, long lastApplied) throws IOException {
        return open(log, options, new SnapshotRecovery.Needed(lastApplied, SMALL_BYTES));
    }

    /** Opens the snapshots in the folder of a group, as {@link #open(SegmentedLog, SnapshotOptions, long)} does. */
    public static SnapshotFiles open(SharedLogView log, SnapshotOptions options, long lastApplied) throws IOException {
        return open(log.snapshotHome(), options, new SnapshotRecovery.Needed(lastApplied, SMALL_BYTES));
    }

    static SnapshotFiles open(SegmentedLog log, SnapshotOptions options, SnapshotRecovery.Needed needed)
            throws IOException {
        return open(log.snapshotHome(), options, needed);
    }

    static SnapshotFiles open(SnapshotHome home, SnapshotOptions options, SnapshotRecovery.Needed needed)
            throws IOException {
        SnapshotRecovery recovery = new SnapshotRecovery(home.disk(), home.folder(), home.logBase(), needed);
        SnapshotCatalog catalog = recovery.run(home.coveredIndex());
        return new SnapshotFiles(home, options, recovery, catalog, new PartStore(home.disk(), catalog));
    }

    /**
     * Requires that an intact snapshot for the entries before the log existed when this was opened.
     *
     * @throws CorruptSnapshotException if it is damaged
     * @throws StorageRefusedException if it is missing
     */
    public void requireReach() throws IOException {
        SnapshotRecovery.MissingSnapshot snapshot = missing;
        if (snapshot != null) {
            throw snapshot.refusal();
        }
    }

    @Override
    public Optional<SnapshotMeta> damaged() {
        return Optional.ofNullable(missing).map(SnapshotRecovery.MissingSnapshot::header);
    }

    @Override
    public long newestDamagedIndex() {
        return catalog.newestDamagedIndex();
    }

    @Override
    public boolean hasDamagedFiles() {
        return !parts.damaged().isEmpty();
    }

    @Override
    public void requireUndamaged(StateSnapshot state) throws IOException {
        for (StateFile file : state.files()) {
            parts.requireUndamaged(file);
        }
    }

    @Override
    public Optional<Path> workFolder() {
        return disk.path(FileNames.LOCK).map(Path::getParent);
    }

    @Override
    public Optional<SnapshotMeta> newest() {
        return catalog.newest().map(StoredSnapshot::meta);
    }

    /**
     * Takes a snapshot as {@link SnapshotStore#take} specifies. If one of this index and term exists, returns it
     * without using the state.
     */
    @Override
    public SnapshotMeta take(long index, long term, MembershipAt membership, StateSnapshot state) throws IOException {
        checkOpen();
        synchronized (taking) {
            StoredSnapshot present = catalog.find(index, term);
            if (present != null) {
                disk.sync(); // see SnapshotRecovery.run
                return present.meta();
            }
            SnapshotMeta expected = new SnapshotMeta(index, term, membership, 0, 0);
            try {
                LogFolder.deleteIfPresent(disk, disk.list(), List.of(FileNames.SNAPSHOT_STAGED));
                List<StateFile> files = state.files();
                return (files.isEmpty() ? takeStream(expected, state) : takeFiles(expected, files)).meta();
            } catch (Throwable e) {
                discard(List.of(FileNames.SNAPSHOT_STAGED), e);
                throw e;
            }
        }
    }

    private StoredSnapshot takeStream(SnapshotMeta expected, StateSnapshot state) throws IOException {
        return publish(FileNames.SNAPSHOT_STAGED, write(expected, null, state::writeTo));
    }

    private StoredSnapshot takeFiles(SnapshotMeta expected, List<StateFile> files) throws IOException {
        AtomicLong newBytes = new AtomicLong();
        PartIdentities identities = new PartIdentities(folder.owner().node(), expected.index(), random);
        Manifest manifest = null;
        StoredSnapshot stored = null;
        try {
            manifest = parts.store(files, identities, options.chunkBytes(), newBytes::addAndGet);
            stored = writeManifest(expected, manifest);
            LOG.info(
                    inGroup("snapshot of index {}: {} files, {} of {} bytes are new"),
                    expected.index(),
                    files.size(),
                    newBytes.get(),
                    manifest.contentBytes());
            return publish(FileNames.SNAPSHOT_STAGED, stored);
        } catch (Throwable e) {
            // The next attempt assigns other identities, so these files would accumulate. They must remain if the
            // snapshot may have its final name.
            if (stored == null) {
                discard(identities.fileNames(), e);
            }
            throw e;
        } finally {
            if (manifest != null) {
                parts.release(manifest);
            }
        }
    }

    private StoredSnapshot writeManifest(SnapshotMeta expected, Manifest manifest) throws IOException {
        // The names of the state files must be durable before the name of the snapshot that needs them.
        disk.sync();
        SnapshotMeta complete = new SnapshotMeta(
                expected.index(),
                expected.term(),
                expected.membership(),
                manifest.contentBytes(),
                SnapshotFingerprint.of(manifest.encoded()),
                manifest.encoded().length);
        return write(complete, manifest, out -> out.write(manifest.encoded()));
    }

    /** Writes the content of a snapshot file. */
    private interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    private StoredSnapshot write(SnapshotMeta expected, @Nullable Manifest manifest, Content content)
            throws IOException {
        SnapshotHeader header = SnapshotHeader.of(folder, expected, options.chunkBytes());
        try (SnapshotWriter writer = SnapshotWriter.create(disk, FileNames.SNAPSHOT_STAGED, header)) {
            content.writeTo(writer.stream());
            SnapshotMeta meta = writer.finish();
            return new StoredSnapshot(FileNames.snapshot(meta), meta, writer.layout(), manifest);
        }
    }

    /**
     * Durably gives the file its final name, and then deletes old snapshots. If a node takes and receives the same
     * snapshot, the first file stays: the files have one name but different headers, and a reader may know the first.
     */
    private synchronized StoredSnapshot publish(String staged, StoredSnapshot snapshot) throws IOException {
        if (catalog.contains(snapshot.meta())) {
            disk.delete(staged);
            return snapshot;
        }
        disk.rename(staged, snapshot.name());
        try {
            disk.sync();
        } catch (IOException e) {
            discard(List.of(snapshot.name()), e);
            throw e;
        }
        catalog.add(snapshot);
        space.setSnapshotBytes(catalog.diskSpaceOfNewest(disk));
        deleteOld();
        return snapshot;
    }

    /**
     * Deletes old snapshots. While the disk is nearly full, keeps only the newest one, because the others also keep
     * files that the state machine has deleted.
     *
     * <p>A failure does not affect the new snapshot. The next start deletes the remaining files.
     */
    private void deleteOld() {
        List<String> names = catalog.removeOld(space.isLow() ? 1 : options.retained());
        try {
            for (String name : names) {
                disk.delete(name);
            }
            if (!parts.removeUnused().isEmpty() || !names.isEmpty()) {
                disk.sync();
            }
        } catch (IOException e) {
            LOG.warn(
                    inGroup("cannot delete the old snapshots {} in {}; the next start deletes them"),
                    names,
                    disk.location(),
                    e);
        }
    }

    private void discard(List<String> names, Throwable because) {
        try {
            LogFolder.deleteIfPresent(disk, disk.list(), names);
        } catch (IOException e) {
            because.addSuppressed(e); // the next start deletes the files
        }
    }

    @Override
    public byte[] read(SnapshotMeta snapshot, long offset, int maxBytes) throws IOException {
        checkOpen();
        if (offset < 0 || maxBytes < 0) {
            throw new IllegalArgumentException("cannot read " + maxBytes + " bytes of a snapshot from offset " + offset
                    + ": neither may be negative");
        }
        StoredSnapshot stored = catalog.acquire(snapshot);
        if (stored == null) {
            if (offset > 0) {
                catalog.deletedTooEarly();
            }
            return NOTHING;
        }
        try {
            int length = (int) Math.max(0, Math.min(maxBytes, snapshot.sizeBytes() - offset));
            if (length == 0) {
                return NOTHING;
            }
            byte[] piece = stored.read(disk, offset, length);
            catalog.sent(stored, offset + length == snapshot.sizeBytes());
            return piece;
        } catch (IOException e) {
            if (e instanceof CorruptSnapshotException damage) {
                parts.addDamaged(damage.file());
            }
            // The state machine still has this state or a later one, so the node can take a new snapshot.
            catalog.markDamaged(stored);
            throw e;
        } finally {
            catalog.release(stored);
        }
    }

    @Override
    public Staged stage(SnapshotRequest piece) throws IOException {
        checkOpen();
        synchronized (staging) {
            SnapshotMeta meta = piece.snapshot();
            if (catalog.contains(meta)) {
                return new Staged(SnapshotOutcome.INSTALLED, meta.sizeBytes());
            }
            IncomingSnapshot present = incoming;
            try {
                if (present == null || !present.meta().equals(meta)) {
                    abandon();
                    present = IncomingSnapshot.start(disk, folder, parts, meta, options.chunkBytes());
                    incoming = present;
                }
                present.requireSpace(freeBytes(), newest().orElse(null));
                return stage(piece, present);
            } catch (IOException | RuntimeException | Error e) {
                abandonAfter(e);
                throw e;
            }
        }
    }

    private long freeBytes() {
        return folder.kind() == FolderKind.SHARED ? space.bytesForSnapshot() : disk.usableBytes();
    }

    private Staged stage(SnapshotRequest piece, IncomingSnapshot into) throws IOException {
        long size = piece.snapshot().sizeBytes();
        if (piece.offset() == into.received()) {
            if (piece.chunk().length > size - into.received()) {
                return reject("it has more than the announced " + size + " bytes", into);
            }
            try {
                into.append(piece.chunk());
            } catch (SnapshotFormatException e) {
                return reject(String.valueOf(e.getMessage()), into);
            }
        }
        if (into.received() < size) {
            return new Staged(SnapshotOutcome.WANTS_MORE, into.received());
        }
        StoredSnapshot complete = into.finish();
        if (!complete.meta().equals(piece.snapshot())) {
            return reject("its fingerprint differs from the announced one", into);
        }
        incoming = null;
        try (into) {
            publish(FileNames.SNAPSHOT_INCOMING, complete);
        }
        return new Staged(SnapshotOutcome.INSTALLED, size);
    }

    private Staged reject(String why, IncomingSnapshot rejected) throws IOException {
        LOG.warn(
                inGroup("rejected the received snapshot of index {}: {}"),
                rejected.meta().index(),
                why);
        abandon();
        return new Staged(SnapshotOutcome.REJECTED, 0);
    }

    /** Deletes everything that has arrived of an unfinished snapshot. */
    private void abandon() throws IOException {
        IncomingSnapshot abandoned = incoming;
        incoming = null;
        if (abandoned != null) {
            abandoned.close();
        }
        LogFolder.deleteIfPresent(disk, disk.list(), List.of(FileNames.SNAPSHOT_INCOMING, FileNames.PART_INCOMING));
    }

    private void abandonAfter(Throwable failure) {
        try {
            abandon();
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    @Override
    public InputStream open(SnapshotMeta snapshot) throws IOException {
        checkOpen();
        StoredSnapshot stored = catalog.acquire(snapshot);
        if (stored == null) {
            throw new IOException("the snapshot of index " + snapshot.index() + " is not in " + disk.location());
        }
        try {
            if (snapshot.inFiles()) {
                throw new IOException("cannot open the snapshot of index " + snapshot.index()
                        + " as a stream: it consists of files. Use openFiles");
            }
            return SnapshotStream.open(disk, stored, () -> catalog.release(stored));
        } catch (IOException | RuntimeException e) {
            catalog.release(stored);
            throw e;
        }
    }

    @Override
    public HeldFiles openFiles(SnapshotMeta snapshot) throws IOException {
        checkOpen();
        StoredSnapshot stored = catalog.acquire(snapshot);
        Manifest manifest = stored == null ? null : stored.manifest();
        if (stored == null || manifest == null) {
            throw new IOException("the snapshot of index " + snapshot.index() + " is not in " + disk.location()
                    + ", or does not consist of files");
        }
        try {
            stored.verify(disk);
            return new HeldParts(disk, manifest, () -> catalog.release(stored));
        } catch (IOException | RuntimeException e) {
            catalog.release(stored);
            throw e;
        }
    }

    private void checkOpen() throws IOException {
        if (closed) {
            throw new IOException("the snapshots in " + disk.location() + " are closed");
        }
    }

    /**
     * Closes the files of an unfinished snapshot. It can continue after the next start. Open streams remain usable
     * until the log releases its lock.
     */
    @Override
    public void close() throws IOException {
        closed = true;
        synchronized (staging) {
            IncomingSnapshot left = incoming;
            incoming = null;
            if (left != null) {
                left.close();
            }
        }
    }
}
