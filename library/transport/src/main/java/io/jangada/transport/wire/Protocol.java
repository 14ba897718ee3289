package io.jangada.transport.wire;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** The constants and checksums that all parts of the peer protocol share. */
public final class Protocol {

    /** The first four bytes of each connection, in both directions: "JNGD". */
    public static final int MAGIC = 0x4A4E4744;

    /** The version of the handshake and the frames. All nodes of a cluster must use the same. */
    public static final int VERSION = 3;

    /** The size of the magic number and the version, which are the first fields of the handshake in all versions. */
    public static final int PREAMBLE_BYTES = 5;

    static final int CHECKSUM_BYTES = 4;

    private Protocol() {}

    /**
     * Returns the CRC32C of the bytes between two absolute positions. The position and the limit of the buffer do not
     * change.
     */
    static int checksum(ByteBuffer buffer, int from, int to) {
        CRC32C crc = new CRC32C();
        int position = buffer.position();
        int limit = buffer.limit();
        crc.update(buffer.limit(to).position(from));
        buffer.limit(limit).position(position);
        return (int) crc.getValue();
    }

    static void requireChecksum(String what, ByteBuffer buffer, int from, int to) throws MalformedFrameException {
        int claimed = buffer.getInt(to);
        int actual = checksum(buffer, from, to);
        if (claimed != actual) {
            throw new MalformedFrameException(what + " with checksum " + hex(claimed) + ", but its bytes have checksum "
                    + hex(actual) + ": it was damaged in transit or does not come from a node");
        }
    }

    static String hex(int value) {
        return String.format("%08x", value);
    }
}
