package io.jangada.storage.format;

import io.jangada.api.ClusterId;
import io.jangada.core.model.NodeId;
import io.jangada.storage.CorruptLogException;
import io.jangada.storage.StorageRefusedException;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.file.Blocks;
import io.jangada.storage.file.FileNames;
import io.jangada.storage.file.ZeroFillingReader;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The content of the identity file: the owner of the folder, and a random number that no other folder has.
 *
 * <p>The file stores it twice. Every version starts with the magic number and the version, and has the CRC-32C of the
 * first 36 bytes after them.
 *
 * @param needsRepair whether one of the two copies was damaged when the file was read
 */
public record FolderIdentity(FolderOwner owner, long folderId, FolderKind kind, boolean needsRepair) {
    /** The version of the log format. */
    public static final int VERSION = 3;

    private static final int BYTES = 40;
    /** The offset of the second copy, in a different block. */
    private static final int COPY_AT = Blocks.BYTES;

    private static final long MAGIC = 0x4a414e4741444130L; // "JANGADA0"
    private static final int CHECKSUM_AT = 36;

    public FolderIdentity(FolderOwner owner, long folderId) {
        this(owner, folderId, FolderKind.NODE, false);
    }

    /** Returns the incarnation of the node, by which the group detects a lost folder. Never 0. */
    public long incarnation() {
        return folderId != 0 ? folderId : 1;
    }

    /** Returns the id of the segment with this number. It is unique among all segments of all folders. */
    public long segmentId(long number) {
        return mix(folderId ^ mix(number));
    }

    /** Returns a number in which each bit depends on all bits of the value: the bijection of SplitMix64. */
    public static long mix(long value) {
        long z = value + 0x9e3779b97f4a7c15L;
        z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
        return z ^ (z >>> 31);
    }

    /** Writes the identity durably to a temporary file. It takes effect with {@link #publish}. */
    public void stage(Disk disk) throws IOException {
        ByteBuffer bytes = disk.allocate(COPY_AT + BYTES);
        for (int at : new int[] {0, COPY_AT}) {
            bytes.putLong(at, MAGIC).putInt(at + 8, kind.version());
            bytes.putLong(at + 12, owner.cluster().value())
                    .putLong(at + 20, owner.node().value())
                    .putLong(at + 28, folderId);
            bytes.putInt(at + CHECKSUM_AT, Checksum.of(bytes, at, CHECKSUM_AT));
        }
        try (DiskFile file = disk.create(FileNames.IDENTITY_STAGED)) {
            file.write(bytes, 0);
            file.force(true);
        }
    }

    /** Durably gives the staged file its final name. */
    public static void publish(Disk disk) throws IOException {
        disk.rename(FileNames.IDENTITY_STAGED, FileNames.IDENTITY);
        disk.sync();
    }

    /**
     * Reads the identity file, which must exist. One intact copy is enough.
     *
     * @throws CorruptLogException if both copies are damaged
     * @throws StorageRefusedException if the file has another version
     */
    public static FolderIdentity load(Disk disk) throws IOException {
        ByteBuffer bytes = read(disk);
        String defect = defectOf(bytes, 0);
        String copyDefect = defectOf(bytes, COPY_AT);
        if (!defect.isEmpty() && !copyDefect.isEmpty()) {
            throw new CorruptLogException(
                    disk.location(), FileNames.IDENTITY, 0, defect + "; second copy: " + copyDefect);
        }
        int at = defect.isEmpty() ? 0 : COPY_AT;
        FolderKind kind = kindOf(disk, bytes.getInt(at + 8));
        FolderOwner owner = new FolderOwner(new ClusterId(bytes.getLong(at + 12)), new NodeId(bytes.getLong(at + 20)));
        boolean needsRepair = !defect.isEmpty() || !copyDefect.isEmpty();
        return new FolderIdentity(owner, bytes.getLong(at + 28), kind, needsRepair);
    }

    private static FolderKind kindOf(Disk disk, int version) throws StorageRefusedException {
        for (FolderKind kind : FolderKind.values()) {
            if (kind.version() == version) {
                return kind;
            }
        }
        throw new StorageRefusedException(
                disk.location(),
                "log format version " + version,
                "version " + VERSION,
                version > VERSION
                        ? "A newer release wrote it. Run that newer release, or give this node another folder."
                        : "No release supports it. Give this node another folder.");
    }

    /** Returns what is wrong with the copy at this offset, or an empty string. */
    private static String defectOf(ByteBuffer bytes, int at) {
        if (bytes.limit() < at + BYTES) {
            return "the file has " + bytes.limit() + " bytes instead of " + (at + BYTES);
        }
        if (bytes.getLong(at) != MAGIC) {
            return "the magic number of an identity file is missing";
        }
        if (bytes.getInt(at + CHECKSUM_AT) != Checksum.of(bytes, at, CHECKSUM_AT)) {
            return "the checksum is wrong";
        }
        boolean possible = bytes.getInt(at + 8) >= 1 && bytes.getLong(at + 20) != 0;
        return possible
                ? ""
                : "version " + bytes.getInt(at + 8) + " and node " + bytes.getLong(at + 20) + " are out of range";
    }

    private static ByteBuffer read(Disk disk) throws IOException {
        try (DiskFile file = disk.open(FileNames.IDENTITY)) {
            ByteBuffer bytes = disk.allocate(COPY_AT + BYTES);
            bytes.limit(ZeroFillingReader.read(disk, file, bytes, 0)).position(0);
            return bytes;
        }
    }
}
