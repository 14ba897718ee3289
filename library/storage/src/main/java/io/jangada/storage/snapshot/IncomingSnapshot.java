package io.jangada.storage.snapshot;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.core.model.SnapshotMeta;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.file.FileNames;
import io.jangada.storage.format.FolderIdentity;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A snapshot that is arriving from another node. Not thread-safe.
 *
 * <p>The file {@code incoming.tmp} receives the content, or the manifest of a snapshot that consists of files. Then the
 * state files follow ({@link IncomingParts}).
 */
public final class IncomingSnapshot implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(IncomingSnapshot.class);

    private final Disk disk;
    private final PartStore store;
    private final SnapshotMeta meta;
    private final SnapshotWriter writer;
    private @Nullable IncomingParts parts;

    private IncomingSnapshot(Disk disk, PartStore store, SnapshotMeta meta, SnapshotWriter writer) {
        this.disk = disk;
        this.store = store;
        this.meta = meta;
        this.writer = writer;
    }

    /** Starts to receive the snapshot that another node has announced. */
    public static IncomingSnapshot start(
            Disk disk, FolderIdentity folder, PartStore store, SnapshotMeta meta, int chunkBytes) throws IOException {
        if (meta.manifestBytes() > Manifest.MAX_BYTES) {
            throw new SnapshotFormatException(
                    0,
                    "the announced manifest has " + meta.manifestBytes() + " bytes; the limit is "
                            + Manifest.MAX_BYTES);
        }
        SnapshotHeader header = SnapshotHeader.of(folder, meta, chunkBytes);
        return new IncomingSnapshot(
                disk, store, meta, SnapshotWriter.create(disk, FileNames.SNAPSHOT_INCOMING, header));
    }

    /** Continues with the intact content that arrived before a restart. */
    static IncomingSnapshot resume(Disk disk, FolderIdentity folder, PartStore store) throws IOException {
        SnapshotWriter writer = SnapshotWriter.resume(disk, FileNames.SNAPSHOT_INCOMING);
        SnapshotHeader header = writer.header();
        try {
            if (!header.belongsTo(folder)) {
                throw new SnapshotFormatException(16, "it was written in another folder, that of " + header.owner());
            }
            SnapshotMeta meta = header.meta(header.announcedSize(), header.announcedFingerprint());
            IncomingSnapshot incoming = new IncomingSnapshot(disk, store, meta, writer);
            incoming.startPartsIfReady();
            return incoming;
        } catch (IOException | RuntimeException e) {
            writer.close();
            throw e;
        }
    }

    /** Returns the description that the other node has announced. */
    public SnapshotMeta meta() {
        return meta;
    }

    /** Returns the offset in the content of the first missing byte. */
    public long received() {
        IncomingParts present = parts;
        return present == null ? writer.size() : present.position();
    }

    /**
     * Refuses a snapshot whose missing part cannot fit, before it fills the disk.
     *
     * @param own the newest snapshot of this node, whose files need not arrive again
     */
    public void requireSpace(long freeBytes, @Nullable SnapshotMeta own) throws IOException {
        long held = own != null && own.inFiles() && meta.inFiles() ? own.sizeBytes() : 0;
        long missing = meta.sizeBytes() - received() - held;
        if (missing > freeBytes) {
            throw new IOException("cannot receive the snapshot of index " + meta.index() + ": it needs " + missing
                    + " more bytes, but may use only " + freeBytes + " in " + disk.location() + "; free space"
                    + " there, or remove this member from its group");
        }
    }

    /**
     * Stores a piece that starts at the first missing byte.
     *
     * @throws SnapshotFormatException if the content is not what was announced
     */
    public void append(byte[] piece) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(piece);
        long offset = received();
        if (parts == null) {
            long announced = meta.inFiles() ? meta.manifestBytes() : meta.sizeBytes();
            int count = (int) Math.min(piece.length, announced - writer.size());
            writer.append(piece, 0, count);
            bytes.position(count);
            offset += count;
            startPartsIfReady();
        }
        IncomingParts present = parts;
        if (present != null) {
            present.append(offset, bytes);
        }
    }

    /** Starts to receive the state files if the manifest is complete. */
    private void startPartsIfReady() throws IOException {
        if (!meta.inFiles() || parts != null || writer.size() < meta.manifestBytes()) {
            return;
        }
        SnapshotMeta found = writer.finish();
        if (found.fingerprint() != meta.fingerprint()) {
            throw new SnapshotFormatException(0, "the fingerprint of the manifest differs from the announced one");
        }
        StoredSnapshot head = new StoredSnapshot(FileNames.SNAPSHOT_INCOMING, meta, writer.layout(), null);
        parts = new IncomingParts(disk, store, head.readManifest(disk));
        store.removeUnused();
    }

    /** Makes the complete content durable. The caller must compare its fingerprint with the announced one. */
    public StoredSnapshot finish() throws IOException {
        IncomingParts present = parts;
        if (present == null) {
            SnapshotMeta complete = writer.finish();
            return new StoredSnapshot(FileNames.snapshot(complete), complete, writer.layout(), null);
        }
        // The names of the state files must be durable before the name of the snapshot that needs them.
        disk.sync();
        LOG.info(
                inGroup("snapshot of index {} received: {} files, {} of {} bytes existed already"),
                meta.index(),
                present.manifest().parts().size(),
                present.skippedBytes(),
                meta.sizeBytes());
        return new StoredSnapshot(FileNames.snapshot(meta), meta, writer.layout(), present.manifest());
    }

    @Override
    public void close() throws IOException {
        IncomingParts present = parts;
        parts = null;
        try (writer) {
            if (present != null) {
                present.close();
            }
        }
    }
}
