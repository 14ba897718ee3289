package io.jangada.storage.snapshot;

import io.jangada.api.ClusterId;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipCodec;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.format.Checksum;
import io.jangada.storage.format.FolderIdentity;
import io.jangada.storage.format.FolderOwner;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The header of a snapshot file.
 *
 * @param announcedSize the size of the content if it is known in advance: for a snapshot from a leader, and for one
 *     that consists of files; 0 otherwise
 * @param announcedFingerprint the fingerprint of the content under the same conditions, 0 otherwise
 * @param manifestBytes the length of the manifest, which is the whole content of this file if the snapshot consists of
 *     files; 0 if the content is a stream
 */
public record SnapshotHeader(
        FolderOwner owner,
        long folderId,
        long index,
        long term,
        MembershipAt membership,
        int chunkBytes,
        long announcedSize,
        long announcedFingerprint,
        int manifestBytes) {

    /** The version of a file that contains a stream. */
    private static final int STREAM_VERSION = 1;
    /** The version of a file that contains a manifest. Its header has one more field. */
    private static final int FILES_VERSION = 2;
    /** Enough for a membership of thousands of members. A longer header is damaged. */
    private static final int MAX_BYTES = 1 << 20;

    private static final long MAGIC = 0x4a414e4741534e50L; // "JANGASNP"
    private static final int FIXED_BYTES = 88;
    private static final int CHECKSUM_BYTES = 4;

    /** A header that was read from a file, and the layout of that file. */
    record Loaded(SnapshotHeader header, SnapshotLayout layout) {}

    /** Returns the header for a snapshot with this description. */
    public static SnapshotHeader of(FolderIdentity folder, SnapshotMeta meta, int chunkBytes) {
        return new SnapshotHeader(
                folder.owner(),
                folder.folderId(),
                meta.index(),
                meta.term(),
                meta.membership(),
                chunkBytes,
                meta.sizeBytes(),
                meta.fingerprint(),
                meta.manifestBytes());
    }

    /** Returns whether the file was written in this folder. */
    boolean belongsTo(FolderIdentity folder) {
        return owner.equals(folder.owner()) && folderId == folder.folderId();
    }

    /** Returns the description of a snapshot whose file has content of this size and fingerprint. */
    SnapshotMeta meta(long size, long fingerprint) {
        return new SnapshotMeta(
                index, term, membership, manifestBytes == 0 ? size : announcedSize, fingerprint, manifestBytes);
    }

    /** Returns the announced size of the content in this file, without the state files. */
    long announcedContentBytes() {
        return manifestBytes == 0 ? announcedSize : manifestBytes;
    }

    private int version() {
        return manifestBytes == 0 ? STREAM_VERSION : FILES_VERSION;
    }

    private static int membershipAt(int version) {
        return version == STREAM_VERSION ? FIXED_BYTES : FIXED_BYTES + Integer.BYTES;
    }

    ByteBuffer encode() {
        byte[] members = MembershipCodec.encode(membership.membership());
        int length = membershipAt(version()) + members.length + CHECKSUM_BYTES;
        if (length > MAX_BYTES) {
            throw new IllegalArgumentException("cannot write a snapshot: its membership has " + members.length
                    + " bytes, and the header is limited to " + MAX_BYTES);
        }
        ByteBuffer bytes = ByteBuffer.allocate(length);
        bytes.putLong(MAGIC).putInt(version()).putInt(length);
        bytes.putLong(owner.cluster().value()).putLong(owner.node().value()).putLong(folderId);
        bytes.putLong(index).putLong(term).putLong(membership.index());
        bytes.putLong(announcedSize).putLong(announcedFingerprint);
        bytes.putInt(chunkBytes).putInt(members.length);
        if (manifestBytes > 0) {
            bytes.putInt(manifestBytes);
        }
        bytes.put(members);
        bytes.putInt(Checksum.of(bytes, 0, length - CHECKSUM_BYTES));
        return bytes.flip();
    }

    static SnapshotLayout layoutOf(ByteBuffer encoded, int chunkBytes) {
        int length = encoded.limit();
        return new SnapshotLayout(length, encoded.getInt(length - CHECKSUM_BYTES), chunkBytes);
    }

    /**
     * Reads the header of this file. Before the checksum is verified, a damaged length can cause a read of at most
     * {@link #MAX_BYTES}.
     */
    static Loaded read(DiskFile file) throws IOException {
        ByteBuffer start = ByteBuffer.allocate(FIXED_BYTES);
        if (SnapshotFormatException.read(file, start, 0) < FIXED_BYTES || start.getLong(0) != MAGIC) {
            throw new SnapshotFormatException(0, "the magic number of a snapshot file is missing");
        }
        int length = start.getInt(12);
        if (length < FIXED_BYTES + CHECKSUM_BYTES || length > MAX_BYTES) {
            throw new SnapshotFormatException(12, "the length of the header, " + length + ", is out of range");
        }
        ByteBuffer bytes = ByteBuffer.allocate(length);
        if (SnapshotFormatException.read(file, bytes, 0) < length
                || bytes.getInt(length - CHECKSUM_BYTES) != Checksum.of(bytes, 0, length - CHECKSUM_BYTES)) {
            throw new SnapshotFormatException(0, "the checksum of the header is wrong");
        }
        int version = bytes.getInt(8);
        if (version < STREAM_VERSION || version > FILES_VERSION) {
            throw new SnapshotFormatException(
                    8,
                    "the file has format version " + version + ", but this release reads only versions up to "
                            + FILES_VERSION);
        }
        SnapshotHeader header = decode(bytes.rewind());
        return new Loaded(header, layoutOf(bytes.limit(length), header.chunkBytes));
    }

    private static SnapshotHeader decode(ByteBuffer bytes) throws SnapshotFormatException {
        int chunkBytes = bytes.getInt(80);
        int memberBytes = bytes.getInt(84);
        int membershipAt = membershipAt(bytes.getInt(8));
        int manifestBytes = membershipAt == FIXED_BYTES ? 0 : bytes.getInt(FIXED_BYTES);
        if (chunkBytes < SnapshotLayout.MIN_CHUNK_BYTES
                || chunkBytes > SnapshotLayout.MAX_CHUNK_BYTES
                || memberBytes < 0
                || memberBytes != bytes.capacity() - membershipAt - CHECKSUM_BYTES
                || manifestBytes < (membershipAt == FIXED_BYTES ? 0 : 1)
                || manifestBytes > Manifest.MAX_BYTES) {
            throw new SnapshotFormatException(80, "the header has a value out of range");
        }
        byte[] members = new byte[memberBytes];
        bytes.get(membershipAt, members);
        try {
            SnapshotHeader header = new SnapshotHeader(
                    new FolderOwner(new ClusterId(bytes.getLong(16)), new NodeId(bytes.getLong(24))),
                    bytes.getLong(32),
                    bytes.getLong(40),
                    bytes.getLong(48),
                    new MembershipAt(bytes.getLong(56), MembershipCodec.decode(members)),
                    chunkBytes,
                    bytes.getLong(64),
                    bytes.getLong(72),
                    manifestBytes);
            header.meta(header.announcedSize, header.announcedFingerprint);
            return header;
        } catch (IllegalArgumentException e) {
            SnapshotFormatException wrong = new SnapshotFormatException(membershipAt, String.valueOf(e.getMessage()));
            wrong.initCause(e);
            throw wrong;
        }
    }
}
