package io.jangada.storage.snapshot;

import io.jangada.core.model.SnapshotMeta;
import io.jangada.storage.CorruptSnapshotException;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.file.FileNames;
import io.jangada.storage.format.FolderIdentity;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A complete snapshot file.
 *
 * @param manifest the state files of the snapshot, null if its content is a stream
 */
public record StoredSnapshot(
        String name,
        SnapshotMeta meta,
        SnapshotLayout layout,
        @Nullable Manifest manifest) {

    /** Returns the size of the content in this file, without the state files. */
    public long contentBytes() {
        return meta.inFiles() ? meta.manifestBytes() : meta.sizeBytes();
    }

    /**
     * Reads header, trailer and manifest of a file, but not the state.
     *
     * @throws CorruptSnapshotException if the file is damaged or was written in another folder
     */
    public static StoredSnapshot load(Disk disk, FolderIdentity folder, String name) throws IOException {
        try (DiskFile file = disk.open(name)) {
            SnapshotHeader.Loaded loaded = SnapshotHeader.read(file);
            SnapshotHeader header = loaded.header();
            if (!header.belongsTo(folder)) {
                throw new SnapshotFormatException(
                        16,
                        "it was written in another folder, that of " + header.owner()
                                + ". Snapshot files cannot be moved");
            }
            SnapshotLayout layout = loaded.layout();
            long size = layout.sizeIn(file.size());
            ByteBuffer trailer = ByteBuffer.allocate(SnapshotLayout.TRAILER_BYTES);
            if (size < 0
                    || SnapshotFormatException.read(file, trailer, layout.trailerPosition(size))
                            < SnapshotLayout.TRAILER_BYTES
                    || !layout.isTrailer(trailer, size)) {
                throw new SnapshotFormatException(Math.max(0, file.size()), "the trailer is missing or damaged");
            }
            SnapshotMeta meta = header.meta(size, SnapshotLayout.fingerprintIn(trailer));
            if (!name.equals(FileNames.snapshot(meta))) {
                throw new SnapshotFormatException(
                        0, "its name does not match its content, which requires " + FileNames.snapshot(meta));
            }
            StoredSnapshot stored = new StoredSnapshot(name, meta, layout, null);
            if (size != stored.contentBytes()) {
                throw new SnapshotFormatException(0, "header and trailer have different lengths");
            }
            return meta.inFiles() ? new StoredSnapshot(name, meta, layout, stored.readManifest(disk)) : stored;
        } catch (SnapshotFormatException e) {
            throw e.in(disk.location(), name);
        }
    }

    /** Reads the manifest in this file, and checks its fingerprint and the total size of its files. */
    Manifest readManifest(Disk disk) throws IOException {
        try (InputStream content = openContent(disk)) {
            return Manifest.decode(content.readAllBytes(), meta.sizeBytes());
        }
    }

    /**
     * Returns a part of the content as it is sent to another node: one stream, or a manifest and then the state files.
     * The part must exist completely.
     */
    public byte[] read(Disk disk, long offset, int length) throws IOException {
        ByteBuffer piece = ByteBuffer.allocate(length);
        long ownBytes = contentBytes();
        if (offset < ownBytes) {
            try (SnapshotReader reader = new SnapshotReader(disk, this)) {
                piece.put(reader.read(offset, (int) Math.min(length, ownBytes - offset)));
            }
        }
        while (manifest != null && piece.hasRemaining()) {
            long at = offset + piece.position();
            int number = manifest.partAt(at);
            try (PartReader reader = new PartReader(disk, manifest.parts().get(number))) {
                reader.read(at - manifest.startOf(number), piece);
            }
        }
        return piece.array();
    }

    private InputStream openContent(Disk disk) throws IOException {
        return SnapshotStream.open(disk, this, () -> {});
    }

    /**
     * Reads the whole snapshot, including its state files.
     *
     * @throws CorruptSnapshotException if any of them is damaged or missing
     */
    public void verify(Disk disk) throws IOException {
        if (manifest != null) {
            verifyParts(disk, manifest);
        }
        try (InputStream content = openContent(disk)) {
            content.transferTo(OutputStream.nullOutputStream());
        }
    }

    private void verifyParts(Disk disk, Manifest parts) throws IOException {
        Set<String> present = new HashSet<>(disk.list());
        for (SnapshotPart part : parts.parts()) {
            if (!present.contains(part.fileName())) {
                throw new CorruptSnapshotException(
                        disk.location(),
                        name,
                        0,
                        "its state file " + part.name() + " (" + part.fileName() + ") is missing");
            }
            try (PartReader reader = new PartReader(disk, part)) {
                reader.verify();
            }
        }
    }
}
