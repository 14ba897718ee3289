package io.jangada.server.etcdfile;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The constants of bbolt, the file format of etcd's database. Its integers are little-endian. */
final class BoltLayout {
    static final int MAGIC = 0xED0CDAED;
    static final int VERSION = 2;

    /** A page starts with its number (8 bytes), type (2), number of elements (2) and number of further pages (4). */
    static final int HEADER_BYTES = 16;

    static final int TYPE_AT = 8;
    static final int COUNT_AT = 10;
    static final int OVERFLOW_AT = 12;

    static final short BRANCH = 1;
    static final short LEAF = 2;
    static final short META = 4;
    static final short FREE_LIST = 0x10;

    static final int ELEMENT_BYTES = 16;
    /** The flag of a leaf element whose value is a bucket. */
    static final int BUCKET = 1;
    /** A bucket starts with its root page and a sequence number. If the page is 0, its only leaf follows. */
    static final int BUCKET_BYTES = 16;

    static final int MAGIC_AT = 16;
    static final int VERSION_AT = 20;
    static final int PAGE_SIZE_AT = 24;
    static final int ROOT_AT = 32;
    static final int FREE_LIST_AT = 48;
    static final int PAGES_AT = 56;
    static final int TRANSACTION_AT = 64;
    static final int CHECKSUM_AT = 72;
    static final int META_BYTES = 80;

    /** The size of a database is a multiple of this. */
    static final int SECTOR_BYTES = 512;
    /** A backup is a database and its SHA-256 digest. */
    static final int DIGEST_BYTES = 32;

    private BoltLayout() {}

    static ByteBuffer wrap(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Returns the checksum of a meta page: FNV-1a with 64 bits. */
    static long checksum(ByteBuffer meta) {
        long hash = 0xcbf29ce484222325L;
        for (int at = MAGIC_AT; at < CHECKSUM_AT; at++) {
            hash = (hash ^ (meta.get(at) & 0xff)) * 0x100000001b3L;
        }
        return hash;
    }

    static MessageDigest digest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
