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
