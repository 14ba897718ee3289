package io.jangada.server.data;

import io.jangada.api.ClusterId;
import io.jangada.core.model.NodeId;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The header of a backup.
 *
 * @param cluster the cluster from which it was saved
 * @param member the member from which it was saved
 * @param index the index of the last log entry that changed the state; 0 if there is none
 * @param term the term of that entry; 0 if there is none
 * @param revision the revision of the store
 * @param number a random number, so that no two backups have the same header
 */
public record BackupHeader(ClusterId cluster, NodeId member, long index, long term, long revision, long number) {
    static final int VERSION = 1;
    static final int BYTES = 72;
    /** In every version, the header starts with magic number, version and length. */
    static final int START_BYTES = 16;

    static final int MAX_BYTES = 4 << 10;
    static final int CHUNK_BYTES = 64 << 10;
    static final int CHECKSUM_BYTES = 4;

    private static final long MAGIC = 0x4a414e4741424b50L; // "JANGABKP"
    static final int INDEX_AT = 32;

    ByteBuffer encode() {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES);
        bytes.putLong(MAGIC).putInt(VERSION).putInt(BYTES);
        bytes.putLong(cluster.value()).putLong(member.value());
        bytes.putLong(index).putLong(term).putLong(revision).putLong(number);
        bytes.putInt(CHUNK_BYTES);
        bytes.putInt(checksum(bytes.array(), BYTES - CHECKSUM_BYTES));
        return bytes.flip();
    }

    /**
     * Returns the length of the header.
     *
     * @param start the first {@link #START_BYTES} of the header
     */
    static int length(byte[] start, String file) throws BackupFormatException {
        ByteBuffer bytes = ByteBuffer.wrap(start);
        if (bytes.getLong(0) != MAGIC) {
            throw new BackupFormatException(
                    file + " is not a backup of 'jangada snapshot save' or 'etcdctl snapshot save': it does not"
                            + " start with the marker of one (offset 0). If it is compressed, unpack it first");
        }
        int length = bytes.getInt(12);
        if (length < START_BYTES + CHECKSUM_BYTES || length > MAX_BYTES) {
            throw BackupFormatException.damaged(file, 12, "the header has an impossible length, " + length);
        }
        return length;
    }

    /** Decodes a complete header. */
    static BackupHeader decode(byte[] whole, String file) throws BackupFormatException {
        ByteBuffer bytes = ByteBuffer.wrap(whole);
        if (bytes.getInt(whole.length - CHECKSUM_BYTES) != checksum(whole, whole.length - CHECKSUM_BYTES)) {
            throw BackupFormatException.damaged(file, 0, "the checksum of the header is wrong");
        }
        int version = bytes.getInt(8);
        if (version > VERSION) {
            throw new BackupFormatException("the backup " + file + " has format version " + version
                    + " (offset 8), but this release reads only versions up to " + VERSION
                    + ". Use the newer release that saved it");
        }
        if (version < 1 || whole.length != BYTES || bytes.getInt(BYTES - 2 * CHECKSUM_BYTES) != CHUNK_BYTES) {
            throw BackupFormatException.damaged(file, 8, "the header has an invalid version or length");
        }
        if (bytes.getLong(INDEX_AT) < 0 || bytes.getLong(INDEX_AT + 8) < 0) {
            throw BackupFormatException.damaged(file, INDEX_AT, "the index or the term is negative");
        }
        return new BackupHeader(
                new ClusterId(bytes.getLong(16)),
                new NodeId(bytes.getLong(24)),
                bytes.getLong(INDEX_AT),
                bytes.getLong(INDEX_AT + 8),
                bytes.getLong(INDEX_AT + 16),
                bytes.getLong(INDEX_AT + 24));
    }

    /** Returns the checksum of this header. It is part of all other checksums, which therefore match only this file. */
    int checksum() {
        return encode().getInt(BYTES - CHECKSUM_BYTES);
    }

    /** Returns the checksum of a chunk. It includes the offset, so a chunk is valid only at its own position. */
    static int checksum(int headerChecksum, long offset, byte[] chunk, int length) {
        CRC32C crc = new CRC32C();
        crc.update(
                ByteBuffer.allocate(12).putInt(headerChecksum).putLong(offset).flip());
        crc.update(chunk, 0, length);
        return (int) crc.getValue();
    }

    private static int checksum(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }
}
