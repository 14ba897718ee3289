package io.jangada.transport.wire;

/** The offsets of the fields that all frames have. */
public final class FrameLayout {

    /** The size of the length field, which contains the number of bytes after it. */
    public static final int LENGTH_BYTES = 4;

    static final int VERSION_AT = 4;
    static final int TYPE_AT = 5;
    static final int GROUP_AT = 6;
    static final int FROM_AT = 14;
    static final int TO_AT = 22;
    static final int TERM_AT = 30;
    static final int BODY_AT = 38;

    /** The size of a frame without its body: the common fields and the checksum. */
    public static final int OVERHEAD_BYTES = BODY_AT + Protocol.CHECKSUM_BYTES;

    /** The type of a frame with several messages. Its header has the sender and the receiver, but no group or term. */
    static final int BATCH_TYPE = 21;

    /** The type of a batch in which the receiver skips unknown messages, and unknown fields at the end of a body. */
    static final int EXTENSIBLE_TYPE = 22;

    static final int BATCH_FROM_AT = 6;
    static final int BATCH_TO_AT = 14;
    static final int BATCH_PARTS_AT = 22;

    /** The size of a batch without its messages. */
    static final int BATCH_OVERHEAD_BYTES = BATCH_PARTS_AT + Protocol.CHECKSUM_BYTES;

    /** The fields before the body of a message in a batch: type, length of the body, group and term. */
    static final int PART_HEADER_BYTES = 21;

    /** The bit in the type of a message in a batch which shows that two replicas follow the term. */
    static final int HAS_REPLICAS = 0x80;

    static final int REPLICAS_BYTES = 16;

    private FrameLayout() {}

    /**
     * Returns the size of the whole frame. Call this before allocating memory for the frame, because the length may be
     * invalid.
     *
     * @throws MalformedFrameException if no frame has this length, or if it exceeds the limit
     */
    public static int sizeOf(int lengthField, int maxFrameBytes) throws MalformedFrameException {
        long size = Integer.toUnsignedLong(lengthField) + LENGTH_BYTES;
        if (size > maxFrameBytes) {
            throw new MalformedFrameException("frame of " + size + " bytes; at most " + maxFrameBytes
                    + " are allowed (maxFrameBytes, which must be the same on all nodes)");
        }
        if (size < OVERHEAD_BYTES) {
            throw new MalformedFrameException(
                    "frame of " + size + " bytes; the smallest possible one has " + OVERHEAD_BYTES);
        }
        return (int) size;
    }
}
