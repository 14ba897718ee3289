package io.jangada.api;

import io.jangada.core.model.SpaceLevel;
import java.util.Objects;

/**
 * The free space on the file system of a log, and its effect on the node.
 *
 * @param location the folder of the log, for messages
 * @param usableBytes the free space; {@link Long#MAX_VALUE} if it is unlimited or unknown
 * @param reserveBytes the limit below which the node accepts only commands that free space
 * @param level the effect on the node
 */
public record StorageSpace(String location, long usableBytes, long reserveBytes, SpaceLevel level) {
    private static final long FULL_BYTES = 32L << 20;

    /** The value for a log whose space is unlimited or unknown. */
    public static final StorageSpace UNLIMITED = new StorageSpace("", Long.MAX_VALUE, 0, SpaceLevel.AMPLE);

    /** Returns whether the space is unlimited or unknown. */
    public boolean isUnlimited() {
        return usableBytes == Long.MAX_VALUE;
    }

    /**
     * Returns whether the node rejects all commands, even those that free space: less than an eighth of the reserve is
     * free, and less than 32 MiB.
     */
    public boolean isFull() {
        return usableBytes < Math.min(reserveBytes / 8, FULL_BYTES);
    }

    /** Returns the figures and what to do, as the middle of a sentence for an error message. */
    public String explained() {
        String figures = "the file system of " + location + " has " + usableBytes + " bytes left, "
                + (usableBytes < reserveBytes ? "less than the " : "too little more than the ") + reserveBytes
                + " that are kept in reserve; ";
        String help =
                isFull() ? "free space there" : "delete data in small parts, which is still accepted, free space there";
        return figures + help
                + ", or move the folder to a larger file system: all commands are accepted again as soon as "
                + (reserveBytes + reserveBytes / 4 - usableBytes) + " more bytes are free, or the reserve is lowered";
    }

    // The first call of a generated method takes milliseconds, which would delay each start.
    @Override
    public boolean equals(Object other) {
        return other instanceof StorageSpace that
                && location.equals(that.location)
                && usableBytes == that.usableBytes
                && reserveBytes == that.reserveBytes
                && level == that.level;
    }

    @Override
    public int hashCode() {
        return Objects.hash(location, usableBytes, reserveBytes, level);
    }
}
