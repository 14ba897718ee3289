package io.jangada.testkit.disk;

import org.jspecify.annotations.Nullable;

/**
 * Decides where a {@link SimDisk} writes the sectors of a force. The disk reports success in any case.
 *
 * <p>The written content stays readable until the power fails, because memory has it.
 */
@FunctionalInterface
public interface Placement {

    /** Writes each sector to its own place. */
    Placement RIGHT = meant -> meant;

    /**
     * Returns the place to which this sector is written: the sector itself, null for a lost write, or another sector
     * for a misdirected write.
     *
     * <p>A disk has at most one misdirected write at a time. While it has one, further misdirected sectors are written
     * to their own places, as are those whose target does not exist.
     */
    @Nullable
    Sector of(Sector meant);
}
