package io.jangada.storage.file;

import io.jangada.storage.disk.Disk;

/**
 * Arithmetic with disk blocks.
 *
 * <p>A disk can lose a whole block at once. Data that must not be lost together is therefore stored in different
 * blocks.
 */
public final class Blocks {
    /** The size of a block in bytes. */
    public static final int BYTES = Disk.BLOCK_BYTES;

    private Blocks() {}

    /** Returns the offset at which the block that contains this offset starts. */
    public static long startOf(long offset) {
        return offset & -BYTES;
    }

    /** Returns the first start of a block at or after this offset. */
    public static long roundUp(long offset) {
        return (offset + BYTES - 1) & -BYTES;
    }
}
